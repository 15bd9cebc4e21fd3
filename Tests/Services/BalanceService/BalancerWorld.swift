import Bytes
import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import SimulationCore
import Syscalls
import Telemetry
import Testing

@testable import BalanceService

/// A controller with the brokers 1 to 3, and a topic `t` whose three partitions are all on broker 1.
struct BalancerWorld {
    static let topic = Uuid(high: 5, low: 1)
    let controller: Controller
    let settings: BalanceConfiguration
    var reports = LoadReports()

    /// `more` has the replicas of further partitions, whose last is the leader.
    init(settings given: [String: String] = [:], more: [[Int32]] = []) throws {
        let values = ["strom.balance": "on"].merging(given) { $1 }
        settings = try #require(BalanceConfiguration(cluster: values, given: [:]))
        var image = MetadataImage(clusterID: "")
        var level = FeatureLevelRecord()
        level.name = "strom.cluster.version"
        level.featureLevel = 4
        image.apply(.featureLevel(level))
        for id: Int32 in 1...3 {
            var broker = RegisterBrokerRecord()
            broker.brokerId = id
            broker.rack = nil
            broker.fenced = false
            image.apply(.registerBroker(broker))
        }
        var topic = TopicRecord()
        topic.name = "t"
        topic.topicId = Self.topic
        image.apply(.topic(topic))
        for (index, replicas) in zip(Int32(0)..., [[1], [1], [1]] + more) {
            var partition = PartitionRecord()
            partition.topicId = Self.topic
            partition.partitionId = index
            partition.replicas = replicas
            partition.isr = replicas.filter { $0 <= 3 || replicas.count == 1 }
            partition.directories = replicas.map { _ in .zero }
            partition.leader = replicas[replicas.count - 1]
            partition.leaderEpoch = 0
            partition.partitionEpoch = 0
            image.apply(.partition(partition))
        }
        controller = Controller(
            quorum: CountingQuorum(), image: image, epoch: LeaderEpoch(rawValue: 1),
            configuration: BrokerConfiguration(), memory: MemoryLedger(ceiling: 1 << 30),
            random: SeededGenerator(seed: 1))
    }

    var image: MetadataImage { controller.latestImage }

    static func key(_ index: Int32) -> PartitionKey { PartitionKey(topic: topic, partition: index) }

    static func at(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    static func move(_ index: Int32, from: [Int32] = [1], to: [Int32]) -> PlannedMove {
        PlannedMove(key: key(index), topic: "t", from: from, to: to, bytes: 0)
    }

    func decide<Value: Sendable>(_ body: (inout Draft) -> Value) throws -> Value {
        try controller.decide(now: Timestamp(rawValue: 0), body).value
    }

    /// Has brokers report their room; broker 1 also reports 8 MiB for each partition.
    mutating func report(_ brokers: [Int32] = [1, 2, 3], room: Int64 = 1 << 30, atMs: Int64 = 0) {
        for id in brokers {
            var request = ReportLoadRequest()
            request.brokerId = id
            request.isLast = true
            request.capacityBytes = 1 << 40
            request.roomBytes = room
            for index in 0..<(id == 1 ? image.topics["t"]?.partitions.count ?? 0 : 0) {
                var replica = ReportLoadRequest.Replicas()
                replica.topicId = Self.topic
                replica.partition = Int32(index)
                replica.sizeBytes = 8 << 20
                request.replicas.append(replica)
            }
            _ = reports.note(request, in: image, windowMs: settings.windowMs, at: Self.at(atMs))
        }
    }

    func health(atMs: Int64 = 0) -> ClusterHealth {
        ClusterHealth(image, reports, controller.diskReports, settings, at: Self.at(atMs))
    }

    /// Lets a queue begin what it can, and returns the numbers of those partitions.
    func begin(_ queue: inout MoveQueue) throws -> [Int32] {
        let brokers = health().brokers
        return try decide { queue.begin(in: &$0, brokers, reports, settings) }.map(\.key.partition)
    }
}

/// A metadata log that accepts all records, and keeps none.
private final class CountingQuorum: MetadataQuorum {
    private let count = Lock<Int64>(0)

    var nextOffset: Offset { Offset(rawValue: count.withLock { $0 }) }

    func append(
        _ records: [MetadataRecord], at base: Offset, in epoch: LeaderEpoch, now: Timestamp
    ) throws(ClusterError) -> Offset? {
        count.withLock { $0 += Int64(records.count) }
        return Offset(rawValue: nextOffset.rawValue - 1)
    }

    func requestCommit() {}
}
