import ClusterMetadata
import Scheduling
import Syscalls

/// Limits how fast this broker copies the replicas that the balancer gives it.
///
/// Records that producers append during the copy do not count against the limit, so even a busy partition catches up.
final class BalancerThrottle: Sendable {
    /// The last answer for a partition.
    private struct Copy {
        var offset: Int64 = 0
        var highWatermark: Int64?
        var byteCount: Int = 0
        /// Records that producers have added, and that were not yet set against copied ones.
        var credit: Double = 0
    }

    private let throttler: Throttler = Throttler()
    private let state: Lock<(rate: Int64, copies: [PartitionKey: Copy])> = Lock((.max, [:]))

    /// Reads from the image which replicas the balancer is moving to `node`, and at what rate.
    func follow(_ image: MetadataImage, as node: Int32) {
        let moves = BalancerMoves(in: image)
        state.withLock { state in
            var copies: [PartitionKey: Copy] = [:]
            for key in moves.targets.keys {
                guard let partition = image.topics[partition: key], moves.isRunning(key, partition),
                    partition.adding.contains(node), !partition.isr.contains(node)
                else { continue }
                copies[key] = state.copies[key] ?? Copy()
            }
            state = (moves.bytesPerSecond, copies)
        }
    }

    /// Counts an answer with records from `offset` on, and returns how long the partition's next fetch must wait.
    func delayMs(
        after byteCount: Int, of key: PartitionKey, from offset: Int64, highWatermark: Int64,
        at now: Instant
    ) -> Int64 {
        let charge: (bytes: Int, rate: Int64)? = state.withLock { state in
            guard let last = state.copies[key] else { return nil }
            let added = Double(highWatermark) - Double(last.highWatermark ?? highWatermark)
            let credit = last.credit + max(added, 0)
            let copied = Double(max(offset - last.offset, 1))
            let free = min(credit, copied)
            state.copies[key] = Copy(
                offset: offset, highWatermark: highWatermark, byteCount: byteCount,
                credit: credit - free)
            return (byteCount - Int(Double(last.byteCount) * free / copied), state.rate)
        }
        guard let charge else { return 0 }
        _ = throttler.reserve(charge.bytes, rate: charge.rate, at: now)
        return byteCount == 0 ? 0 : throttler.delayMs(rate: charge.rate, at: now)
    }
}
