import Configuration
import Encoding
import Security

/// Where a registry is, and the login that its URL has.
package struct RegistryAddress: Equatable, Sendable {
    /// Without user and password, and without a slash at the end.
    package let url: String
    /// The value of the header `Authorization`.
    let authorization: String?

    /// Whether requests are encrypted.
    package var usesTLS: Bool { url.hasPrefix("https:") }

    /// Whether the URL had a user and a password.
    package var hasLogin: Bool { authorization != nil }

    /// Reads URLs that are separated by commas; nil if one is not valid.
    package static func list(_ text: String) -> [RegistryAddress]? {
        var urls: [String] = []
        // A password may contain commas. A part with a login but no scheme therefore belongs to the
        // last URL that has a scheme.
        var start = 0
        for item in text.split(separator: ",", omittingEmptySubsequences: false) {
            if item.contains("://") { start = urls.count }
            urls.append(String(item))
            if item.contains("@") { urls[start...] = [urls[start...].joined(separator: ",")] }
        }
        urls.removeAll { trimmed($0).isEmpty }
        let addresses = urls.compactMap { RegistryAddress(trimmed($0)) }
        return addresses.count == urls.count && !urls.isEmpty ? addresses : nil
    }

    /// Reads `[SCHEME://][USER:PASSWORD@]HOST[:PORT][/PATH]`.
    ///
    /// The password need not be escaped.
    private init?(_ text: String) {
        let schemeEnd = text.firstRange(of: "://")?.upperBound
        let scheme = schemeEnd.map { String(text[..<$0]) } ?? "http://"
        var rest = text[(schemeEnd ?? text.startIndex)...]
        if let end = rest.lastIndex(of: "@") {
            let user = rest[..<end].prefix { $0 != ":" }
            let password = rest[user.endIndex..<end].dropFirst()
            authorization =
                BasicCredentials(user: user.percentDecoded, password: password.percentDecoded)
                .header
            rest = rest[end...].dropFirst()
        } else {
            authorization = nil
        }
        guard let address = ResourceAddress(scheme + rest), address.scheme != .file,
            !rest.contains("?")
        else { return nil }
        var url = address.url
        while url.hasSuffix("/") { url.removeLast() }
        self.url = url
    }
}
