import Configuration
package import KafkaClient
import KafkaMessages
package import KafkaProtocol
package import Security

/// Says what changes would destroy or open; commands, `strom apply` and the previews of the HTTP API all ask here.
///
/// It changes nothing, and needs few requests for many changes. What the caller may not see is a loss of unknown size.
package struct LossSurvey {
    /// A change that can cause a loss.
    package enum Change {
        case configure(ConfigResource, [(key: String, value: String?)])
        case addPartitions(topic: String)
        case removeReplicas(topic: String)
        case deleteTopic(String)
        /// Deletes the records before these offsets of one topic; a negative one stands for the end.
        case deleteRecords(topic: String, before: [Int32: Offset])
        case deleteGroup(String)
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

    /// The losses of each change, if all are made together, those of the brokers' settings first; one whose count is zero deletes only later.
    package func losses(of changes: [Change]) throws -> [[Loss]] {
        let reaches: [Change.Reach] = changes.map(\.reach)
        var names: Set<String> = []
        for case .topic(let name) in reaches { names.insert(name) }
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
        let access: AccessLosses? = try AccessLosses(
            removing: changes.compactMap(\.acl), in: self)
        let ranges: [PartitionName: Range<Int64>] =
            try poll.map { try $0.ranges(of: names.flatMap($0.partitions)) } ?? [:]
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
                let count: Int64? = Self.count(poll.partitions(of: topic), in: ranges)
                let isCompacted: Bool? = try knownSettings(poll).isCompacted(topic)
                guard count != 0, isCompacted != false else { return [] }
                return [Loss(.keys, of: topic, count: count, isSideEffect: isCompacted == true)]
            case (.deleteTopic(let topic), let poll?):
                let count: Int64? = Self.count(poll.partitions(of: topic), in: ranges)
                return [Loss(.topic, of: topic, count: count)]
            case (.deleteRecords(let topic, let before), let poll?):
                return [Self.loss(of: topic, before: before, poll, ranges)]
            case (.removeReplicas(let topic), _): return [Loss(.replicas, of: topic)]
            case (.deleteGroup(let group), _):
                let count: Int? = try? client.committedOffsets(of: group).count
                return [Loss(.offsets, of: group, count: count.map(Int64.init))]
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
        let counts: [Int64?] = before.map { index, offset in
            ranges[PartitionName(topic, index)].map { range in
                let kept: Int64 = offset < .zero ? range.upperBound : offset.rawValue
                return max(0, min(kept, range.upperBound) - range.lowerBound)
            }
        }
        return Loss(
            .oldestRecords, of: topic, count: counts.total,
            total: count(poll.partitions(of: topic), in: ranges))
    }
}

extension LossSurvey.Change {
    /// The topics whose records a change can affect.
    fileprivate enum Reach: Equatable {
        case none
        case topic(String)
        case allTopics
    }

    fileprivate var reach: Reach {
        switch self {
        case .configure(_, let values)
        where !values.contains(where: { RecordLoss.depends(on: $0.key) }):
            .none
        case .configure(.broker, _), .configure(.allBrokers, _): .allTopics
        case .configure(.topic(let name), _), .addPartitions(let name), .deleteTopic(let name),
            .deleteRecords(let name, _):
            .topic(name)
        case .configure, .removeReplicas, .deleteGroup, .deleteUser, .addAcl, .removeAcl: .none
        }
    }

    fileprivate var acl: Acl? {
        if case .removeAcl(let acl) = self { acl } else { nil }
    }
}
