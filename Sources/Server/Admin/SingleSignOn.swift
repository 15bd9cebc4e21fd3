import ClusterBroker
import Configuration
import Encoding
import HttpListener
import KafkaGateway
import OAuth
import Scheduling
import Syscalls
import Telemetry

/// Serves the console's single sign-on, below `/console/sso`.
///
/// GET tells whether it is offered, POST `begin` returns the provider's page, and POST `finish` returns a token. The
/// console logs in with that token as with one that a user has pasted, so single sign-on grants nothing by itself.
/// POST `forget` removes the cookie of an earlier login, beside which a long token would not fit into a request.
final class SingleSignOn: Sendable {
    private typealias Listener = (name: String, bearer: BearerConfiguration)

    private let client: OpenIDClient?
    private let listenerName: String
    private let logins: KafkaAuthenticator
    private let browsers: BrowserRules
    private let warnings: ClientWarnings
    private let queue = WorkQueue(name: "strom-sso", .background(threads: 4), execution: .threads)
    private let waiting = Lock(0)
    private let discovered = Lock<
        (of: BearerConfiguration, provider: OpenIDProvider, end: Instant)?
    >(nil)

    /// These requests need no login, so a provider that hangs must not let them take the listener's slots.
    private static let maxWaiting = 16
    /// How long the provider's endpoints are kept.
    private static let discoveryMs: Int64 = 300_000

    init(_ logins: KafkaAuthenticator) {
        let values = SettingValues(logins.broker.configuration.layers)
        self.logins = logins
        client = OpenIDClient(values)
        listenerName = (values.text("strom.sso.listener") ?? "").uppercased()
        browsers = BrowserRules(logins.broker.configuration)
        warnings = ClientWarnings(logins.log)
    }

    /// The route for one address; it warns if that address cannot offer what the settings ask for.
    func route(_ authenticator: HttpAuthenticator, at address: SocketAddress) -> HttpRoute {
        if client != nil, listener(by: authenticator.rules) == nil {
            logins.log.warning(
                "the console offers no single sign-on, because this address takes no signed tokens "
                    + "of OAUTHBEARER, or none of strom.sso.listener", ["address": "\(address)"])
        }
        return HttpRoute(
            of: .console, below: "/console/sso", login: .checkedByRoute, maxBodyBytes: 16 << 10,
            refusal: Self.refusal
        ) { [self] request, reply in
            answer(request, for: listener(by: authenticator.rules), reply)
        }
    }

    func stop() { queue.stop(waitingMs: 1000) }

    private func listener(by rules: AuthenticationRules) -> Listener? {
        for method in rules.methods where listenerName.isEmpty || method.listener == listenerName {
            if let bearer = method.sasl?.bearer, bearer.keys != nil {
                return (method.listener, bearer)
            }
        }
        return nil
    }

    private func answer(_ request: RouteRequest, for listener: Listener?, _ reply: HttpReply) {
        if case .refused(let status, let reason) = browsers.refusal(
            of: request, requiresAuthentication: true)
        {
            return reply.send(Self.refusal(status, reason))
        }
        if request.method == "GET", request.segments.isEmpty {
            return reply.send(Self.json([("offered", .bool(client != nil && listener != nil))]))
        }
        if request.method == "POST", request.segments == ["forget"] {
            var answer: HttpAnswer = Self.json([])
            answer.headers += SessionCookie(of: request, in: logins.broker.clusterID).headers(
                keeping: "", seconds: 0)
            return reply.send(answer)
        }
        guard let client, let listener, request.method == "POST",
            [["begin"], ["finish"]].contains(request.segments)
        else { return reply.send(Self.refusal(404, "this broker has no such single sign-on")) }
        let isAdmitted = waiting.withLock { count in
            guard count < Self.maxWaiting else { return false }
            count += 1
            return true
        }
        guard isAdmitted else {
            return reply.send(
                Self.refusal(503, "too many authentications wait for the identity provider"))
        }
        queue.add { [self] in
            defer { waiting.withLock { $0 -= 1 } }
            do throws(WebError) {
                reply.send(try step(request, client, listener))
            } catch {
                warnings.warn(
                    about: "\(request.address)", now: .now(), "a single sign-on has failed",
                    ["peer": "\(request.address)", "reason": error.reason])
                reply.send(Self.refusal(error.isFinal ? 400 : 502, error.reason))
            }
        }
    }

    private func step(
        _ request: RouteRequest, _ client: OpenIDClient, _ listener: Listener
    ) throws(WebError) -> HttpAnswer {
        let body = JSON(reading: request.body)
        func field(_ name: String) throws(WebError) -> String {
            if let text = body?[name]?.string, !text.isEmpty { return text }
            throw WebError("the body has no \(name)", isFinal: true)
        }
        let begins = request.segments == ["begin"]
        let attempt = try OpenIDClient.Attempt(
            seed: begins ? nil : field("seed"), redirect: field("redirect"))
        let provider = try provider(of: listener.bearer)
        if begins {
            let url = client.begin(attempt, at: provider)
            return Self.json([("url", .string(url)), ("seed", .string(attempt.seed))])
        }
        let token = try client.finish(
            attempt, code: field("code"), state: field("state"), at: provider,
            logins.tokens.verifier(of: listener.name, listener.bearer))
        return Self.json([("token", .string(token))])
    }

    private func provider(of bearer: BearerConfiguration) throws(WebError) -> OpenIDProvider {
        if let known = discovered.withLock({ $0 }), known.of == bearer, Instant.now() < known.end {
            return known.provider
        }
        let provider = try OpenIDProvider(of: bearer)
        let end = Instant.now().advanced(byMilliseconds: Self.discoveryMs)
        discovered.withLock { $0 = (bearer, provider, end) }
        return provider
    }

    private static func refusal(_ status: Int, _ reason: String) -> HttpAnswer {
        json([("message", .string(reason))], status: status)
    }

    private static func json(_ members: [(String, JSON)], status: Int = 200) -> HttpAnswer {
        var answer = HttpAnswer(
            status, type: "application/json", Array(JSON.object(members).text.utf8))
        answer.headers = [("Cache-Control", "no-store"), ("X-Content-Type-Options", "nosniff")]
        return answer
    }
}
