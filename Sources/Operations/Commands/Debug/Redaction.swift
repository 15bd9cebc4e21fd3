package import Administration
import KafkaMessages

/// Hides the secrets that brokers do not hide themselves, because they are not in settings of the type password.
package enum Redaction {
    private static let hidden: String = "[hidden]"

    /// Settings that are hidden although they are not passwords: an access key, and free text for OpenTelemetry.
    private static let privateSettings: [String] = [
        "strom.tier.access.key", "strom.otlp.resource.attributes",
    ]

    /// A setting as `key=value`; of a secret it tells only whether it is set.
    package static func line(of setting: SettingReport) -> String {
        guard setting.isSensitive || privateSettings.contains(setting.name) else {
            return "\(setting.name)=\(setting.value ?? "")"
        }
        return "\(setting.name)=\(setting.sourceName == "default" ? "" : hidden)"
    }

    /// The text without what may be a secret.
    package static func hidingSecrets(in text: [UInt8]) -> [UInt8] {
        hidingCredentials(in: hidingUnknownSettings(in: text))
    }

    /// The text without the names in a broker's warnings about unknown settings.
    ///
    /// Such a name can be a line of a key or a password that was wrapped without a backslash.
    private static func hidingUnknownSettings(in text: [UInt8]) -> [UInt8] {
        let warning: [UInt8] = Array(" is not a setting and has no effect".utf8)
        var result: [UInt8] = []
        for (index, byte) in text.enumerated() {
            if byte == UInt8(ascii: " "), text[index...].starts(with: warning) {
                while let last = result.last, last > UInt8(ascii: " ") { result.removeLast() }
                result += hidden.utf8
            }
            result.append(byte)
        }
        return result
    }

    /// The text without the parts of URLs that may have credentials.
    ///
    /// These are the query, the path of HTTP, and everything of a URL with `@`, whose password may look like a path.
    private static func hidingCredentials(in text: [UInt8]) -> [UInt8] {
        var result: [UInt8] = []
        result.reserveCapacity(text.count)
        var rest: ArraySlice<UInt8> = text[...]
        while let byte = rest.popFirst() {
            result.append(byte)
            guard byte == UInt8(ascii: ":"), rest.starts(with: "//".utf8) else { continue }
            let scheme: String = String(decoding: result.suffix(6), as: UTF8.self).lowercased()
            let url: ArraySlice<UInt8> = word(at: rest.dropFirst(2))
            let isWeb: Bool = scheme.hasSuffix("http:") || scheme.hasSuffix("https:")
            guard let start = startOfSecret(in: url, isWeb: isWeb) else { continue }
            result += text[rest.startIndex..<start]
            result += hidden.utf8
            rest = text[url.endIndex...]
        }
        return result
    }

    /// The bytes up to a blank or the end of a quoted string.
    private static func word(at text: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        var isEscaped: Bool = false
        return text.prefix { byte in
            defer { isEscaped = !isEscaped && byte == UInt8(ascii: "\\") }
            return byte > UInt8(ascii: " ") && (byte != UInt8(ascii: "\"") || isEscaped)
        }
    }

    /// `url` begins after the scheme's `://`.
    private static func startOfSecret(in url: ArraySlice<UInt8>, isWeb: Bool) -> Int? {
        if url.contains(UInt8(ascii: "@")) { return url.startIndex }
        let marks: [UInt8] = Array((isWeb ? "/?#" : "?#").utf8)
        guard let mark = url.firstIndex(where: { marks.contains($0) }), mark + 1 < url.endIndex
        else { return nil }
        // In a list of listeners, the slashes are those of the next one.
        let isOfNext: Bool = url[..<mark].last == UInt8(ascii: ":")
        return isOfNext && url[mark...].starts(with: "//".utf8) ? nil : mark + 1
    }
}
