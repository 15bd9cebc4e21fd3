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
                // The brokers' own topics have offsets and schemas that are needed however old they are.
                let isGrave: Bool =
                    Self.takesMost(each) || each.subject.map(TopicName.isOfBrokers) == true
                each.isSideEffect = isGrave && !Self.onlyHastens(each, settings)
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
            let lake: LakeClient = .init(client, timeoutMs: client.answerTimeoutMs, lateAdvice: "")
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

    /// Whether it deletes more than half of a topic at once, or may.
    private static func takesMost(_ loss: Loss) -> Bool {
        guard let count = loss.count, let total = loss.total else { return loss.count != 0 }
        return count > total / 2
    }

    /// Whether compaction only deletes sooner what it would have deleted anyway.
    private static func onlyHastens(_ loss: Loss, _ settings: SettingSources) -> Bool {
        guard case .settings(.compaction) = loss.cause else { return false }
        return loss.subject.flatMap(settings.isCompacted) == true
    }
}
