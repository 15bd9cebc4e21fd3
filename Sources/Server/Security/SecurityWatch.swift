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

    /// When the certificate of each listener, or else that of its authority, expires, in seconds since 1970.
    var expiries: [(listener: String, seconds: Int64)] {
        certificates.compactMap { listener, tls in tls.context.term.map { (listener, $0.end) } }
    }

    /// Warns of a certificate that has expired, or will soon.
    static func warn(of context: TLSContext, at listener: String, _ log: Log) {
        guard let term = context.term, term.isDue(at: .now()) else { return }
        let seconds: Int64 = term.end - Timestamp.now().rawValue / 1000
        log.warning(
            (term.isOfAuthority ? "the authority's certificate " : "the certificate ")
                + (seconds < 0 ? "has expired" : "expires soon"),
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
            let isDue: Bool = tls.context.term?.isDue(at: .now()) ?? false
            let context = isDue ? tls.renewed(now: now) : tls.context
            if warns { Self.warn(of: context, at: listener, log) }
            check(context.term, at: listener)
            checkTrust(of: context, at: listener)
        }
    }

    private func check(_ term: CertificateTerm?, at listener: String) {
        guard let term else { return }
        let now: Timestamp = .now()
        let end: Timestamp = Timestamp(rawValue: term.end * 1000)
        let subject: String = "certificate of \(listener)"
        let name: String =
            "the certificate of the listener \(listener)"
            + (term.isOfAuthority ? " has an authority that" : "")
        let advice: String =
            term.isOfAuthority
            ? "Change to a new authority, as docs/how-to/tls.md describes."
            : "Replace its key store."
        report(end < now ? "\(name) has expired" : nil, about: subject, advice: advice)
        broker.alerts.set(
            .expiringCertificate, subject: subject,
            problem: end >= now && term.isDue(at: now) ? "\(name) expires at \(end.iso8601)" : nil,
            advice: advice, log: log)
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
