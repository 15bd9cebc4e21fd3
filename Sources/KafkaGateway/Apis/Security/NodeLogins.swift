import Security
import Syscalls

/// The SCRAM users as whom other nodes follow the metadata log of this one; all loops share it.
///
/// The controller learns here what its own settings do not tell: that a node still depends on a user.
package final class NodeLogins: Sendable {
    private struct Login {
        let node: Int32
        let user: ExactName
        let mechanism: SaslMechanism
    }

    private let logins: Lock<[ObjectIdentifier: Login]> = Lock([:])

    package init() {}

    /// Notes a connection over which a node fetches the metadata.
    func note(_ node: Int32, on connection: ConnectionInfo) {
        guard !connection.followsMetadata, let mechanism = connection.login?.mechanism else {
            return
        }
        connection.followsMetadata = true
        let id: ObjectIdentifier = ObjectIdentifier(connection)
        let login: Login = Login(
            node: node, user: ExactName(connection.principal.name), mechanism: mechanism)
        logins.withLock { $0[id] = login }
    }

    func noteEnd(of connection: ConnectionInfo) {
        let id: ObjectIdentifier = ObjectIdentifier(connection)
        if connection.followsMetadata { logins.withLock { $0[id] = nil } }
    }

    /// The lowest id of a node that is logged in as this user.
    func node(loggedInAs user: String, by mechanism: SaslMechanism) -> Int32? {
        logins.withLock { Array($0.values) }
            .filter { $0.user == ExactName(user) && $0.mechanism == mechanism }.map(\.node).min()
    }
}
