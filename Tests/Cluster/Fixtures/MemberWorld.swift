import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import SimulationCore
import Syscalls
import Telemetry

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata

/// A controller on a log in memory, and the brokers that talk to it; broker 1 is its own.
final class MemberWorld {
    let quorum = FakeQuorum()
    let controller: Controller
    private(set) var epochs: [Int32: Int64] = [:]
    var milliseconds: Int64 = 0
    var racks: [Int32: String] = [:]
    private var incarnations: UInt64 = 0

    init(
        brokers: ClosedRange<Int32> = 1...1,
        configuration: BrokerConfiguration = BrokerConfiguration(),
        _ prepare: (inout MetadataImage) -> Void = { _ in }
    ) throws {
        var image = MetadataImage(clusterID: "")
        for (name, level) in SupportedFeature.finalizedAtBirth {
            image.apply(.featureLevel(FeatureLevelRecord(name: name, level: level)))
        }
        prepare(&image)
        controller = Controller(
            quorum: quorum, image: image, epoch: LeaderEpoch(rawValue: 1),
            configuration: configuration, memory: MemoryLedger(ceiling: 1 << 30),
            random: SeededGenerator(seed: 1))
        for id in brokers { try join(id) }
    }

    var now: Timestamp { Timestamp(rawValue: milliseconds) }
    var instant: Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

    /// What all records together say.
    var image: MetadataImage {
        var image = MetadataImage(clusterID: "")
        for record in quorum.records.withLock({ $0 }) { image.apply(record) }
        return image
    }

    /// How many records there are.
    var recordCount: Int { quorum.records.withLock { $0.count } }

    /// A registration of a new incarnation.
    func registration(
        _ id: Int32, directories: [Uuid]? = nil,
        features: [SupportedFeature] = SupportedFeature.ofThisBuild
    ) -> Registration {
        incarnations += 1
        return Registration(
            id: id, incarnation: Uuid(high: 1, low: incarnations),
            endpoints: [
                Endpoint(name: "PLAINTEXT", host: "h\(id)", port: 9092, securityProtocol: 0)
            ], rack: racks[id], directories: directories ?? [Uuid(high: 2, low: UInt64(id))],
            features: features)
    }

    /// Registers a broker.
    @discardableResult
    func register(_ registration: Registration) throws -> Int64 {
        let epoch = try controller.register(
            registration, at: instant, now: now
        ).value
        epochs[registration.id] = epoch
        return epoch
    }

    /// Registers a broker whose last process has crashed, before the controller has fenced that.
    func succeed(with registration: Registration) throws {
        controller.sessions.withLock { $0.disconnect(registration.id) }
        epochs[registration.id] = try controller.register(
            registration, isSuccessor: true, at: instant, now: now
        ).value
    }

    /// Registers a broker that then takes part.
    func join(_ id: Int32) throws {
        try register(registration(id))
        _ = try beat(id)
    }

    /// A heartbeat of a broker that has replayed everything, or all up to `offset`.
    func beat(
        _ id: Int32, offset: Int64? = nil, epoch: Int64? = nil, wantsFence: Bool = false,
        wantsShutdown: Bool = false, offline: [Uuid] = [], disks: DiskReport = .sound,
        peers: PeerReport = PeerReport()
    ) throws -> Heartbeat.Answer {
        try controller.answer(
            Heartbeat(
                broker: id, epoch: epoch ?? epochs[id] ?? -1,
                metadataOffset: Offset(rawValue: offset ?? Int64(recordCount - 1)),
                wantsFence: wantsFence, wantsShutdown: wantsShutdown,
                offlineDirectories: offline, disks: disks, peers: peers),
            at: instant, now: now
        ).value
    }

    /// Looks for silent brokers.
    func fenceSilent(hasPaused: Bool = false) throws -> [Int32] {
        try controller.fenceSilentBrokers(
            hasPaused: hasPaused, at: instant, now: now)
    }

    /// Says in which directory a broker's replicas of the first partitions are.
    @discardableResult
    func assign(_ topics: [String], to directory: Uuid, on broker: Int32) throws -> [Int16] {
        var assignments = DirectoryAssignments()
        for topic in topics.compactMap({ image.topics[$0] }) {
            assignments.note(directory, of: PartitionKey(topic: topic.id, partition: 0))
        }
        let epoch = epochs[broker] ?? -1
        guard let request = assignments.request(by: broker, epoch: epoch) else { return [] }
        let response = try controller.assignReplicas(request, now: now).value
        return response.directories.flatMap(\.topics).flatMap(\.partitions).map(\.errorCode)
    }

    /// Makes a topic with the given replicas.
    func create(_ name: String, on assignments: [[Int32]]) throws {
        let topic = NewTopic(
            name: name,
            assignments: assignments.enumerated().map { (Int32($0.offset), $0.element) })
        _ = try controller.createTopics([topic], now: now).value[0].result.get()
    }

    /// The leader of each partition.
    func leaders(_ name: String) -> [Int32] {
        image.topics[name]?.allPartitions.map(\.leader) ?? []
    }
}
