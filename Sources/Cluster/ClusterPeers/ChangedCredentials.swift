package import Security
import Syscalls

/// The credentials for other nodes as they are after settings were changed; all copies of a ``PeerCredentials`` share them.
package final class ChangedCredentials: Sendable {
    private let logins = Lock<(brokers: SaslCredentials?, controllers: SaslCredentials?)>(
        (nil, nil))

    var brokers: SaslCredentials? { logins.withLock { $0.brokers } }
    var controllers: SaslCredentials? { logins.withLock { $0.controllers } }

    /// Sets the logins of new connections; nil stands for the login with which the node was started.
    package func take(brokers: SaslCredentials?, controllers: SaslCredentials?) {
        logins.withLock { $0 = (brokers, controllers) }
    }
}
