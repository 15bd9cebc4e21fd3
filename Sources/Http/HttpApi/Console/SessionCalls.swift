import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import Security

/// The endpoints that describe the caller's session, and set or clear the console's login cookie.
enum SessionCalls {
    static func endpoints(version: String, revoke: @escaping ApiRouter.Revoke) -> [Endpoint] {
        [
            Endpoint("GET", "/session") { .json(session($0, version)) },
            Endpoint("POST", "/login", changes: false) { try logIn($0) },
            Endpoint("POST", "/logout", changes: false) { logOut($0, revoke) },
        ]
    }

    private static func session(_ call: ApiCall, _ version: String) -> JSON {
        let principal = call.request.principal
        let cluster = call.broker.image.clusterID
        let layers: BrokerLayers = call.broker.image.layers(
            ofBroker: call.broker.nodeID, given: call.broker.configuration.layers.given)
        let name: String = SettingValues(layers).text("strom.cluster.name") ?? ""
        return .object([
            ("user", principal == .anonymous ? .null : .string("\(principal)")),
            ("groups", JSON(names: principal.groups.names.map(\.wrappedValue))),
            ("name", name.isEmpty ? .null : .string(name)), ("cluster", .string(cluster)),
            ("node", JSON(call.broker.nodeID)),
            ("version", .string(version)), ("readOnly", .bool(call.settings.isReadOnly)),
            ("canLogOut", .bool(cookie(of: call).token != nil)),
            ("services", JSON(names: call.settings.services.map(\.rawValue))),
            ("bootstrap", .string(bootstrap(call))),
        ])
    }

    /// Returns the address of this broker that Kafka clients should use.
    ///
    /// It prefers a listener that is not the inter-broker one. If that has no host, the host of the request is used.
    static func bootstrap(_ call: ApiCall) -> String {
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
        guard token.text.utf8.count <= SessionCookie.maxTokenBytes else {
            throw ApiError(
                400, "the token has more than \(SessionCookie.maxTokenBytes) bytes",
                advice:
                    "Have the identity provider leave groups and roles out of its tokens, or log in with a password."
            )
        }
        var answer: HttpAnswer = .json(.object([]))
        answer.headers = cookie(of: call).headers(keeping: token.text, seconds: token.seconds)
        return answer
    }

    /// Removes the cookie from the browser even if the cluster cannot end its copies.
    private static func logOut(_ call: ApiCall, _ revoke: ApiRouter.Revoke) -> HttpAnswer {
        let cookie: SessionCookie = cookie(of: call)
        let isRevoked: Bool = cookie.token.map { revoke($0, call.request.principal) } ?? false
        var answer: HttpAnswer = .json(.object([("revoked", .bool(isRevoked))]))
        answer.headers = cookie.headers(keeping: "", seconds: 0)
        return answer
    }

    private static func cookie(of call: ApiCall) -> SessionCookie {
        SessionCookie(of: call.request, in: call.broker.image.clusterID)
    }
}
