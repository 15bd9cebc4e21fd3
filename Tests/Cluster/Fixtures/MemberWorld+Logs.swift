import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterController
@testable import ClusterMetadata

/// What brokers say in elections; all of it is about the first partition of a topic.
extension MemberWorld {
    func partition(_ topic: String = "t") throws -> PartitionImage {
        try #require(image.topics[topic]?.partitions.first)
    }

    /// Finalizes a level of `strom.cluster.version`, so that ``image`` has it too.
    func setLevel(_ level: Int16) throws {
        _ = try controller.decide(now: now) {
            $0.add(.featureLevel(.init(name: SupportedFeature.clusterVersion, level: level)))
        }
    }

    /// Registers a new incarnation, whose directory has stored an epoch, and lets it take part.
    func restart(_ id: Int32, stored: Int64? = nil, serves: Bool = true) throws {
        var next = registration(id)
        next.storedEpochs = [
            StoredEpoch(ids: next.directories, brokerEpoch: stored ?? epochs[id] ?? 0)
        ]
        try succeed(with: next)
        if serves { _ = try beat(id) }
    }

    /// Reports a log, by default in the partition's present epoch.
    func report(
        _ topic: String = "t", by broker: Int32, _ condition: LogReport.Condition = .synced,
        lastEpoch: Int32 = 0, end: Int64 = 10, in epoch: LeaderEpoch? = nil
    ) throws {
        let report = LogReport(
            partition: PartitionKey(topic: try #require(image.topics[topic]).id, partition: 0),
            leaderEpoch: try epoch ?? partition(topic).leaderEpoch, condition: condition,
            lastEpoch: LeaderEpoch(rawValue: lastEpoch), endOffset: Offset(rawValue: end))
        var request = AssignReplicasToDirsRequest()
        request.brokerId = broker
        request.brokerEpoch = epochs[broker] ?? -1
        request.logs = [.init(report)]
        _ = try controller.assignReplicas(request, now: now)
    }

    /// Makes the leader propose the in-sync set that it has.
    func confirm(_ topic: String = "t") throws {
        let partition = try partition(topic)
        var wanted = AlterPartitionRequest.Topics.Partitions()
        wanted.leaderEpoch = partition.leaderEpoch.rawValue
        wanted.partitionEpoch = partition.partitionEpoch
        wanted.newIsr = partition.isr
        var entry = AlterPartitionRequest.Topics()
        entry.topicId = try #require(image.topics[topic]).id
        entry.partitions = [wanted]
        var request = AlterPartitionRequest()
        request.brokerId = partition.leader
        request.brokerEpoch = epochs[partition.leader] ?? -1
        request.topics = [entry]
        _ = try controller.alterPartitions(request, now: now)
    }

    /// Lets elections wait so long for answers.
    func awaitAnswers(milliseconds wait: Int64 = ReportedLogs.maxWaitMs) throws {
        try controller.electOverdueLeaders(at: instant, now: now)
        milliseconds += wait
        try controller.electOverdueLeaders(at: instant, now: now)
    }

    /// For whom a partition waits.
    func wait(_ topic: String = "t") throws -> ElectionWait {
        let key = PartitionKey(topic: try #require(image.topics[topic]).id, partition: 0)
        return try controller.reportedLogs.withLock { $0 }
            .election(of: key, partition(topic), in: image).wait
    }
}
