package import ClusterBroker
package import Configuration
import Syscalls

/// Protects the services from cross-site requests.
///
/// Any web page can make a browser send requests, even to loopback. These rules recognize such requests by the headers
/// that a page cannot forge (`Host`, `Origin`, `Sec-Fetch-Site`), and accept only bodies of types that need a CORS
/// preflight.
package struct BrowserRules: Sendable {
    /// The names with a dot by which this broker is called, in small letters.
    private let hosts: Set<String>
    private let isReadOnly: Bool

    package init(_ configuration: BrokerConfiguration) {
        isReadOnly = configuration.admin.isReadOnly
        let endpoints =
            configuration.listeners + (configuration.advertisedListeners ?? [])
            + configuration.admin.listeners
        hosts = Set(endpoints.map { $0.host.lowercased() } + configuration.admin.hosts)
    }

    /// Refuses a request that may come from another site's web page; returns nil for any other request.
    ///
    /// A page that uses DNS rebinding has no login, so with `requiresAuthentication` any host name is accepted. A route that
    /// `takesForm` accepts any content type: it changes nothing, and another site cannot read its response.
    package func refusal(
        of request: RouteRequest, requiresAuthentication: Bool, takesForm: Bool = false
    )
        -> Admission?
    {
        let host = request.header("host")?.lowercased()
        let origin = request.header("origin")
        if !requiresAuthentication, let refusal = refusal(ofHostIn: request) { return refusal }
        // A proxy may have terminated TLS, so either scheme is accepted.
        if let origin = origin?.lowercased(),
            !["http", "https"].contains(where: { origin == "\($0)://\(host ?? "")" })
        {
            return .refused(
                status: 403,
                reason:
                    "requests of other web pages (Origin) are refused; a proxy must pass on Host, with its port"
            )
        }
        // Images and scripts are asked for without Origin, and the time of an answer can tell what a filter has found.
        if ["cross-site", "same-site"].contains(request.header("sec-fetch-site")),
            request.header("sec-fetch-dest") != "document" || !request.query.isEmpty
        {
            return .refused(
                status: 403, reason: "requests of other web pages (Sec-Fetch-Site) are refused")
        }
        guard request.method != "GET", !takesForm, Self.hasBody(request) else { return nil }
        // Browsers send a body without a type only together with Origin.
        guard request.header("content-type").map(Self.isJSON) ?? (origin == nil) else {
            return .refused(status: 415, reason: "the Content-Type must be application/json")
        }
        return nil
    }

    /// Refuses a request whose `Host` is a name that another site may have bound to this address.
    package func refusal(ofHostIn request: RouteRequest) -> Admission? {
        guard let host = request.header("host")?.lowercased(), !isOwn(host) else { return nil }
        return .refused(
            status: 403,
            reason: "the broker does not know the name in the header Host; "
                + "add it to strom.admin.hosts")
    }

    /// Refuses even the console's new schemas under `strom.api.read.only`; serializers send no `Origin`, and go on.
    package func refusal(ofChange request: RouteRequest, in service: AdminService) -> Admission? {
        guard isReadOnly, service == .registry, request.method != "GET",
            request.header("origin") != nil, request.segments.first != "compatibility"
        else { return nil }
        return .refused(
            status: 403, reason: "the console of this broker changes nothing (strom.api.read.only)")
    }

    /// Whether a `Host` header is safe from DNS rebinding: an IP address, a name without a dot, or a known name.
    private func isOwn(_ authority: String) -> Bool {
        if authority.hasPrefix("[") { return true }
        let name = String(authority.prefix { $0 != ":" })
        return !name.utf8.contains(UInt8(ascii: ".")) || IPAddress(name) != nil
            || hosts.contains(name.hasSuffix(".") ? String(name.dropLast()) : name)
    }

    private static func hasBody(_ request: RouteRequest) -> Bool {
        request.header("transfer-encoding") != nil || request.header("content-length") ?? "0" != "0"
    }

    /// Whether a content type counts as JSON; these types need a CORS preflight, which this server never grants.
    ///
    /// Confluent's registry takes JSON as `application/octet-stream` too.
    private static func isJSON(_ type: String) -> Bool {
        let name = type.prefix { $0 != ";" && $0 != " " && $0 != "," }.lowercased()
        return name == "application/json" || name == "application/octet-stream"
            || name.hasPrefix("application/") && name.hasSuffix("+json")
    }
}
