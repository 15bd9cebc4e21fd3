import ClusterBroker
import Configuration
import GatewayNetwork
import OAuth
import Syscalls
import TLS
import Telemetry

/// Reports protections that stop working while the settings stay the same: certificates expire, identity providers have
/// no keys, and ACLs have no effect.
final class SecurityWatch: Sendable {
    private struct State {
        var nextCheck = Instant(nanoseconds: 0)
        /// When the log next tells of certificates that expire soon.
        var nextWarning = Instant.now().advanced(byMilliseconds: SecurityWatch.dayMs)
    }

    private let broker: LocalBroker
    private let certificates: [(listener: String, tls: ListenerTLS)]
    private let tokens: TokenVerifiers
    private let acls: AclWatch
    private let log: Log
    private let state = Lock(State())

    private static let dayMs: Int64 = 86_400_000
    /// Certificates that expire sooner are worth a warning.
    private static let warningSeconds: Int64 = 14 * 86_400

    init(
        _ broker: LocalBroker, _ listeners: [BoundListener], admin: [BoundListener],
        _ tokens: TokenVerifiers, _ log: Log
    ) {
        self.broker = broker
        self.tokens = tokens
        self.log = log
        acls = AclWatch(broker, tokens, log)
        // All addresses of the admin listener have the same certificate.
        let secure = admin.filter { $0.tls != nil }.prefix(1)
        certificates = (listeners + secure).compactMap { listener in
            listener.tls.map { (listener.name, $0) }
        }
    }

    private static func isDue(_ context: TLSContext) -> Bool {
        context.secondsLeft(at: .now()) ?? .max < warningSeconds
    }

    /// Warns of a certificate that has expired, or will soon.
    static func warn(of context: TLSContext, at listener: String, _ log: Log) {
        guard isDue(context), let seconds = context.secondsLeft(at: .now()) else { return }
        log.warning(
            seconds < 0 ? "the certificate has expired" : "the certificate expires soon",
            ["listener": listener, "days": "\(seconds / 86_400)"])
    }

    /// Runs the checks, at most once a second; it may read files.
    func check(now: Instant) {
        let isTime = state.withLock { state in
            guard now >= state.nextCheck else { return false }
            state.nextCheck = now.advanced(byMilliseconds: 1000)
            return true
        }
        guard isTime else { return }
        checkCertificates(now: now)
        checkKeys(now: now)
        acls.check()
    }

    private func checkCertificates(now: Instant) {
        let warns = state.withLock { state in
            guard now >= state.nextWarning else { return false }
            state.nextWarning = now.advanced(byMilliseconds: Self.dayMs)
            return true
        }
        for (listener, tls) in certificates {
            // Files are normally reloaded for a new connection, so an idle listener would miss a renewed certificate.
            let context = Self.isDue(tls.context) ? tls.renewed(now: now) : tls.context
            if warns { Self.warn(of: context, at: listener, log) }
            report(
                context.secondsLeft(at: .now()) ?? 0 < 0
                    ? "the certificate of the listener \(listener) has expired" : nil,
                about: "certificate of \(listener)",
                advice: "Replace its key store.")
            checkTrust(of: context, at: listener)
        }
    }

    /// Raises an alert if the trust store has certificates that Kafka would skip.
    ///
    /// They stay trusted, because clients may depend on them.
    private func checkTrust(of context: TLSContext, at listener: String) {
        let problem: String =
            "the listener \(listener) trusts certificates of its PKCS#12 trust store that Kafka "
            + "would skip: \(context.skippedByJava)"
        broker.alerts.set(
            .looseTrust, subject: listener, problem: context.skippedByJava > 0 ? problem : nil,
            advice:
                "Put only those that are meant into a trust store, as PEM or with `keytool -importcert`.",
            log: log)
    }

    private func checkKeys(now: Instant) {
        for (listener, verifier) in tokens.all {
            let problem = verifier.problem(now: now).flatMap { problem in
                // The listener may offer OAUTHBEARER no more.
                broker.core.settings.configuration(in: broker.image).logins[listener]?.bearer?.keys
                    .map { keys in
                        "the listener \(listener) can verify no token with \(keys.address): \(problem.reason)"
                    }
            }
            report(
                problem, about: "keys of \(listener)",
                advice: "Check the identity provider, and sasl.oauthbearer.jwks.endpoint.url.")
        }
    }

    private func report(_ problem: String?, about subject: String, advice: String) {
        broker.alerts.set(
            .refusedClients, subject: subject, problem: problem, advice: advice, log: log,
            isError: true)
    }
}
