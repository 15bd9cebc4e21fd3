import Encoding

/// The public keys of an identity provider, as it publishes them (RFC 7517, section 5).
package struct JSONWebKeySet: Sendable {
    /// A key for signatures that cannot be used.
    package struct UnusableKey: Equatable, Sendable {
        package let id: String?
        package let reason: String

        package init(id: String?, reason: String) {
            self.id = id
            self.reason = reason
        }
    }

    package private(set) var keys: [JSONWebKey] = []
    package private(set) var leftOut: [UnusableKey] = []

    /// Further keys are not read.
    private static let limit = 1000

    /// Reads a document; nil if it is no list of keys.
    ///
    /// Keys for encryption are skipped.
    package init?(_ document: [UInt8]) {
        guard let items = JSON(reading: document)?["keys"]?.items else { return nil }
        for (index, item) in items.filter(Self.isForSignatures).enumerated() {
            let id = item["kid"]?.string
            guard index < Self.limit else {
                let reason = "only the first \(Self.limit) keys are read"
                leftOut.append(UnusableKey(id: id, reason: reason))
                break
            }
            do throws(TokenError) {
                keys.append(try JSONWebKey(item))
            } catch {
                leftOut.append(UnusableKey(id: id, reason: error.reason))
            }
        }
    }

    private static func isForSignatures(_ key: JSON) -> Bool {
        let operations = key["key_ops"]?.items?.compactMap(\.string) ?? ["verify"]
        return key["use"]?.string ?? "sig" == "sig" && operations.contains("verify")
    }
}
