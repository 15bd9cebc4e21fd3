import ClusterMetadata
package import KafkaMessages
import KafkaProtocol

extension StreamsGroupHeartbeatRequest {
    /// Refuses a request that is wrong in itself, or asks for what Kafka 4.4 does not offer (N-13).
    package func check() throws(GroupError) {
        if let problem = topology?.problemWithNames { throw .invalidTopology(problem) }
        if let problem = unsupportedPart ?? problem { throw .explained(.invalidRequest, problem) }
        if let problem = topology?.problemWithShape { throw .invalidTopology(problem) }
    }

    private var unsupportedPart: String? {
        if topology?.subtopologies.contains(where: { !$0.sourceTopicRegex.isEmpty }) == true {
            return "Regular expressions for source topics are not supported yet."
        }
        return nil
    }

    private var problem: String? {
        func isBlank(_ text: String?) -> Bool { text?.utf8.allSatisfy { $0 <= 32 } == true }
        if isBlank(memberId) { return "MemberId can't be empty." }
        if isBlank(groupId) { return "GroupId can't be empty." }
        if isBlank(instanceId) { return "InstanceId can't be empty." }
        if isBlank(rackId) { return "RackId can't be empty." }
        if memberEpoch == -2, instanceId == nil { return "InstanceId can't be null." }
        if memberEpoch < -2 {
            return "MemberEpoch is \(memberEpoch), but must be greater than or equal to -2."
        }
        guard memberEpoch != 0 else { return problemWithJoin }
        if (activeTasks == nil) != (standbyTasks == nil)
            || (activeTasks == nil) != (warmupTasks == nil)
        {
            return "If one task-type is non-null, all must be non-null."
        }
        if topology != nil { return "Topology can only be provided when (re-)joining." }
        var count = 0
        for ids in (activeTasks ?? []) + (standbyTasks ?? []) + (warmupTasks ?? []) {
            count += ids.partitions.count
            if count > TopologyLimit.tasks || ids.subtopologyId.utf8.count > TopologyLimit.idLength
            {
                return "No topology can have these tasks."
            }
        }
        return nil
    }

    private var problemWithJoin: String? {
        if rebalanceTimeoutMs == -1 {
            return "RebalanceTimeoutMs must be provided in first request."
        }
        if activeTasks?.isEmpty != true { return "ActiveTasks must be empty when (re-)joining." }
        if standbyTasks?.isEmpty != true { return "StandbyTasks must be empty when (re-)joining." }
        if warmupTasks?.isEmpty != true { return "WarmupTasks must be empty when (re-)joining." }
        return topology == nil ? "Topology must be non-null when (re-)joining." : nil
    }
}

extension StreamsGroupHeartbeatRequest.Topology {
    fileprivate var problemWithNames: String? {
        guard subtopologies.count <= TopologyLimit.subtopologies,
            subtopologies.reduce(0, { $0 + $1.entryCount }) <= TopologyLimit.entries
        else {
            return "A topology may have \(TopologyLimit.subtopologies) subtopologies, "
                + "which name topics \(TopologyLimit.entries) times."
        }
        var seen: Set<String> = []
        let names = subtopologies.flatMap(\.topicNames).filter { seen.insert($0).inserted }
        let own = names.filter(TopicName.isInternal).joined(separator: ",")
        guard own.isEmpty else {
            return "Use of Kafka internal topics \(own) in a Kafka Streams topology is prohibited."
        }
        let invalid = names.filter { TopicName.validationError(about: $0) != nil }
        guard !invalid.isEmpty else { return nil }
        return "Topic names \(invalid.joined(separator: ",")) are not valid topic names."
    }

    fileprivate var problemWithShape: String? {
        if epoch < 0 { return "Topology epoch must be non-negative." }
        var ids: Set<String> = []
        for part in subtopologies {
            let id = part.subtopologyId
            if id.utf8.count > TopologyLimit.idLength {
                return "The ID of a subtopology may have \(TopologyLimit.idLength) bytes."
            }
            if !ids.insert(id).inserted { return "Subtopology \(id) is defined twice." }
            if let topic = part.stateChangelogTopics.first(where: { $0.partitions != 0 }) {
                return "Changelog topic \(topic.name) must have an undefined partition count, "
                    + "but it is set to \(topic.partitions)."
            }
            if let topic = part.repartitionSourceTopics.first(where: { $0.partitions < 0 }) {
                return "Repartition topic \(topic.name) has a negative partition count."
            }
        }
        return nil
    }
}
