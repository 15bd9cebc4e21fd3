import Configuration
package import KafkaClient
import KafkaMessages
package import KafkaProtocol
package import Security

/// Says what changes would destroy or open; commands, `strom apply` and the previews of the HTTP API all ask here.
///
/// It changes nothing, and needs few requests for many changes. What the caller may not see is a loss of unknown size.
/// Only the service that deletes them can count the rows that meet a filter, so their ``Loss`` is made from its answer.
package struct LossSurvey {
    /// A change that can cause a loss.
    package enum Change {
        case configure(ConfigResource, [(key: String, value: String?)])
        case addPartitions(topic: String)
        case removeReplicas(topic: String)
        case deleteTopic(String)
        /// Deletes the records before these offsets of one topic; a negative one stands for the end.
        case deleteRecords(topic: String, before: [Int32: Offset])
        /// Deletes all that belongs to a table, or what is left of it.
        case dropTable(topics: [String], subjects: [String], lakeTables: [String])
        case truncate(String)
        case dropLakeTable(TableReport)
        case deleteGroup(String)
        case deleteOffsets(group: String, [CommittedOffset])
        case resetOffsets(group: String, [ResetStep])
        case abort(TransactionDescription)
        /// Aborts a producer's transaction in one partition alone.
        case abortInPartition(ActiveProducer)
        case deleteUser(String)
        case addAcl(Acl)
        case removeAcl(Acl)
    }

    let client: KafkaClient
    /// Finds the settings of the polled topics, and of their brokers.
    package var sources: (BrokerPoll) throws -> SettingSources = SettingSources.init(askedBy:)
    package var asker: Asker
    /// Whether brokers open a resource without ACLs to everybody; nil has them asked.
    package var opensUnguarded: Bool?
    /// Whether the sizes of logs may be asked for.
    package var showsSizes: Bool = true
    /// Is told the number of partitions before they are counted, and may throw.
    package var reserve: (Int) throws -> Void = { _ in }

    package init(by client: KafkaClient) {
        self.client = client
        asker = Asker(client)
    }

    var lake: LakeClient { LakeClient(client, timeoutMs: client.answerTimeoutMs, lateAdvice: "") }

    /// The losses of each change, if all are made together, those of the brokers' settings first; one whose count is zero deletes only later.
    package func losses(of changes: [Change]) throws -> [[Loss]] {
        let reaches: [Change.Reach] = changes.map(\.reach)
        var names: Set<String> = []
        for case .topics(let own) in reaches { names.formUnion(own) }
        let needsAll: Bool = reaches.contains(.allTopics)
        let poll: BrokerPoll? =
            try names.isEmpty && !needsAll || client.isAtControllers()
            ? nil : BrokerPoll(client, topics: needsAll ? nil : names.sorted())
        var settings: SettingSources?
        func knownSettings(_ poll: BrokerPoll) throws -> SettingSources {
            let known: SettingSources = try settings ?? sources(poll)
            settings = known
            return known
        }
        lazy var isStrom: Bool = (try? client.features().contains(where: \.isStrom)) == true
        lazy var hidesTopics: Bool = (try? client.mayHideTopics()) != false
        var upsertTopics: Set<String>?
        func upserted() -> Set<String> {
            let known: Set<String> = upsertTopics ?? lake.upsertTopics()
            upsertTopics = known
            return known
        }
        let access: AccessLosses? = try AccessLosses(
            removing: changes.compactMap(\.acl), in: self)
        let ranges: [PartitionName: Range<Int64>] =
            try poll.map { try $0.ranges(of: names.flatMap($0.partitions)) } ?? [:]
        func records(_ topic: String) -> Int64? {
            poll.flatMap { Self.count($0.partitions(of: topic), in: ranges) }
        }
        var defaults: [(key: String, value: String?)] = []
        for case .configure(.allBrokers, let values) in changes { defaults += values }
        return try zip(changes, reaches).map { change, reach in
            switch (change, poll) {
            case (.configure(let resource, let values), let poll?) where reach != .none:
                return try losses(
                    of: values, to: resource, after: defaults, knownSettings(poll), poll)
            case (.configure(_, let values), nil) where reach != .none:
                // Controllers tell nothing of records.
                return values.filter { RecordLoss.depends(on: $0.key) }.map {
                    Loss(.unknown(setting: $0.key), of: nil, isSideEffect: true)
                }
            case (.addPartitions(let topic), let poll?):
                let isCompacted: Bool? = try knownSettings(poll).isCompacted(topic)
                let partitions: [PartitionName] = poll.partitions(of: topic)
                let count: Int64? = Self.count(partitions, in: ranges)
                if count != 0, isCompacted != false {
                    let cause: Loss.Cause = .keys(canRescale: isStrom)
                    return [Loss(cause, of: topic, count: count, isSideEffect: isCompacted == true)]
                }
                // The table also has the keys of records that have expired.
                let wasWritten: Bool = partitions.contains { ranges[$0]?.upperBound != 0 }
                return wasWritten && upserted().contains(topic)
                    ? [Loss(.upsertKeys, of: topic)] : []
            case (.deleteTopic(let topic), .some):
                return [Loss(.topic, of: topic, count: records(topic))]
            case (.dropTable(let topics, let subjects, let tables), _):
                return losses(
                    dropping: topics, subjects: subjects, lakeTables: tables, records: records)
            case (.truncate(let topic), _):
                return losses(truncating: topic, records: records(topic))
            case (.deleteRecords(let topic, let before), let poll?):
                return [Self.loss(of: topic, before: before, poll, ranges)]
            case (.removeReplicas(let topic), _): return [Loss(.replicas, of: topic)]
            case (.dropLakeTable(let table), _): return Self.losses(dropping: table)
            case (.deleteGroup(let group), _):
                let isShare: Bool = (try? client.describeGroup(group))?.isShare == true
                // A broker leaves out the offsets of the topics that it hides.
                let count: Int? =
                    hidesTopics
                    ? nil : try? client.committedOffsets(of: group, isShare: isShare).count
                return [Loss(.offsets, of: group, count: count.map(Int64.init))]
            case (.deleteOffsets(let group, let offsets), _):
                return [Loss(.offsets, of: group, count: Int64(offsets.count))]
            case (.resetOffsets(let group, let steps), _): return [Self.loss(of: group, by: steps)]
            case (.abort(let transaction), _):
                return [loss(of: transaction, ranges, isWhole: !hidesTopics)]
            case (.abortInPartition(let producer), _): return [loss(of: producer, ranges)]
            case (.deleteUser(let user), _):
                return [Loss(.password, of: user)]
                    + ("User:\(user)" == asker.principal
                        ? [Loss(.ownAccess, of: "deleting the user \(user)", isSideEffect: true)]
                        : [])
            case (.addAcl(let acl), _) where acl.forbidsChangingAcls && asker.mayBe(acl.principal):
                return [Loss(.ownAccess, of: "adding \(acl)", isSideEffect: true)]
            case (.removeAcl(let acl), _): return access?.losses(of: acl) ?? []
            default: return []
            }
        }
    }

    /// The number of offsets in partitions; nil if a leader has not told its own.
    static func count(_ partitions: [PartitionName], in ranges: [PartitionName: Range<Int64>])
        -> Int64?
    {
        partitions.map { ranges[$0].map { Int64($0.count) } }.total
    }

    private static func loss(
        of topic: String, before: [Int32: Offset], _ poll: BrokerPoll,
        _ ranges: [PartitionName: Range<Int64>]
    ) -> Loss {
        var counts: [Int32: Int64] = [:]
        for (index, offset) in before {
            guard let range = ranges[PartitionName(topic, index)] else { continue }
            let kept: Int64 = offset < .zero ? range.upperBound : offset.rawValue
            counts[index] = max(0, min(kept, range.upperBound) - range.lowerBound)
        }
        var loss: Loss = Loss(
            .oldestRecords, of: topic, count: before.keys.map { counts[$0] }.total,
            total: count(poll.partitions(of: topic), in: ranges))
        loss.partitionCounts = counts
        return loss
    }

    private static func loss(of group: String, by steps: [ResetStep]) -> Loss {
        let shifts: [Int64] = steps.map { $0.to - ($0.from ?? $0.to) }.filter { $0 != 0 }
        // A group can have committed any number.
        func sum(_ sign: Int64) -> Int64 {
            Int64(clamping: shifts.reduce(0 as Int128) { $0 + Int128(max(0, sign * $1)) })
        }
        return Loss(
            .reset(skipped: sum(1), repeated: sum(-1)), of: group, count: Int64(shifts.count))
    }
}

extension LossSurvey.Change {
    /// The topics whose records a change can affect.
    fileprivate enum Reach: Equatable {
        case none
        case topics([String])
        case allTopics
    }

    fileprivate var reach: Reach {
        switch self {
        case .configure(_, let values)
        where !values.contains(where: { RecordLoss.depends(on: $0.key) }):
            .none
        case .configure(.broker, _), .configure(.allBrokers, _): .allTopics
        case .configure(.topic(let name), _), .addPartitions(let name), .deleteTopic(let name),
            .deleteRecords(let name, _), .truncate(let name):
            .topics([name])
        case .dropTable(let topics, _, _): .topics(topics)
        case .abort(let transaction): .topics(transaction.recordPartitions.map(\.topic))
        case .abortInPartition(let producer): .topics([producer.topic])
        case .configure, .removeReplicas, .dropLakeTable, .deleteGroup, .deleteOffsets,
            .resetOffsets, .deleteUser, .addAcl, .removeAcl:
            .none
        }
    }

    fileprivate var acl: Acl? {
        if case .removeAcl(let acl) = self { acl } else { nil }
    }
}
