import ClusterBroker
import ClusterController
import KafkaMessages
import Security
import Syscalls

@testable import KafkaGateway

extension ApiWorld {
    /// A connection of a user who has logged in.
    func login(_ name: String, from address: String = "10.0.0.1") -> ConnectionInfo {
        let client = ConnectionInfo(
            listener: "PLAINTEXT", localAddress: connection.localAddress,
            peerAddress: SocketAddress(ip: IPAddress(address) ?? .loopback4, port: 1))
        client.principal = Principal(name: name)
        return client
    }

    /// Lets a user do something with a resource.
    func allow(_ name: String, _ permissions: RequiredPermission..., on resource: String) throws {
        try set(permissions, of: name, on: resource, .allow)
    }

    /// Forbids it.
    func deny(_ name: String, _ permissions: RequiredPermission..., on resource: String) throws {
        try set(permissions, of: name, on: resource, .deny)
    }

    private func set(
        _ permissions: [RequiredPermission], of name: String, on resource: String,
        _ permission: Acl.Permission
    ) throws {
        let acls = permissions.map { right in
            Acl(
                ResourcePattern(
                    right.type, right.type == .cluster ? ResourceType.clusterName : resource),
                principal: "User:\(name)", right.operation, permission)
        }
        _ = try broker.controller.createAcls(acls, now: context.wallTime)
        settle()
    }
}
