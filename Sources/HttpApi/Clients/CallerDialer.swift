import ClusterBroker
import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls
import TLS

/// Who calls the API, and from where.
struct Caller: Equatable {
    let principal: Principal
    let address: IPAddress
}

/// Makes connections that act as a caller: at other nodes this one logs in as itself, and then names the caller.
struct CallerDialer: BrokerDialer {
    let caller: Caller
    let broker: BrokerCore
    let access: ApiTransport
    let version: String

    private static let timeoutMs: Int32 = 15_000
    private static let longestQuotaWaitMs: Int64 = 1500

    /// A client that has no connection yet.
    func client() -> KafkaClient {
        let client = KafkaClient(
            bootstrap: [.inside], identity: identity(nil), timeoutMs: Self.timeoutMs, dialer: self)
        client.longestWaitMs = Int64(Self.timeoutMs)
        client.longestQuotaWaitMs = Self.longestQuotaWaitMs
        return client
    }

    private func identity(_ login: ClientLogin?) -> ClientIdentity {
        ClientIdentity(id: "strom-api", software: "strom", version: version, login: login)
    }

    /// The broker at an address; only the own one can be without a host.
    private func node(at address: BootstrapAddress) -> Int32? {
        var found: Int32?
        for node in broker.image.brokers.values {
            guard let endpoint = node.endpoint(named: broker.configuration.brokerListenerName)
            else { continue }
            if endpoint.host == address.host, endpoint.port == address.port { return node.id }
            if endpoint.host.isEmpty, node.id == broker.nodeID { found = node.id }
        }
        return found
    }

    func isOwn(_ address: BootstrapAddress) -> Bool {
        address == .inside || node(at: address) == broker.nodeID
    }

    func connectToOwn() throws(Errno) -> Socket {
        try access.connect(caller.principal, caller.address)
    }

    /// An address that no broker has is that of a controller.
    func credentials(for address: BootstrapAddress) -> (ClientIdentity, ClientSecurity) {
        let (peers, isBroker) = (access.peers, node(at: address) != nil)
        return (
            identity(peers.logins.login(for: isBroker ? .verification : .controller)),
            ClientSecurity(tls: (isBroker ? peers.brokers : peers.quorum)?.renewed(now: .now()))
        )
    }

    func introduce(_ connection: BrokerConnection) throws(ClientError) {
        // A node of an older release lacks the request; without ACLs the caller may do all that this node may.
        if !connection.offers(ActForClientRequest.self), broker.configuration.authorization == nil {
            return
        }
        var request = ActForClientRequest()
        request.principalType = caller.principal.type
        request.principalName = caller.principal.name
        request.clientHostAddress = caller.address.bytes
        let code = ErrorCode(rawValue: try connection.ask(request).errorCode)
        guard code != .none else { return }
        throw .loginFailed(
            address: connection.address.description,
            reason: "it does not let this broker act for a client (\(code))")
    }
}
