package import KafkaMessages
import Syscalls

/// The rates, latency and disk use of this node in the last hour, in memory; empty without an admin listener.
package final class NodeHistory: Sendable {
    /// The figures of one interval; rates are per second, and -1 is not known.
    package typealias Sample = DescribeHistoryResponse.Samples

    /// The times of samples are multiples of this, so that those of several nodes can be added.
    package static let intervalMs: Int64 = 10_000
    private static let keptMs: Int64 = 3_600_000

    private let kept: Lock<[Sample]> = Lock([])

    package init() {}

    /// Adds the newest sample; after the clock was set back, it replaces those that seem later.
    package func add(_ sample: Sample) {
        kept.withLock { kept in
            kept.removeAll {
                $0.timeMs <= sample.timeMs - Self.keptMs || $0.timeMs >= sample.timeMs
            }
            kept.append(sample)
        }
    }

    /// The samples from a time on, oldest first.
    package func samples(sinceMs: Int64) -> [Sample] {
        kept.withLock { $0.filter { $0.timeMs >= sinceMs } }
    }
}
