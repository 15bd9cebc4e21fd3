package import Security
import Syscalls

/// The logins at other nodes as they are after settings were changed; all copies of a ``PeerLogins`` share them.
package final class ChangedLogins: Sendable {
    private let logins = Lock<(brokers: ClientLogin?, controllers: ClientLogin?)>((nil, nil))

    var brokers: ClientLogin? { logins.withLock { $0.brokers } }
    var controllers: ClientLogin? { logins.withLock { $0.controllers } }

    /// Sets the logins of new connections; nil stands for the login with which the node was started.
    package func take(brokers: ClientLogin?, controllers: ClientLogin?) {
        logins.withLock { $0 = (brokers, controllers) }
    }
}
