package import ClusterMetadata
package import Syscalls

extension Controller {
    /// A topic that is to have more partitions.
    package struct Growth: Sendable {
        package let name: String
        /// How many it is to have in all.
        package let count: Int32
        /// The brokers of each added one, where the asker chose them.
        package let assignments: [[Int32]]?

        /// Whether the topic's leaders have just said that they have no record.
        package var isEmpty: Bool = false

        package init(name: String, count: Int32, assignments: [[Int32]]? = nil) {
            self.name = name
            self.count = count
            self.assignments = assignments
        }
    }

    /// Adds partitions to topics; an error for one topic does not affect the others.
    ///
    /// - Returns: for each name, in the order of its first mention, why not, or nil.
    package func createPartitions(
        _ topics: [Growth], validateOnly: Bool = false,
        within allowance: MutationAllowance = .unbounded, now: Timestamp
    ) throws(ClusterError) -> Decision<[(name: String, error: ClusterError?)]> {
        try decide(within: allowance, now: now) { draft in
            var trial = draft
            var results: [(name: String, error: ClusterError?)] = []
            for (topic, isRepeated) in topics.firstMentions(by: \.name) {
                do throws(ClusterError) {
                    guard !isRepeated else {
                        throw .invalidRequest("Duplicate topic name.")
                    }
                    guard topic.name != TopicName.shareGroupState else {
                        throw .invalidRequest(
                            "With more partitions, share groups would not find their state.")
                    }
                    try trial.grow(topic)
                    results.append((topic.name, nil))
                } catch {
                    results.append((topic.name, error))
                }
            }
            draft.allowance = trial.allowance
            if !validateOnly { draft = trial }
            return results
        }
    }
}

extension Draft {
    fileprivate mutating func grow(_ growth: Controller.Growth) throws(ClusterError) {
        guard let topic = image.topics[growth.name] else {
            throw .unknownTopic(name: nil)
        }
        _ = try addedPartitions(growth, to: topic)
        try rules.checkGrowth(of: topic, isEmpty: growth.isEmpty)
        try rules.policy.checkGrowth(of: topic.name, to: Int(growth.count))
        let replicas: [[Int32]] = try replicas(for: growth, of: topic)
        addPartitions(on: replicas, areChosen: growth.assignments != nil, to: topic.id)
    }

    /// Places the partitions that a topic gains, if there is room for them.
    mutating func replicas(for growth: Controller.Growth, of topic: TopicImage) throws(ClusterError)
        -> [[Int32]]
    {
        let added = try addedPartitions(growth, to: topic)
        guard added <= room else { throw .tooManyPartitions }
        let factor = topic.partitions[0].replicas.count
        let partitions: NewPartitions = try partitions(added, of: growth, factor: factor)
        try checkRoom(for: added * TopicTable.partitionByteCount, isNew: true)
        try allowance.take(added)
        return place(partitions)
    }

    private func addedPartitions(
        _ growth: Controller.Growth, to topic: TopicImage
    ) throws(ClusterError) -> Int {
        let present = topic.partitions.count
        guard growth.count != present else {
            throw .invalidPartitions("Topic already has \(present) partition(s).")
        }
        guard growth.count > present else {
            throw .invalidPartitions(
                "The topic \(topic.name) currently has \(present) partition(s); "
                    + "\(growth.count) would not be an increase.")
        }
        return Int(growth.count) - present
    }

    private func partitions(
        _ added: Int, of growth: Controller.Growth, factor: Int
    ) throws(ClusterError) -> NewPartitions {
        guard let assignments = growth.assignments else {
            return try spread(added, factor: factor)
        }
        guard assignments.count == added else {
            throw .invalidReplicaAssignment(
                "Attempted to add \(added) additional partition(s), but only "
                    + "\(assignments.count) assignment(s) were specified.")
        }
        for brokers in assignments { try checkAssignment(brokers, factor: factor) }
        return .assigned(assignments)
    }
}
