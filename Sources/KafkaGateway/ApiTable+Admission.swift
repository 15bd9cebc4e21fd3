import Authorization
import ClusterBroker
import ClusterMetadata
import Configuration
package import KafkaProtocol
import Syscalls

// Which requests end their connection without an answer, although the API is known.

extension ApiTable.Row {
    /// Whether the API belongs to the listener by which the request came, and to the node's role.
    func isServed(on connection: ConnectionInfo, in loop: LoopContext) -> Bool {
        guard !connection.isForControllers else { return isForControllers }
        // Nodes that only follow the quorum know where its voters are too.
        if key == .locateNodes { return loop.servesQuorum(on: connection) }
        return isForBrokers
            || loop.broker.configuration.roles.isController && loop.servesQuorum(on: connection)
    }
}

extension ApiTable {
    /// Whether a waiting request may depend on what the cluster decides; the others serve nodes and their operators.
    package func waitsForCluster(_ key: ApiKey) -> Bool {
        key == .envelope || row(key)?.isForNodes == false
    }
}

extension LoopContext {
    /// Whether the requests of the quorum belong on the listener of a connection.
    func servesQuorum(on connection: ConnectionInfo) -> Bool {
        connection.isForControllers || broker.configuration.servesQuorum(on: connection.listener)
    }

    /// Whether the client has logged in as far as a request requires; a client that has not begun to log in is logged.
    func isLoggedIn(_ connection: ConnectionInfo, for api: ApiKey) -> Bool {
        guard let login = connection.login else { return true }
        guard login.allows(api, now: now) else {
            if !login.hasSession {
                warn(of: connection, "a client sent a request without authentication", "\(api)")
            }
            return false
        }
        return login.isConfirmed(on: connection, in: self)
    }

    /// Whether a request can be authorized even though the node may not have read the current ACLs yet.
    ///
    /// If not, the connection is closed without a response, because clients do not retry an authorization error.
    func canAuthorizeEarly(_ connection: ConnectionInfo, for api: ApiKey) -> Bool {
        let isOfQuorum = servesQuorum(on: connection)
        guard let earlyAccess,
            !earlyAccess.admits(
                connection.principal, onQuorumListener: isOfQuorum,
                hasOldMetadata: !image.features.isEmpty)
        else { return true }
        if isOfQuorum, connection.isForControllers || connection.isFromPeer {
            warn(
                of: connection, "until this node has read the ACLs, it answers only super.users",
                "\(api) of \(connection.principal)")
        }
        return false
    }

    /// Warns the operator, once a minute for each address.
    private func warn(of connection: ConnectionInfo, _ message: String, _ request: String) {
        warnings.warn(
            about: "\(message) from \(connection.peerAddress.ip)", now: now, message,
            [
                "peer": "\(connection.peerAddress)", "listener": connection.listener,
                "request": request,
            ])
    }
}
