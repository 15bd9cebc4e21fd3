import ClusterMetadata
import Syscalls

/// The partitions that a fetcher has failed to copy lately: most such failures pass within milliseconds.
struct FetchFailures: Sendable {
    enum Verdict: Equatable {
        case recent
        /// It has lasted too long now; the operator is told.
        case beginsToLast
        case lasts
    }

    private var runs: [PartitionKey: (first: Instant, last: Instant)] = [:]

    private static let lastingMs: Int64 = 10_000
    /// A partition that fails is fetched again sooner, so a longer gap means that it has got on.
    private static let longestGapMs: Int64 = 5000

    mutating func note(_ key: PartitionKey, at now: Instant) -> Verdict {
        guard let run = runs[key], now.milliseconds(since: run.last) <= Self.longestGapMs else {
            runs[key] = (now, now)
            return .recent
        }
        runs[key] = (run.first, now)
        guard now.milliseconds(since: run.first) >= Self.lastingMs else { return .recent }
        return run.last.milliseconds(since: run.first) < Self.lastingMs ? .beginsToLast : .lasts
    }

    mutating func forget(_ key: PartitionKey) { runs[key] = nil }
}
