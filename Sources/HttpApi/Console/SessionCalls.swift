import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import Security

/// Who calls, and the cookie in which a browser keeps its login.
enum SessionCalls {
    /// Browsers drop a cookie of more than 4,096 bytes.
    private static let longestToken: Int = 4000

    static func endpoints(version: String) -> [Endpoint] {
        [
            Endpoint("GET", "/session") { .json(session($0, version)) },
            Endpoint("POST", "/login", changes: false) { try logIn($0) },
            Endpoint("POST", "/logout", changes: false) { cookie("", seconds: 0, $0) },
        ]
    }

    private static func session(_ call: ApiCall, _ version: String) -> JSON {
        let (principal, cluster) = (call.request.principal, call.broker.image.clusterID)
        return .object([
            ("user", principal == .anonymous ? .null : .string("\(principal)")),
            ("cluster", .string(cluster)), ("node", JSON(call.broker.nodeID)),
            ("version", .string(version)), ("readOnly", .bool(call.settings.isReadOnly)),
            ("canLogOut", .bool(call.request.cookie(in: cluster) != nil)),
            ("services", JSON(names: call.settings.services.map(\.rawValue))),
            ("bootstrap", .string(bootstrap(call))),
        ])
    }

    /// Prefers a listener that is only for clients; one without a host is where the browser has found this one.
    private static func bootstrap(_ call: ApiCall) -> String {
        let all = call.broker.image.brokers[call.broker.nodeID]?.endpoints ?? []
        let between = call.broker.configuration.interBrokerListenerName
        guard let endpoint = all.first(where: { $0.name != between }) ?? all.first else {
            return ""
        }
        let asked = call.request.header("host").flatMap(BootstrapAddress.init)?.host ?? "localhost"
        return
            "\(BootstrapAddress(host: endpoint.host.isEmpty ? asked : endpoint.host, port: endpoint.port))"
    }

    private static func logIn(_ call: ApiCall) throws -> HttpAnswer {
        guard let token = call.request.token else {
            throw ApiError(409, "this address takes no passwords or tokens")
        }
        guard token.text.utf8.count <= longestToken else {
            throw ApiError(
                400, "the token is too long for a cookie",
                advice: "Use one of at most \(longestToken) bytes, or a password.")
        }
        return cookie(token.text, seconds: token.seconds, call)
    }

    private static func cookie(_ text: String, seconds: Int64, _ call: ApiCall) -> HttpAnswer {
        let name = RouteRequest.cookieName(in: call.broker.image.clusterID)
        // A proxy may have taken TLS off.
        let isSecure =
            call.request.usesTLS || call.request.header("origin")?.hasPrefix("https:") == true
        let rules =
            "Max-Age=\(seconds); Path=/; HttpOnly; SameSite=Strict" + (isSecure ? "; Secure" : "")
        var answer = HttpAnswer.json(.object([]))
        answer.headers = [("Set-Cookie", "\(name)=\(text); \(rules)")]
        return answer
    }
}
