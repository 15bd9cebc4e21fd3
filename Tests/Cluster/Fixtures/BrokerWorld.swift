import BrokerSimulation
import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import SimulationCore
import StorageSimulation
import Syscalls
import Testing

/// A broker on a simulated disk, with the clock in the test's hands and no thread at all.
final class BrokerWorld {
    let disk: SimulatedDisk
    var configuration = BrokerConfiguration()
    var wall: Int64 = 1_700_000_000_000
    private var seed: UInt64
    private(set) var broker: LocalBroker
    private let smallTail: Int
    /// Whether the broker can ask others, on a thread of its own.
    private let hasNetwork: Bool
    private let services: [ServiceFactory]
    private let equip: (inout BrokerEnvironment) -> Void
    /// The data directories beside the one with the metadata log.
    var others: [LogDirectoryInfo]
    /// The paths of those that cannot be used.
    var unusable: [String] = []

    /// With `smallTail` logs that are shorter leave their indexes and the like to the next start.
    init(
        seed: UInt64 = 1, disk: SimulatedDisk? = nil, smallTail: Int = 0,
        others: [LogDirectoryInfo] = [],
        services: [ServiceFactory] = [], hasNetwork: Bool = false,
        _ configure: (inout BrokerConfiguration) -> Void = { _ in },
        equip: @escaping (inout BrokerEnvironment) -> Void = { _ in }
    ) throws {
        self.seed = seed
        self.smallTail = smallTail
        self.services = services
        self.equip = equip
        self.hasNetwork = hasNetwork
        let disk = disk ?? SimulatedDisk(seed: seed)
        self.disk = disk
        configure(&configuration)
        self.others = others
        broker = try Self.start(
            disk, others, [], configuration, seed, wall, smallTail, services, hasNetwork,
            equip, clean: false)
    }

    var now: Timestamp { Timestamp(rawValue: wall) }

    /// Syncs until nothing is dirty, and so commits what was decided.
    func settle() {
        while broker.syncs.runRound() {}
    }

    /// Stops in order, and starts again.
    func restart() throws {
        let isClean = broker.stop()
        #expect(isClean)
        try begin(clean: isClean)
    }

    /// Ends without a word, and starts again.
    func crash(_ kind: CrashKind) throws {
        disk.crash(kind)
        disk.restart()
        try begin(clean: false)
    }

    /// Starts on what lies on the disk.
    func begin(clean: Bool) throws {
        seed += 1
        wall += 1000
        broker = try Self.start(
            disk, others, unusable, configuration, seed, wall, smallTail, services, hasNetwork,
            equip, clean: clean)
    }

    private static func start(
        _ disk: SimulatedDisk, _ others: [LogDirectoryInfo], _ unusable: [String],
        _ configuration: BrokerConfiguration, _ seed: UInt64, _ wall: Int64, _ smallTail: Int,
        _ services: [ServiceFactory], _ hasNetwork: Bool,
        _ equip: (inout BrokerEnvironment) -> Void, clean: Bool
    ) throws -> LocalBroker {
        var environment = BrokerEnvironment.alone(
            on: disk, wasStoppedClean: clean, smallTail: smallTail)
        if hasNetwork { environment.connect(with: PeerSecurity()) }
        environment.otherDirectories = others
        environment.unusableDirectories = unusable
        environment.services = services
        equip(&environment)
        return try LocalBroker.start(
            environment, configuration: configuration, random: SeededGenerator(seed: seed),
            now: Timestamp(rawValue: wall), threads: false)
    }

    /// There is no such topic, or no replica of it here.
    struct Missing: Error {
        let topic: String
    }

    /// The builder made a batch without a header.
    private struct Unbuildable: Error {}

    // MARK: What tests do again and again

    /// Makes a topic, and waits until it can be used.
    @discardableResult
    func create(
        _ name: String, partitions: Int32 = 1, configs: [(name: String, value: String?)] = []
    ) throws -> TopicImage {
        let decision = try broker.controller.createTopics(
            [NewTopic(name: name, partitionCount: partitions, configs: configs)], now: now)
        _ = try decision.value[0].result.get()
        settle()
        return try #require(broker.image.topics[name])
    }

    /// Makes a topic's table, as if it had the records of partition 0 before an offset.
    func commitTable(of name: String, upTo offset: Int64) throws {
        let topic = try #require(broker.image.topics[name])
        let pointer = LakeTable.Pointer(
            location: "s3://b/t", version: 1, metadataKey: "v1",
            positions: [
                .init(
                    nextOffset: Offset(rawValue: offset), lastEpoch: topic.partitions[0].leaderEpoch
                )
            ])
        let change = LakeChange.commit(
            table: topic.id, topic: topic.id, pointer, in: topic.partitions[0].leaderEpoch)
        broker.core.alterLake(change) { #expect($0 == .accepted) }
        settle()
    }

    /// Counts a loss of a partition, which begins a new epoch.
    func countLoss(of name: String, partition: Int32 = 0) throws {
        let topic = try #require(broker.image.topics[name])
        let before = try #require(topic.anyPartition(partition))
        var lost = before
        lost.lossCount += 1
        lost.uncleanEpoch = LeaderEpoch(rawValue: lost.leaderEpoch.rawValue + 1)
        let change = try #require(
            PartitionChangeRecord(from: before, to: lost, of: partition, topic: topic.id))
        _ = try broker.controller.decide(now: now) { $0.add(.partitionChange(change)) }
        settle()
    }

    /// The replica of a partition.
    func replica(_ topic: String, _ partition: Int32 = 0) throws -> Replica {
        guard let image = broker.image.topics[topic],
            let replica = broker.replica(of: image.id, partition)
        else { throw Missing(topic: topic) }
        return replica
    }

    /// Appends records with these values, as one batch; with a `sequence`, it is of the idempotent producer 7.
    @discardableResult
    func append(
        _ values: [String], to replica: Replica, acks: Int16 = -1, sequence: Int32? = nil
    ) throws -> AppendedBatch {
        try Self.append(values, to: replica, at: now, acks: acks, sequence: sequence)
    }

    /// The same for any broker.
    @discardableResult
    static func append(
        _ values: [String], to replica: Replica, at now: Timestamp, acks: Int16 = -1,
        sequence: Int32? = nil
    ) throws -> AppendedBatch {
        var builder = RecordBatchBuilder()
        if let sequence {
            builder.header.producerID = ProducerID(rawValue: 7)
            builder.header.producerEpoch = ProducerEpoch(rawValue: 0)
            builder.header.baseSequence = sequence
        }
        for value in values {
            builder.append(timestamp: now.rawValue, key: nil, value: Array(value.utf8))
        }
        var bytes = builder.finish()
        guard let header = RecordBatchHeader(bytes.bytes) else { throw Unbuildable() }
        let count = bytes.count
        var span = bytes.mutableBytes
        return try replica.append(
            &span, batchAt: 0..<count, header: header, requiredAcks: acks, now: now)
    }

    /// The values that a consumer sees.
    func values(in replica: Replica, from start: Int64 = 0) throws -> [String] {
        try Self.values(in: replica, from: Offset(rawValue: start), ReadRequest())
    }

    /// The values of all records that the replica has, committed or not, whoever leads.
    static func allValues(in replica: Replica) throws -> [String] {
        var request = ReadRequest()
        request.replicaID = -2
        request.allowsFollower = true
        return try values(in: replica, from: replica.status.startOffset, request)
    }

    private static func values(
        in replica: Replica, from start: Offset, _ request: ReadRequest
    ) throws -> [String] {
        var values: [String] = []
        var next = start
        while true {
            let result = replica.read(at: next, request)
            if let error = result.error { throw error }
            guard let slice = result.slice else { return values }
            let bytes = try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
            next = try Self.collect(bytes, into: &values)
        }
    }

    private static func collect(_ bytes: [UInt8], into values: inout [String]) throws -> Offset {
        var position = 0
        var next = Offset.zero
        while position < bytes.count {
            let batch = try RecordBatch(
                atFrontOf: unsafe bytes.span.bytes.extracting(position..<bytes.count))
            try batch.validate()
            try batch.forEachRecord { record in
                if let value = record.value {
                    values.append(
                        unsafe value.withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) })
                }
                return true
            }
            position += batch.header.byteCount
            next = batch.header.nextOffset
        }
        return next
    }
}

extension MetadataImage {
    /// All that the image says, as lines that can be compared.
    var facts: [String] {
        var lines = features.sorted { $0.key < $1.key }.map { "feature \($0.key) \($0.value)" }
        lines.append("next producer id \(nextProducerID)")
        for broker in brokers.values.sorted(by: { $0.id < $1.id }) { lines.append("\(broker)") }
        for name in topics.sortedNames {
            guard let topic = topics[name] else { continue }
            lines.append("topic \(name) \(topic.id)")
            lines += topic.partitions.map { "\($0)" }
            lines += overrides(of: .topic(name)).sorted { $0.key < $1.key }
                .map { "\(name): \($0.key)=\($0.value)" }
        }
        lines += overrides(of: .allBrokers).sorted { $0.key < $1.key }
            .map { "cluster: \($0.key)=\($0.value)" }
        return lines
    }
}
