import ClusterCoordination
import KafkaMessages

/// What a topology comes to with the topics that exist: its tasks, and the partitions of its internal topics.
///
/// The counts must be those of Kafka's `InternalTopicManager`, or its topics would not fit after a takeover.
struct TopologyPlan: Sendable {
    let topology: StreamsTopology
    /// Why no task can be assigned; nil if the topology is ready.
    private(set) var obstacle: StreamsStatus?
    /// The number of tasks of each subtopology, if it is ready.
    private(set) var taskCounts: [Int] = []
    /// The internal topics to create, with their partition counts.
    private(set) var missing: [StreamsTopicInfo] = []
    /// The partition counts of the topics that exist.
    private(set) var existing: [String: Int] = [:]
    /// The partition counts that the internal topics must have.
    private var decided: [String: Int] = [:]

    /// - Throws: if no change of the topics could make the topology ready, or if it is too large.
    init(_ topology: StreamsTopology, _ topics: TopicDirectory) throws(GroupError) {
        self.topology = topology
        for name in topology.requiredTopics {
            existing[name] = topics.topic(name).map { Int($0.partitionCount) }
        }
        let parts = Self.inKafkasOrder(topology.subtopologies)
        let copartitioned = try Self.copartitionGroups(of: parts)
        let absent = Set(parts.flatMap(\.sourceTopics).filter { existing[$0] == nil })
        guard absent.isEmpty else {
            obstacle = StreamsStatus(
                .missingSourceTopics, "Source topics \(Self.summary(absent)) are missing.")
            return
        }
        for topic in parts.flatMap(\.repartitionSourceTopics) where topic.partitions != 0 {
            decided[topic.name] = Int(topic.partitions)
        }
        let fixed = Set(decided.keys)
        try decideRepartitionTopics(parts)
        if let mismatch = copartition(copartitioned, fixed: fixed) {
            obstacle = StreamsStatus(.incorrectlyPartitionedTopics, mismatch)
            return
        }
        try countTasks()
        obstacle = findMissingTopics()
    }

    /// An internal topic with the partition count that it must have.
    func sized(_ topic: StreamsTopicInfo) -> StreamsTopicInfo {
        var topic = topic
        if topic.partitions == 0 { topic.partitions = Int32(decided[topic.name] ?? 0) }
        return topic
    }

    private func count(_ name: String) -> Int { existing[name] ?? decided[name] ?? 0 }

    /// The order of a Java hash map for ids of up to three letters, as Kafka Streams chooses them.
    private static func inKafkasOrder(_ parts: [StreamsSubtopology]) -> [StreamsSubtopology] {
        var buckets: Int32 = 16
        while parts.count > Int(buckets) / 4 * 3 { buckets *= 2 }
        let bucket = parts.map { JavaHash.partition(of: $0.subtopologyId, count: buckets) }
        return parts.indices.sorted { bucket[$0] < bucket[$1] }.map { parts[$0] }
    }

    private static func copartitionGroups(
        of parts: [StreamsSubtopology]
    ) throws(GroupError) -> [[String]] {
        var groups: [[String]] = []
        for part in parts {
            func pick(_ indexes: [Int16], _ names: [String]) throws(GroupError) -> [String] {
                guard indexes.allSatisfy({ names.indices.contains(Int($0)) }) else {
                    throw .invalidTopology(
                        "A copartition group of subtopology \(part.subtopologyId) has an index of no topic."
                    )
                }
                return indexes.map { names[Int($0)] }
            }
            let repartitioned = part.repartitionSourceTopics.map(\.name)
            for group in part.copartitionGroups {
                let sources = try pick(group.sourceTopics, part.sourceTopics)
                let others = try pick(group.repartitionSourceTopics, repartitioned)
                groups.append(Set(sources + others).sorted())
            }
        }
        return groups.filter { !$0.isEmpty }
    }

    /// A repartition topic gets as many partitions as the widest known input of the first subtopology that writes it.
    private mutating func decideRepartitionTopics(
        _ parts: [StreamsSubtopology]
    ) throws(GroupError) {
        var widths = parts.map { $0.sourceTopics.map(count).max() ?? 0 }
        var readers: [String: [Int]] = [:]
        for (index, part) in parts.enumerated() {
            for topic in part.repartitionSourceTopics {
                readers[topic.name, default: []].append(index)
                widths[index] = max(widths[index], decided[topic.name] ?? 0)
            }
        }
        var open = Array(parts.indices)
        while open.contains(where: { widths[$0] > 0 }) {
            open = open.filter { index in
                guard widths[index] > 0 else { return true }
                for name in parts[index].repartitionSinkTopics where decided[name] == nil {
                    decided[name] = widths[index]
                    for reader in readers[name] ?? [] {
                        widths[reader] = max(widths[reader], widths[index])
                    }
                }
                return false
            }
        }
        let failure = "Failed to compute number of partitions for all repartition topics"
        if parts.flatMap(\.repartitionSinkTopics).contains(where: { decided[$0] == nil }) {
            throw .invalidTopology(
                failure + ". There may be loops in the topology that cannot be resolved.")
        }
        if readers.keys.contains(where: { decided[$0] == nil }) {
            throw .invalidTopology(
                failure + ", because a repartition source topic is never used as a sink topic.")
        }
    }

    /// Gives the repartition topics of each group the partition count of its other topics.
    ///
    /// - Returns: a sentence if the counts cannot be equal.
    private mutating func copartition(_ groups: [[String]], fixed: Set<String>) -> String? {
        let repartitioned = Set(
            topology.subtopologies.flatMap(\.repartitionSourceTopics).map(\.name))
        // A group without source topics follows the fixed topics of the whole topology.
        let fixedCounts = Set(fixed.map(count))
        for group in groups {
            let sources = group.filter { !repartitioned.contains($0) }
            let given = sources.isEmpty ? fixedCounts : Set(sources.map(count))
            guard given.count <= 1 else {
                let list = (sources.isEmpty ? group : sources).map { "\($0)=\(count($0))" }
                return "Following topics do not have the same number of partitions: "
                    + "[{\(list.joined(separator: ", "))}]"
            }
            let wanted = given.first ?? group.map(count).max() ?? 0
            for name in group where repartitioned.contains(name) {
                guard !fixed.contains(name) || count(name) == wanted else {
                    return "Number of partitions [\(count(name))] of repartition topic [\(name)] "
                        + "doesn't match number of partitions [\(wanted)] of the source topic."
                }
                decided[name] = wanted
            }
        }
        return nil
    }

    /// A subtopology has a task for each partition of its widest input, and its changelogs a partition for each task.
    private mutating func countTasks() throws(GroupError) {
        var inputPartitions = 0
        for part in topology.subtopologies {
            let widths = part.inputs.map(count)
            guard let tasks = widths.max() else {
                throw .invalidTopology(
                    "No source topics found for subtopology \(part.subtopologyId)")
            }
            taskCounts.append(tasks)
            inputPartitions += tasks * widths.count
            for topic in part.stateChangelogTopics { decided[topic.name] = tasks }
        }
        guard taskCounts.reduce(0, +) <= TopologyLimit.tasks,
            inputPartitions <= TopologyLimit.inputPartitions
        else {
            throw .invalidTopology(
                "A topology may have \(TopologyLimit.tasks) tasks, "
                    + "with \(TopologyLimit.inputPartitions) inputs together.")
        }
    }

    private mutating func findMissingTopics() -> StreamsStatus? {
        var names: Set<String> = []
        for topic in topology.subtopologies.flatMap(\.internalTopics).map(sized) {
            guard let found = existing[topic.name] else {
                if names.insert(topic.name).inserted { missing.append(topic) }
                continue
            }
            guard found == Int(topic.partitions) else {
                missing = []
                return StreamsStatus(
                    .incorrectlyPartitionedTopics,
                    "Existing topic \(topic.name) has different number of partitions: "
                        + "expected \(topic.partitions), found \(found)")
            }
        }
        guard !names.isEmpty else { return nil }
        return StreamsStatus(
            .missingInternalTopics, "Internal topics are missing: \(Self.summary(names))")
    }

    private static func summary(_ names: Set<String>) -> String {
        names.sorted().prefix(3).joined(separator: ", ")
            + (names.count > 3 ? " and \(names.count - 3) additional topics" : "")
    }
}
