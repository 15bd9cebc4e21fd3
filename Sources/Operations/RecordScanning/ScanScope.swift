package import Filtering
import KafkaClient
import KafkaProtocol
package import RecordText
import UserInput

/// The partitions that a scan must read, and which of their offsets.
package struct ScanScope {
    /// The partitions in which a record can match.
    let partitions: [Int32]
    private var bounds: [Int32: RecordBounds] = [:]
    private let until: OffsetSpecifier?

    /// Narrows partitions that exist by a filter, and by the place at which the scan ends in its direction.
    package init(_ partitions: [Int32], _ filter: Filter?, until: OffsetSpecifier?) {
        for partition in partitions {
            bounds[partition] = filter == nil ? .all : filter?.bounds(in: partition)
        }
        self.partitions = bounds.keys.sorted()
        self.until = until
    }

    /// The timestamps that can match.
    func times(in partition: Int32) -> ClosedRange<Int64> { bounds[partition, default: .all].times }

    /// Looks up the wanted offsets of the partitions that have these logs; they may reach beyond a log.
    func offsets(
        in logs: [Int32: Range<Offset>], from cursor: ScanCursor, isBackward: Bool,
        _ source: RecordSource
    ) -> [Int32: Result<Range<Offset>, ClientError>] {
        // A cursor that goes forward has passed the older records with its first page.
        let seeking = logs.filter { isBackward || cursor.offsets[Int($0.key)] < .zero }
        var starts: [Int32: Result<Offset, ClientError>] = [:]
        for time in Set(bounds.values.compactMap(\.startTime)) {
            let found = source.offsets(
                at: .time(PointInTime(milliseconds: time)),
                in: seeking.filter { bounds[$0.key]?.startTime == time })
            starts.merge(found) { $1 }
        }
        let ends = until.map { source.offsets(at: $0, in: logs) }
        var wanted: [Int32: Result<Range<Offset>, ClientError>] = [:]
        for (partition, log) in logs {
            var range = bounds[partition, default: .all].range
            // If this lookup fails, the scan only reads more. The log's start says nothing about deleted records.
            if let start = try? starts[partition]?.get(), start > log.lowerBound {
                range = range.clamped(to: start..<Offset(rawValue: .max))
            }
            wanted[partition] =
                ends?[partition]?.map { end in
                    range.clamped(to: isBackward ? end..<Offset(rawValue: .max) : .zero..<end)
                } ?? .success(range)
        }
        return wanted
    }
}
