import ClusterMetadata
import Syscalls

/// Tracks the partitions that a fetcher has recently failed to copy, so that only persistent failures are logged.
struct FetchFailures: Sendable {
    enum Verdict: Equatable {
        case recent
        /// It has lasted too long now; the operator is told.
        case beginsToLast
        case lasts
    }

    private var runs: [PartitionKey: (first: Instant, last: Instant)] = [:]

    /// A failure is reported once it has lasted this long; most end within milliseconds, when new metadata arrives.
    private static let lastingMs: Int64 = 10_000
    /// A failing partition is retried sooner than this, so a longer gap between failures means that it had recovered.
    private static let maxGapMs: Int64 = 5000

    mutating func note(_ key: PartitionKey, at now: Instant) -> Verdict {
        guard let run = runs[key], now.milliseconds(since: run.last) <= Self.maxGapMs else {
            runs[key] = (now, now)
            return .recent
        }
        runs[key] = (run.first, now)
        guard now.milliseconds(since: run.first) >= Self.lastingMs else { return .recent }
        return run.last.milliseconds(since: run.first) < Self.lastingMs ? .beginsToLast : .lasts
    }

    mutating func forget(_ key: PartitionKey) { runs[key] = nil }
}
