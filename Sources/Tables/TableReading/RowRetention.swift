package import Configuration
package import Encoding

/// For how long a table keeps its rows, in its log or in its lake table.
package struct RowRetention {
    /// Nil stands for no limit.
    private var ms: Int64?
    /// The limit for each partition.
    private var bytes: Int64?
    /// Whether the time counts from a row's last change.
    private let expires: Bool

    private static let units: [(name: String, ms: Int64)] = [
        ("day", 86_400_000), ("hour", 3_600_000), ("minute", 60_000), ("second", 1000),
    ]

    package init(_ topic: TopicConfiguration) {
        expires = topic.definition.mergeOptions.expiryMs != nil
        ms = topic.definition.mergeOptions.expiryMs
        guard !expires else { return }
        let log: (milliseconds: Int64, bytes: Int64) = topic.retention
        ms = log.milliseconds < 0 ? nil : log.milliseconds
        bytes = log.bytes < 0 ? nil : log.bytes
        guard let lake = topic.definition.lake, ms != nil || bytes != nil else { return }
        // Retention takes nothing from an upsert table.
        let isForEver: Bool = lake.retentionMs < 0 || topic.tableShape?.isUpsert == true
        ms = isForEver ? nil : max(lake.retentionMs, bytes == nil ? ms ?? 0 : 0)
        bytes = nil
    }

    /// The limits, and words that can follow "keeps its rows".
    package var json: JSON {
        let limits: [String] = [
            ms.map { ms in
                let unit = Self.units.first { ms.isMultiple(of: $0.ms) } ?? ("millisecond", 1)
                return "for \(ms / unit.ms) \(unit.name)\(ms == unit.ms ? "" : "s")"
                    + (expires ? " after their last change" : "")
            }, bytes.map { "up to \($0) bytes in each partition" },
        ].compactMap { $0 }
        return .object([
            ("ms", ms.map(JSON.int) ?? .null), ("bytes", bytes.map(JSON.int) ?? .null),
            ("text", .string(limits.isEmpty ? "for ever" : limits.joined(separator: ", and "))),
        ])
    }
}
