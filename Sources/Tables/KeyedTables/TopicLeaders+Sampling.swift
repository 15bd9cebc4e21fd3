package import KafkaClient
package import KafkaProtocol
import RecordText

extension TopicLeaders {
    /// Shows about `count` committed records with their partitions and offsets: the oldest and the newest of each partition that has any.
    package func sample(
        _ count: Int, maxPartitions: Int = .max,
        _ take: (Int32, Offset, borrowing Record) throws -> Void
    ) throws {
        let filled = zip(partitions, try stableRanges()).filter { !$1.isEmpty }.prefix(
            maxPartitions)
        let half: Int = (count - 1) / max(1, 2 * filled.count) + 1
        for (partition, log) in filled {
            let tail: Offset = max(log.lowerBound, log.upperBound.advanced(by: -half))
            for range in [log.lowerBound..<tail, tail..<log.upperBound] {
                var next: Offset = range.lowerBound
                var left: Int = half
                while next < range.upperBound, left > 0 {
                    next = try client.fetch(
                        topic: name, partition: partition, from: next, maxWaitMs: 500,
                        maxBytes: Int32(min(left, 1 << 12) << 8), isolation: .readCommitted
                    ).read(next..<range.upperBound, reserving: ReservedMemory { _ in }) {
                        place, record in
                        try take(partition, place.offset, record)
                        left -= 1
                        return left > 0
                    }
                }
            }
        }
    }
}
