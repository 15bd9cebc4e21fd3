import Encoding

/// Why a registry has not done what it was asked for.
package enum RegistryError: Error, Equatable, CustomStringConvertible {
    /// No answer has come.
    case unreachable(address: String, reason: String)
    /// The server's certificate is not trusted.
    case untrusted(address: String, reason: String)
    /// The answer is not one of a registry.
    case malformed(address: String, reason: String)
    /// The server has answered with an error. `code` is the registry's own, such as 40401, or else the status.
    case refused(address: String, status: Int, code: Int, message: String)
    /// No request can be made.
    case unsent(String)
    /// The schema, or one that it refers to, is missing or cannot be parsed.
    case unusable(String)

    /// Parses an error response whose body may be truncated.
    package init(status: Int, body: String, from address: String) {
        // A truncated body is repaired by closing the message, which is the last member. Up to 11 characters are
        // dropped first, because the cut can be inside an escape.
        let texts = [body] + (0...11).map { String(body.dropLast($0)) + "\"}" }
        let json = texts.lazy.compactMap { JSON(reading: Array($0.utf8)) }.first
        self = .refused(
            address: address, status: status,
            code: json?["error_code"]?.integer.map(Int.init) ?? status,
            message: json?["message"]?.string ?? "")
    }

    /// The registry's code, or the status; nil if it has not refused.
    package var code: Int? {
        if case .refused(_, _, let code, _) = self { code } else { nil }
    }

    /// Whether the registry says that it has no such subject, version, schema or setting.
    package var isMissing: Bool { code.map { $0 / 100 == 404 } ?? false }

    /// Whether the subject's level of compatibility has refused a version; newer registries of Confluent use the second code.
    package var isIncompatible: Bool { code == 409 || code == 40901 }

    /// Whether the fault is the schema's, so that asking again would not help.
    package var isUnusable: Bool { if case .unusable = self { true } else { false } }

    /// Whether the server has no such route.
    package var isUnsupported: Bool { code == 404 || code == 405 || code == 501 }

    package var description: String {
        switch self {
        case .unreachable(let address, let reason):
            "cannot reach the registry at \(address): \(reason)"
        case .untrusted(let address, let reason):
            "cannot trust the registry at \(address): \(reason)"
        case .malformed(let address, let reason):
            "\(address) does not answer as a schema registry does: \(reason)"
        case .refused(let address, _, let code, let message):
            "the registry at \(address) answers with error \(code)"
                + (message.isEmpty ? "" : ": \(message)")
        case .unsent(let reason), .unusable(let reason): reason
        }
    }
}
