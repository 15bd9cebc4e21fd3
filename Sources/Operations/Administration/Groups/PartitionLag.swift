package import Encoding
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// How far a group has read a partition.
package struct PartitionLag {
    package let topic: String
    package let partition: Int32
    /// Nil if the group has committed no offset.
    package let committed: Int64?
    package let metadata: String
    /// The first offset that still exists.
    let start: Int64
    /// The end offset; nil if the partition is deleted or has no leader.
    package let end: Int64?
    /// The age of the record that the group reads next; 0 if there is none.
    var milliseconds: Int64?
    /// A share group's lag as its coordinator reports it, which excludes records acknowledged out of order.
    private var shareLag: Int64?
    /// What the leader has counted; nil if it was not asked, or cannot count.
    var counted: Backlog?

    init(
        topic: String, partition: Int32, committed: Int64?, metadata: String = "", start: Int64 = 0,
        end: Int64?, milliseconds: Int64?
    ) {
        self.topic = topic
        self.partition = partition
        self.committed = committed
        self.metadata = metadata
        self.start = start
        self.end = end
        self.milliseconds = milliseconds
    }

    /// The lag in records alone.
    init(of partition: PartitionName, _ committed: CommittedOffset?, in range: Range<Int64>?) {
        self.init(
            topic: partition.topic, partition: partition.index,
            committed: committed?.offset.rawValue,
            metadata: committed?.metadata ?? "", start: range?.lowerBound ?? 0,
            end: range?.upperBound, milliseconds: nil)
        shareLag = committed?.lag
    }

    var position: Backlog.Position { .init(topic: topic, partition: partition, offset: committed) }

    /// Nil if the end of the partition is not known.
    var backlog: Backlog? {
        (counted ?? end.map { Backlog(from: position.offset, in: start..<$0) })?.limited(
            toShareLag: shareLag)
    }

    /// The offsets that the group can still read.
    package var records: Int64? {
        guard let committed, let end else { return nil }
        return min(max(end - max(committed, start), 0), shareLag ?? .max)
    }

    /// Whether no record is left after the committed offset; markers do not count.
    package var isCommittedToEnd: Bool { backlog?.unread == 0 }

    /// The sum of the lags; nil if the group has no offset at all, or the end of a partition is not known.
    ///
    /// A partition that a member owns counts from its start until the first commit, since the member may be stuck there.
    static func total(of lags: [PartitionLag], assigned: Set<PartitionName>) -> Int64? {
        guard lags.contains(where: { $0.committed != nil }) else { return nil }
        return lags.filter {
            $0.committed != nil || assigned.contains(PartitionName($0.topic, $0.partition))
        }
        .map { lag in lag.records ?? lag.end.map { $0 - lag.start } }.total
    }

    /// The columns: committed, end, lag, seconds.
    package var cells: [String] {
        [
            committed.map(String.init) ?? "-", end.map(String.init) ?? "-",
            records.map(String.init) ?? "-", milliseconds.map(Self.seconds) ?? "-",
        ]
    }

    /// The members of the JSON object for this partition.
    package var members: [(String, JSON)] {
        let own: [(String, JSON)] = [
            ("topic", .string(topic)), ("partition", JSON(partition)),
            ("committed", committed.map { JSON($0) } ?? .null),
            ("end", end.map { JSON($0) } ?? .null), ("lag", records.map { JSON($0) } ?? .null),
            ("lagSeconds", milliseconds.map { .double(Double($0) / 1000) } ?? .null),
        ]
        return own + GroupProgress([self]).members
    }

    /// Formats milliseconds as seconds with one decimal.
    package static func seconds(_ milliseconds: Int64) -> String {
        let tenths = (milliseconds + 50) / 100
        return "\(tenths / 10).\(tenths % 10)"
    }
}

extension KafkaClient {
    /// Asks how far a group has read a partition.
    package func lag(
        of committed: CommittedOffset?, topic: String, partition: Int32
    ) throws(ClientError) -> PartitionLag {
        let place = PartitionName(topic, partition)
        var lag = PartitionLag(of: place, committed, in: nil)
        do {
            let start = try offset(.beginning, topic: topic, partition: partition).rawValue
            let end = try offset(.end, topic: topic, partition: partition).rawValue
            lag = PartitionLag(of: place, committed, in: min(start, end)..<end)
            lag.milliseconds = try age(of: lag)
        } catch {
            // The committed offset is shown all the same.
            switch error {
            case .noSuchTopic, .noLeader, .refused, .damagedBatch: break
            default: throw error
            }
        }
        return lag
    }

    /// Milliseconds since the oldest record of a lag was made, by its timestamp and this machine's clock.
    ///
    /// It is what the metric `strom_group_lag_seconds` shows.
    func age(of lag: PartitionLag) throws(ClientError) -> Int64? {
        guard let committed = lag.committed, lag.records != 0 else { return lag.records }
        let time = try timestamp(
            at: Offset(rawValue: max(committed, lag.start)), topic: lag.topic,
            partition: lag.partition)
        guard let time, time >= 0 else { return nil }
        return max(Timestamp.now().rawValue - time, 0)
    }
}
