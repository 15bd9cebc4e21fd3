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

    /// Why a connection must end, if its client has not logged in as far as a request requires.
    func loginProblem(of connection: ConnectionInfo, for api: ApiKey) -> ConnectionEnd? {
        guard let login = connection.login else { return nil }
        guard login.allows(api, now: now) else {
            return login.hasSession ? .sessionExpired : .unauthenticated
        }
        return login.isConfirmed(on: connection, in: self) ? nil : .login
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
            warnings.warn(
                about: "early request from \(connection.peerAddress.ip)", now: now,
                "until this node has read the ACLs, it answers only super.users",
                [
                    "peer": "\(connection.peerAddress)", "listener": connection.listener,
                    "request": "\(api) of \(connection.principal)",
                ])
        }
        return false
    }
}
