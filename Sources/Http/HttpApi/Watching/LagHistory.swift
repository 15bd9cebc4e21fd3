import Encoding

/// The lag of groups during the last hour, in about a megabyte at most.
struct LagHistory {
    /// The past of one group.
    struct Series {
        /// The oldest comes first.
        var samples: [(timeMs: Int64, unread: Int64)] = []
        /// All topics whose records the samples may have counted.
        var topics: Set<String> = []

        /// Whether the lag has stayed above all that it was in the first half of the last ten minutes.
        ///
        /// Each commit makes a lag drop, so two single samples would not tell.
        var isFallingBehind: Bool {
            let recent: [Int64] = samples.suffix(20).map(\.unread)
            let half: Int = recent.count / 2
            guard half >= 2, let before = recent[..<half].max(), let after = recent[half...].min()
            else {
                return false
            }
            return after > before
        }

        var json: JSON { .array(samples.map { .array([.int($0.timeMs), .int($0.unread)]) }) }
    }

    private(set) var groups: [String: Series] = [:]

    /// The size of the samples and the names.
    var byteCount: Int {
        groups.reduce(0) { sum, group in
            group.value.topics.reduce(sum + group.key.utf8.count) { $0 + $1.utf8.count }
                + group.value.samples.count * MemoryLayout<(Int64, Int64)>.stride
        }
    }

    static let intervalMs: Int64 = 30_000
    static let maxGroups: Int = 500
    private static let keptMs: Int64 = 3_600_000

    /// Adds a sample of each group whose lag is known; beyond ``maxGroups``, those with the smallest lags are dropped.
    ///
    /// If the list `isComplete`, the groups that it lacks have been deleted.
    mutating func add(
        _ lags: [(group: String, unread: Int64?, topics: Set<String>)], isComplete: Bool,
        atMs nowMs: Int64
    ) {
        let listed: Set<String> = Set(lags.map(\.group))
        for case (let group, let unread?, let topics) in lags {
            groups[group, default: Series()].samples.append((nowMs, unread))
            groups[group]?.topics.formUnion(topics)
        }
        for name in groups.keys {
            groups[name]?.samples.removeAll { $0.timeMs <= nowMs - Self.keptMs }
        }
        let kept: [(key: String, value: Series)] = groups.filter {
            !$1.samples.isEmpty && (!isComplete || listed.contains($0))
        }.sorted {
            ($0.value.samples.last?.unread ?? 0, $1.key) > (
                $1.value.samples.last?.unread ?? 0, $0.key
            )
        }
        groups = Dictionary(uniqueKeysWithValues: kept.prefix(Self.maxGroups).map { ($0, $1) })
    }
}
