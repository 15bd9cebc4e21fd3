import HttpListener
import Syscalls
import TLS
import Telemetry

/// The certificate of the admin listener, which is reloaded when its files change, as on the Kafka listeners.
final class AdminCertificate: Sendable {
    private let tls: ListenerTLS
    /// The key of the context that was last in force.
    private let exported: Lock<(context: TLSContext, key: HttpIdentity.Key)>

    /// Nil if the context has no key.
    init?(_ tls: ListenerTLS, at listener: String, _ alerts: NodeAlerts, _ log: Log) {
        let context = tls.context
        guard let key = Self.key(of: context) else { return nil }
        self.tls = tls
        exported = Lock((context, key))
        tls.observe { SecurityChanges.report($0, at: listener, alerts, log) }
        tls.restrict { Self.key(of: $0)?.isUsable == true ? nil : "GnuTLS refuses them" }
    }

    func identity(_ priorities: TLSPriorities, asksForCertificate: Bool) -> HttpIdentity {
        HttpIdentity(
            priorities: priorities, asksForCertificate: asksForCertificate,
            key: { [self] in currentKey() })
    }

    private func currentKey() -> HttpIdentity.Key {
        let context = tls.renewed(now: .now())
        return exported.withLock { exported in
            if exported.context !== context {
                exported = (context, Self.key(of: context) ?? exported.key)
            }
            return exported.key
        }
    }

    private static func key(of context: TLSContext) -> HttpIdentity.Key? {
        IssuedCertificate(of: context).map { .init(key: $0.key, certificates: $0.certificate) }
    }
}
