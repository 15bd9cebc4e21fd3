package import Bytes
package import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
package import Syscalls

/// A topic that is to be made.
package struct NewTopic: Sendable {
    package let name: String
    /// -1 for `num.partitions`.
    package var partitionCount: Int32
    /// -1 for `default.replication.factor`.
    package var replicationFactor: Int16
    /// The brokers of each partition, where the asker chose them; then both counts are -1.
    package var assignments: [(partition: Int32, brokers: [Int32])]
    package var configs: [(name: String, value: String?)]
    /// One of the brokers' own, which is made whatever room there is.
    package var isOwn = false

    package init(
        name: String, partitionCount: Int32 = -1, replicationFactor: Int16 = -1,
        assignments: [(partition: Int32, brokers: [Int32])] = [],
        configs: [(name: String, value: String?)] = []
    ) {
        self.name = name
        self.partitionCount = partitionCount
        self.replicationFactor = replicationFactor
        self.assignments = assignments
        self.configs = configs
    }
}

/// A topic that was made, or would be.
package struct CreatedTopic: Sendable, Equatable {
    package let id: Uuid
    package let partitionCount: Int32
    package let replicationFactor: Int16
    /// What is set for it.
    package let overrides: [String: String]
}

extension Controller {
    /// The most partitions that the topics of one request may have together, as in Kafka.
    package static let maxNewPartitions: Int = 10_000

    /// Makes topics; one that is refused keeps no other from being made (A-1 … A-6).
    ///
    /// If they have more than ``maxNewPartitions`` partitions together, all are refused.
    ///
    /// - Returns: for each name, in the order of its first mention, what became of it.
    package func createTopics(
        _ topics: [NewTopic], validateOnly: Bool = false,
        within allowance: MutationAllowance = .unbounded, now: Timestamp
    ) throws(ClusterError) -> Decision<[(name: String, result: Result<CreatedTopic, ClusterError>)]>
    {
        let mentions: [(NewTopic, isRepeated: Bool)] = topics.firstMentions(by: \.name)
        // Compiling can take seconds, so a new pattern is compiled before the controller's lock is taken.
        _ = namePattern(of: latestPolicy)
        return try decide(within: allowance, now: now) { draft in
            // A topic with an invalid count takes time too, so it counts as one partition.
            let total: Int = topics.reduce(0) { $0 + max(draft.partitionCount(of: $1), 1) }
            guard total <= Self.maxNewPartitions else {
                return mentions.map { topic, _ in (topic.name, .failure(.tooManyPartitions)) }
            }
            var trial = draft
            let names: NamePattern = namePattern(of: draft.rules.policy)
            var results: [(name: String, result: Result<CreatedTopic, ClusterError>)] = []
            for (topic, isRepeated) in mentions {
                do throws(ClusterError) {
                    guard !isRepeated else { throw .invalidRequest("Duplicate topic name.") }
                    results.append((topic.name, .success(try trial.create(topic, among: names))))
                    trial.noteExpiry(of: .topic(topic.name), now: now)
                } catch {
                    results.append((topic.name, .failure(error)))
                }
            }
            draft.allowance = trial.allowance
            if !validateOnly { draft = trial }
            return results
        }
    }

    /// A topic that is to be deleted, by name or by identifier.
    package struct TopicReference: Sendable, Hashable {
        package var name: String?
        /// Zero where the name is given.
        package var id: Uuid

        package init(name: String?, id: Uuid = .zero) {
            self.name = name
            self.id = id
        }
    }

    /// What became of a topic that was to be deleted; its name and identifier as far as known.
    package struct DeletedTopic: Sendable {
        package let name: String?
        package let id: Uuid
        package let error: ClusterError?
        /// Nil unless the deletion waits for the topic's table; see `MetadataImage.closings`.
        package var closing: Int64?
    }

    /// Deletes topics; one that is refused keeps no other from being deleted (A-8).
    package func deleteTopics(
        _ topics: [TopicReference], within allowance: MutationAllowance = .unbounded,
        now: Timestamp
    ) throws(ClusterError) -> Decision<[DeletedTopic]> {
        try decide(within: allowance, now: now) { draft in draft.delete(topics) }
    }
}

// MARK: - Creating

extension Draft {
    fileprivate mutating func create(_ topic: NewTopic, among names: NamePattern)
        throws(ClusterError) -> CreatedTopic
    {
        try checkName(topic.name)
        let overrides = try rules.overrides(ofNew: topic.name, topic.configs)
        let definition: TopicDefinition = TopicDefinition(ImpliedValues.applied(to: overrides))
        try checkClosure(against: .creation(of: topic.name, isCopy: definition.isMirror))
        let backing: PartitionBacking = PartitionBacking(definition)
        let partitions: NewPartitions =
            topic.assignments.isEmpty
            ? try spread(topic, with: backing) : .assigned(try assigned(topic))
        try rules.policy.check(
            new: TopicPolicy.judgedName(of: topic.name, overrides), among: names,
            partitions: partitions.count,
            replicas: backing == .replicas ? partitions.factor : nil, rules.resolve(overrides))
        let isMerged: Bool = definition.isMerged
        let input: String = topic.name + MergeInput.suffix
        if isMerged { try checkName(ofInput: input) }
        let topicCount: Int = isMerged ? 2 : 1
        guard topicCount * (2 + partitions.count + overrides.count) - 1 <= room else {
            throw .tooManyPartitions
        }
        try checkRoom(for: topic, partitions: topicCount * partitions.count, overrides: overrides)
        try allowance.take(topicCount * partitions.count)
        let replicas: [[Int32]] = place(partitions)
        let areChosen: Bool = !topic.assignments.isEmpty
        let id: Uuid = addTopic(topic.name, overrides, on: replicas, areChosen: areChosen)
        if isMerged {
            // On the same brokers, the changes are merged without a way over the network.
            let hosts: [[Int32]] = image.topics[id]?.allPartitions.map(\.replicas) ?? replicas
            _ = addTopic(
                input, Self.overrides(ofInputOf: topic.name, overrides), on: hosts, areChosen: true)
        }
        return CreatedTopic(
            id: id, partitionCount: Int32(replicas.count),
            replicationFactor: Int16(backing.replicationFactor(for: replicas[0].count)),
            overrides: overrides)
    }

    private mutating func addTopic(
        _ topic: String, _ overrides: [String: String], on replicas: [[Int32]], areChosen: Bool
    ) -> Uuid {
        let id = newTopicID()
        forgetDeletion(ofInput: topic)
        add(.topic(TopicRecord(name: topic, id: id)))
        prepare(topic, for: overrides)
        for (name, value) in overrides.sorted(by: { $0.key < $1.key }) {
            add(.config(ConfigRecord(.topic(topic), name: name, value: value)))
        }
        addPartitions(on: replicas, areChosen: areChosen, to: id)
        return id
    }

    private func checkName(ofInput name: String) throws(ClusterError) {
        do throws(ClusterError) { try checkName(name) } catch {
            throw .invalidTopicName(
                "A merged table needs the name \(name) for its input. \(error.message)")
        }
    }

    private func checkName(_ name: String) throws(ClusterError) {
        guard name != TopicName.clusterMetadata else {
            throw .invalidRequest("Creation of internal topic \(name) is prohibited.")
        }
        if let validationError = TopicName.validationError(about: name) {
            throw .invalidTopicName("Topic name is invalid: \(validationError)")
        }
        guard image.topics[name] == nil else { throw .topicExists(name: name) }
        if let other = image.topics.colliding(with: name) {
            throw .invalidTopicName("Topic '\(name)' collides with existing topic: \(other)")
        }
    }

    fileprivate func partitionCount(of topic: NewTopic) -> Int {
        guard topic.assignments.isEmpty else { return topic.assignments.count }
        return topic.partitionCount == -1
            ? configuration.topics.defaultPartitionCount ?? 1 : Int(topic.partitionCount)
    }

    /// Checks the numbers of a topic whose brokers the controller chooses.
    private func spread(_ topic: NewTopic, with backing: PartitionBacking) throws(ClusterError)
        -> NewPartitions
    {
        guard topic.replicationFactor == -1 || topic.replicationFactor > 0 else {
            throw .invalidReplicationFactor(
                "Replication factor must be larger than 0, or -1 to use the default value.")
        }
        guard topic.partitionCount == -1 || topic.partitionCount > 0 else {
            throw .invalidPartitions(
                "Number of partitions was set to an invalid non-positive value.")
        }
        let factor =
            topic.replicationFactor == -1
            ? configuration.topics.defaultReplicationFactor ?? image.automaticReplicationFactor
            : Int(topic.replicationFactor)
        return try spread(partitionCount(of: topic), factor: backing.replicationFactor(for: factor))
    }

    private func assigned(_ topic: NewTopic) throws(ClusterError) -> [[Int32]] {
        guard topic.replicationFactor == -1 else {
            throw .invalidRequest(
                "A manual partition assignment was specified, but replication factor was not set "
                    + "to -1.")
        }
        guard topic.partitionCount == -1 else {
            throw .invalidRequest(
                "A manual partition assignment was specified, but numPartitions was not set to -1.")
        }
        var replicas: [[Int32]] = []
        for (number, assignment) in topic.assignments.sorted(by: { $0.partition < $1.partition })
            .enumerated()
        {
            guard assignment.partition >= number else {
                throw .invalidReplicaAssignment(
                    "Found multiple manual partition assignments for partition "
                        + "\(assignment.partition)")
            }
            guard assignment.partition == number else {
                throw .invalidReplicaAssignment(
                    "partitions should be a consecutive 0-based integer sequence")
            }
            try checkAssignment(assignment.brokers, factor: replicas.first?.count)
            replicas.append(assignment.brokers)
        }
        return replicas
    }
}

// MARK: - What growing a topic needs too

/// Partitions that have passed the checks of their brokers.
///
/// A few bytes of a request can ask for thousands, so they are placed only after all limits are checked.
enum NewPartitions {
    case assigned([[Int32]])
    case spread(count: Int, factor: Int, over: [BrokerImage])

    var count: Int {
        switch self {
        case .assigned(let replicas): replicas.count
        case .spread(let count, _, _): count
        }
    }

    /// The number of replicas of each.
    var factor: Int {
        switch self {
        case .assigned(let replicas): replicas.first?.count ?? 0
        case .spread(_, let factor, _): factor
        }
    }
}

extension Draft {
    /// Checks that there are enough brokers for new partitions.
    ///
    /// One that is down gets replicas if there are too few others, and copies them when it is back.
    func spread(_ partitions: Int, factor: Int) throws(ClusterError) -> NewPartitions {
        let brokers = image.brokers.values.filter { $0.isFenced || $0.isUsable }
            .filter { image.takesReplicas($0.id) }
        let hasCordons: Bool = image.brokers.values.contains(where: \.isCordoned)
        guard brokers.contains(where: \.isUsable) else {
            throw .invalidReplicationFactor(
                "Unable to replicate the partition \(factor) time(s): All brokers are currently "
                    + (hasCordons
                        ? "fenced, or have all their log directories cordoned." : "fenced."))
        }
        guard factor <= brokers.count else {
            throw .invalidReplicationFactor(
                "Unable to replicate the partition \(factor) time(s): The target replication "
                    + "factor of \(factor) cannot be reached because only "
                    + "\(brokers.count) broker(s) are registered"
                    + (image.nodes(listedBy: NodeMode.leavingSetting).isEmpty
                        ? "" : " and not leaving")
                    + (hasCordons ? " and not cordoned." : "."))
        }
        return .spread(count: partitions, factor: factor, over: brokers)
    }

    /// Returns the brokers of each partition.
    mutating func place(_ partitions: NewPartitions) -> [[Int32]] {
        switch partitions {
        case .assigned(let replicas): return replicas
        case .spread(let count, let factor, let brokers):
            var placement: StripedPlacement = StripedPlacement(
                over: brokers, avoided: unwritableBrokers.union(image.demotedNodes), using: &random)
            return (0..<count).map { _ in placement.next(factor: factor, using: &random) }
        }
    }

    func checkAssignment(_ brokers: [Int32], factor: Int?) throws(ClusterError) {
        let validationError = Placement.validationError(
            about: brokers, factor: factor, brokers: image.brokers.keys)
        if let validationError { throw .invalidReplicaAssignment(validationError) }
        try checkStaying(brokers)
        guard brokers.contains(where: isLive) else {
            throw .invalidReplicaAssignment(
                "All brokers specified in the manual partition assignment are fenced or in "
                    + "controlled shutdown.")
        }
    }

    /// Adds a partition that its first live replica leads.
    mutating func addPartition(_ index: Int32, of topic: Uuid, on brokers: [Int32]) {
        let live = brokers.filter(isLive)
        let partition = PartitionImage(
            replicas: brokers, isr: live, leader: live.first ?? -1,
            leaderEpoch: LeaderEpoch(rawValue: image.topics[topic]?.scaling?.firstEpoch ?? 0),
            partitionEpoch: 0,
            directories: brokers.map(image.directoryOfNewReplica(on:)))
        add(.partition(PartitionRecord(partition, index: index, topic: topic)))
    }
}

// MARK: - Deleting

extension Draft {
    fileprivate mutating func delete(
        _ topics: [Controller.TopicReference]
    ) -> [Controller.DeletedTopic] {
        guard configuration.topics.isDeletionEnabled else {
            return topics.map { topic in
                .init(name: topic.name, id: topic.id, error: .topicDeletionDisabled)
            }
        }
        let found = topics.map { topic in
            topic.name.map { image.topics[$0] } ?? image.topics[topic.id]
        }
        let mentions = Mentions(topics, found)
        let tables: [String?] = found.map { $0.flatMap { image.mergedTable(of: $0.name) } }
        let names: Set<String> = Set(found.compactMap { $0?.name })
        return Array(topics.indices).firstMentions { topics[$0] }.map { position, _ in
            let topic = topics[position]
            let error =
                validationError(about: topic, found: found[position], mentions)
                ?? found[position].flatMap { self.image.protection(ofTopic: $0.name) }
                ?? refusal(toDelete: found[position])
            guard error == nil, let image = found[position] else {
                return .init(name: topic.name, id: topic.id, error: error)
            }
            if let table = tables[position] {
                let refusal: ClusterError = .policyViolation(
                    "The topic is the input of the merged table \(table), and is deleted with it.")
                return .init(
                    name: image.name, id: image.id, error: names.contains(table) ? nil : refusal)
            }
            noteNamesake(image)
            return .init(name: image.name, id: image.id, error: nil, closing: removeOrClose(image))
        }
    }

    /// Why no more may be deleted now, if so.
    private mutating func refusal(toDelete topic: TopicImage?) -> ClusterError? {
        do throws(ClusterError) {
            try checkClosure(against: .deletion)
            try allowance.take(topic?.allPartitions.count ?? 0)
            return nil
        } catch {
            return error
        }
    }

    /// How often topics are mentioned in one request, as they are named and as they are.
    private struct Mentions {
        var byReference: [Controller.TopicReference: Int] = [:]
        var byID: [Uuid: Int] = [:]

        init(_ topics: [Controller.TopicReference], _ found: [TopicImage?]) {
            for (topic, image) in zip(topics, found) {
                byReference[topic, default: 0] += 1
                if let image { byID[image.id, default: 0] += 1 }
            }
        }
    }

    private func validationError(
        about topic: Controller.TopicReference, found: TopicImage?, _ mentions: Mentions
    ) -> ClusterError? {
        switch (topic.name, topic.id) {
        case (nil, .zero):
            return .invalidRequest("Neither topic name nor id were specified.")
        case (.some, let id) where !id.isZero:
            return .invalidRequest("You may not specify both topic name and topic id.")
        default: break
        }
        guard mentions.byReference[topic] == 1 else {
            return .invalidRequest("Duplicate topic \(topic.name == nil ? "id" : "name").")
        }
        guard let image = found else {
            return topic.name == nil ? .unknownTopicID(topic.id) : .unknownTopic(name: nil)
        }
        guard mentions.byID[image.id] == 1 else {
            return .invalidRequest(
                "The provided topic name maps to an ID that was already supplied.")
        }
        return nil
    }
}
