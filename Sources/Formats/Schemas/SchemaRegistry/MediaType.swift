/// Chooses the `Content-Type` of an answer by the header `Accept` (RFC 9110, 12.5.1).
package enum MediaType {
    /// The supported media types, which all mean the same JSON; the first wins if the weights are equal.
    private static let offered: [String] = [
        RegistryResponse.type, "application/vnd.schemaregistry+json", "application/json",
    ]

    /// The type that the client likes best; nil if it takes none.
    ///
    /// The names of headers are in small letters.
    package static func chosen(by headers: [(name: String, value: String)]) -> String? {
        let ranges = headers.filter { $0.name == "accept" }.flatMap { words(of: $0.value) }
        if ranges.isEmpty { return RegistryResponse.type }
        var best: (type: String?, weight: Double) = (nil, 0)
        for type in offered {
            // The narrowest range decides. Java's default has a `*` without a subtype.
            let range =
                ranges.first { $0[0] == type } ?? ranges.first { $0[0] == "application/*" }
                ?? ranges.first { $0[0].hasPrefix("*") }
            guard let range else { continue }
            let weight = range.first { $0.hasPrefix("q=") }.flatMap { Double($0.dropFirst(2)) } ?? 1
            if weight > best.weight { best = (type, weight) }
        }
        return best.type
    }

    /// Each range of a header with its parameters after it, without blanks and in small letters.
    private static func words(of header: String) -> [[String]] {
        header.lowercased().utf8.filter { $0 > 0x20 }.split(separator: UInt8(ascii: ",")).map {
            $0.split(separator: UInt8(ascii: ";"), omittingEmptySubsequences: false)
                .map { String(decoding: $0, as: UTF8.self) }
        }
    }
}
