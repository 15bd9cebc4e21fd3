import Bytes

/// The group epoch, which follows the subscriptions, and the target assignment computed for it.
extension ConsumerGroup {
    /// Bumps the group epoch, which makes the target assignment outdated.
    mutating func moveEpoch() {
        epoch += 1
        records.append(.epoch(epoch, subscriptionHash: subscriptionHash))
    }

    /// Begins a rebalance that the member at `place` has caused, or only noticed.
    mutating func rebalance(because kind: RebalanceCause.Kind, at place: Int, reason: String? = nil)
    {
        let isOwn: Bool = kind != .topicsChanged && kind != .partitionsReady
        causes.append(
            isOwn
                ? RebalanceCause(kind, by: members[place].names, reason: reason)
                : RebalanceCause(kind))
        moveEpoch()
    }

    /// Finds out which of the topics that somebody subscribes to are there, and how many partitions they have.
    ///
    /// That is done again only after a change of the topics or of what the members subscribe to.
    ///
    /// - Returns: whether it is something else than before.
    mutating func refreshSubscriptions(_ topics: TopicDirectory) -> Bool {
        forgetUnusedPatterns()
        guard !topics.isKnown(by: topicsVersion) else { return false }
        topicsVersion = topics.version
        let hash = topics.hash(of: subscribedTopics)
        defer { subscriptionHash = hash }
        return hash != subscriptionHash
    }

    /// The assignor that most members name; if none names one, the default.
    package var assignor: PartitionAssignor {
        var votes: [PartitionAssignor: Int] = [:]
        for member in members {
            guard let name = member.assignor, let assignor = PartitionAssignor(rawValue: name)
            else {
                continue
            }
            votes[assignor, default: 0] += 1
        }
        var best = settings.assignors.first ?? .uniform
        for assignor in settings.assignors where votes[assignor] ?? 0 > votes[best] ?? 0 {
            best = assignor
        }
        return best
    }

    /// Computes the target assignment, where it is older than the group epoch.
    mutating func computeTargets(_ topics: TopicDirectory) {
        guard assignmentEpoch < epoch else { return }
        let known = Dictionary(
            uniqueKeysWithValues: subscribedTopics.compactMap { name in
                topics.topic(name).map { (name, $0) }
            })
        let subscribers = subscribers(to: known.mapValues(\.id))
        let counts = Dictionary(
            known.values.map { ($0.id, $0.partitionCount) }, uniquingKeysWith: { first, _ in first }
        )
        let assigned = assignor.assign(subscribers, partitionCounts: counts)
        setTargets(members.map { assigned[$0.id] ?? PartitionSet() })
    }

    /// Makes these the targets of the group epoch, in the order of the members.
    mutating func setTargets(_ assigned: [PartitionSet]) {
        for (member, target) in zip(members, assigned) where targets[member.id] != target {
            targets[member.id] = target
            records.append(.target(member.id, target))
        }
        assignmentEpoch = epoch
        records.append(.assignmentEpoch(epoch))
    }

    /// The members as the assignor sees them; those with the same subscription share a set of topics.
    private func subscribers(to known: [String: Uuid]) -> [PartitionAssignor.Subscriber] {
        var last: (member: Member, topics: Set<Uuid>)?
        return members.map { member in
            let topics: Set<Uuid>
            if let last, last.member.pattern == member.pattern,
                last.member.topicNames == member.topicNames,
                visibilities[last.member.id]?.hidden == visibilities[member.id]?.hidden
            {
                topics = last.topics
            } else {
                topics = Set(subscribedTopics(of: member).compactMap { known[$0] })
                last = (member, topics)
            }
            return PartitionAssignor.Subscriber(
                name: member.instanceID ?? member.id, memberID: member.id, topics: topics,
                target: targets[member.id] ?? PartitionSet())
        }
    }
}

extension TopicDirectory {
    /// FNV-1a over the topics that are there: stable over restarts.
    func hash(of names: Set<String>) -> UInt64 {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        func mix(_ value: UInt64) {
            for shift in stride(from: 0, to: 64, by: 8) {
                hash = (hash ^ (value >> UInt64(shift) & 0xFF)) &* 0x100_0000_01B3
            }
        }
        for name in names.sorted() {
            guard let topic = topic(name) else { continue }
            mix(topic.id.high)
            mix(topic.id.low)
            mix(UInt64(topic.partitionCount))
        }
        return hash
    }
}
