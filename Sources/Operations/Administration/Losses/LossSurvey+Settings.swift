import enum ClusterMetadata.TopicName
import Configuration
import KafkaClient
import KafkaMessages
import Syscalls

extension LossSurvey {
    /// A loss for each topic and cause by which new settings delete records.
    func losses(
        of changes: [(key: String, value: String?)], to resource: ConfigResource,
        after defaults: [(key: String, value: String?)],
        _ settings: SettingSources, _ poll: BrokerPoll
    ) throws -> [Loss] {
        let nowMs: Int64 = Timestamp.now().rawValue
        var found: [Loss] = settings.unknownLosses(of: changes, to: resource)
        for (loss, all) in settings.losses(of: changes, to: resource, after: defaults).sorted(by: {
            $0.key < $1.key
        }
        ) {
            try reserve(all.count)
            let visible: Set<String> = Set(all.map(\.topic)).filter {
                !poll.partitions(of: $0).isEmpty
            }
            let shown: [PartitionName] = all.filter { visible.contains($0.topic) }
            let hidden: [Loss] = shown.count < all.count ? [Loss(.settings(loss), of: nil)] : []
            for var each in try hidden + counted(loss, in: shown, poll, nowMs: nowMs) {
                each.isSideEffect = Self.isSideEffect(each, settings)
                found.append(each)
            }
        }
        return found
    }

    private func counted(
        _ loss: RecordLoss, in partitions: [PartitionName], _ poll: BrokerPoll, nowMs: Int64
    ) throws -> [Loss] {
        let topics: [(key: String, value: [PartitionName])] =
            Dictionary(grouping: partitions, by: \.topic).sorted { $0.key < $1.key }
        if case .table(let age) = loss {
            return topics.map { topic, _ in
                let rows: (old: Int64?, all: Int64?)? = try? lake.rows(
                    of: topic, beforeMs: max(0, nowMs - age))
                return Loss(.settings(loss), of: topic, count: rows?.old, total: rows?.all)
            }
        }
        let ranges: [PartitionName: Range<Int64>] = try poll.ranges(of: partitions)
        var sizes: [PartitionName: Int64] = [:]
        if case .size = loss, showsSizes { sizes = poll.directories(holding: partitions).sizes }
        let counts: [PartitionName: Int64] = try loss.counts(
            in: ranges, sizes: sizes, by: poll, nowMs: nowMs)
        return topics.map { topic, own in
            Loss(
                .settings(loss), of: topic, count: own.map { counts[$0] }.total,
                total: Self.count(own, in: ranges))
        }
    }

    /// Whether it can delete more than half of a topic at once, or lets the brokers' own state expire.
    private static func isSideEffect(_ loss: Loss, _ settings: SettingSources) -> Bool {
        if case .settings(.compaction) = loss.cause {
            // In a compacted topic, it only deletes sooner what would have gone anyway.
            guard loss.subject.flatMap(settings.isCompacted) != true else { return false }
        } else if loss.subject.map(TopicName.isOfBrokers) == true {
            return true
        }
        guard let count = loss.count, let total = loss.total else { return loss.count != 0 }
        return count > total / 2
    }
}
