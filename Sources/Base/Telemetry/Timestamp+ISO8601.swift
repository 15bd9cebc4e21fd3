package import Syscalls

extension Timestamp {
    /// Such as `2026-11-25T00:47:10.123Z`.
    package var iso8601: String {
        let fraction: Substring = String(1000 + (rawValue % 1000 + 1000) % 1000).dropFirst()
        return formatted(as: "%04Y-%m-%dT%H:%M:%S.\(fraction)Z")
    }

    /// Reads a time of RFC 3339, such as `2026-11-25T00:47:10.123Z` or `2026-12-22T12:54:38+01:00`.
    package init?(iso8601 text: String) {
        var rest: Substring = text[...]
        let local: Timestamp? = Self.take("%Y-%m-%dT%H:%M:%S", from: &rest)
        guard let time = local?.shown(atOffset: rest) else {
            return nil
        }
        self = time
    }
}
