import KafkaClient
import KafkaProtocol
import RecordText

extension OffsetSpecifier {
    /// A search for the last records keeps so many offsets in memory.
    private static let maxWindow: Int64 = 1 << 20

    /// The offset at which a consumer starts.
    ///
    /// For a place before the end it counts records, since markers, aborted records and compaction use up offsets too.
    /// It reads back from the end in windows that double.
    func start(in partition: PartitionName, _ isolation: IsolationLevel, by client: KafkaClient)
        throws(ClientError) -> Offset
    {
        guard case .beforeEnd(var missing) = self, missing > 0 else {
            return try offset(in: partition, isolation, by: client)
        }
        var end: Offset = try Self.end.offset(in: partition, isolation, by: client)
        let first: Offset = try Self.beginning.offset(in: partition, isolation, by: client)
        var width: Int64 = min(missing, Self.maxWindow)
        while end.rawValue - first.rawValue > missing {
            let start: Offset = max(first, Offset(rawValue: end.rawValue - width))
            let found: [Offset] = try client.records(in: start..<end, of: partition, isolation)
            guard found.count < missing else { return found[found.count - Int(missing)] }
            missing -= Int64(found.count)
            (end, width) = (start, min(2 * width, Self.maxWindow))
        }
        return first
    }
}

extension KafkaClient {
    /// The offsets at which a consumer gets records; those that cannot be read count too, and the consumer reports them.
    fileprivate func records(
        in range: Range<Offset>, of partition: PartitionName, _ isolation: IsolationLevel
    ) throws(ClientError) -> [Offset] {
        var found: [Offset] = []
        var next: Offset = range.lowerBound
        do throws(ClientError) {
            while next < range.upperBound {
                let after: Offset = try fetch(
                    topic: partition.topic, partition: partition.index, from: next, maxWaitMs: 500,
                    maxBytes: 1 << 20, isolation: isolation
                ).forEachRecord(in: next..<range.upperBound, admits: { _ in true }) { place, _ in
                    found.append(place.offset)
                    return true
                }
                guard after > next else { break }
                next = after
            }
        } catch {
            switch error {
            case .damagedBatch, .refused(.offsetOutOfRange, _, _), .refused(.corruptMessage, _, _):
                break
            default: throw error
            }
        }
        let rest: Int64 = (found.last.map { max(next, $0.advanced(by: 1)) } ?? next).rawValue
        return found
            + stride(from: rest, to: range.upperBound.rawValue, by: 1).map { Offset(rawValue: $0) }
    }
}
