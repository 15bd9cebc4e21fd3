internal import Bytes
internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterReplication
internal import Configuration
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// A broker that loses power while its journal is in use, and is then started once for each region of each file of
/// its data directory, with damage there (ST6, ST7, ST9).
///
/// - `FileRegion`: the regions
/// - `DamageWorld+Checks`: what a start may make of the damage
package final class DamageWorld: CrashWorld {
    static let topic = "t"
    static let partitions: Range<Int32> = 0..<4

    let disk: SimulatedDisk
    var random: SeededGenerator
    var clock = MachineClock(countsSleep: true)
    private var limits = Journal.Limits()
    private let smallTail: Int
    /// The batches that each partition has acknowledged; each has one record.
    private(set) var acknowledged: [[[UInt8]]] = DamageWorld.partitions.map { _ in [] }
    /// Where the first partition begins, after its oldest records were deleted.
    private(set) var deletedTo = 0
    /// What has happened, oldest first.
    package internal(set) var trace: [String] = []

    /// A world of its own for each seed.
    package init(seed: UInt64) {
        random = SeededGenerator(seed: seed)
        disk = SimulatedDisk(seed: random.next())
        limits.fileBytes = random.pick([16 << 10, 64 << 10])
        limits.smallSyncs = 0
        limits.pieceBytes = 1024
        smallTail = random.pick([0, 0, 64 << 10])
    }

    /// Writes for so many rounds, loses power, and tries each damage on a copy of the disk.
    package func run(steps: Int) throws {
        try write(rounds: steps)
        disk.crash(.powerLoss)
        disk.restart()
        var breaches: [Breach] = []
        for region in FileRegion.all(in: disk.files, &random) {
            for harm in region.harms {
                let copy = try disk.copy(seed: random.next())
                let bytes = harm.apply(to: region, on: copy, &random)
                do {
                    try check(harm, of: bytes, in: region, on: copy)
                } catch let breach as Breach {
                    let place = "\(harm) at \(bytes) of \(region.path) (\(region.part))"
                    breaches.append(Breach(breach.statement, "\(place): \(breach.details)"))
                }
            }
        }
        guard let first = breaches.first else { return }
        throw Breach(first.statement, breaches.prefix(10).map(\.details).joined(separator: "\n"))
    }

    func start(on disk: SimulatedDisk, clean: Bool = false) throws -> LocalBroker {
        try TopicWorld.start(
            disk, BrokerConfiguration(), random.next(), clock.wall, smallTail: smallTail,
            journal: limits, clean: clean)
    }

    /// Lets time pass, and the broker do what is due.
    func pass(_ milliseconds: Int64, in broker: LocalBroker) {
        clock.pass(milliseconds)
        broker.scheduler.tick(now: clock.now, wallTime: clock.wall)
        while broker.syncs.runRound() {}
    }

    func replica(_ partition: Int32, of broker: LocalBroker) throws -> Replica {
        guard let id = broker.image.topics[Self.topic]?.id,
            let replica = broker.replica(of: id, partition)
        else { throw Breach("ST1", "partition \(partition) is gone") }
        return replica
    }

    private func write(rounds: Int) throws {
        let broker = try start(on: disk)
        let configs: [(name: String, value: String?)] = [
            ("segment.ms", "\(random.pick([12_000, 3_600_000]))"), ("index.interval.bytes", "600"),
        ]
        _ = try broker.controller.createTopics(
            [
                NewTopic(
                    name: Self.topic, partitionCount: Self.partitions.upperBound, configs: configs)
            ],
            now: clock.wall)
        for _ in 0..<2 { pass(5_000, in: broker) }
        for round in 0..<rounds {
            for partition in Self.partitions where round < 3 || random.happens(0.7) {
                try append(to: partition, of: broker)
            }
            while broker.syncs.runRound() {}
            if round == 2 {
                deletedTo = 2
                _ = try broker.checkpoints.deleteRecords(
                    of: replica(0, of: broker), before: Offset(rawValue: 2))
            }
            // Checkpoints move the recovery points past bytes that only the journal has.
            if round == 2 || random.happens(0.2) { pass(random.pick([200, 5_000]), in: broker) }
        }
        for _ in 0..<random.pick([0, 2]) { pass(200, in: broker) }
        note("the power goes after \(acknowledged.map(\.count)) records")
    }

    private func append(to partition: Int32, of broker: LocalBroker) throws {
        var builder = RecordBatchBuilder()
        builder.header.producerID = ProducerID(rawValue: 7)
        builder.header.producerEpoch = ProducerEpoch(rawValue: 0)
        builder.header.baseSequence = Int32(acknowledged[Int(partition)].count)
        let value = random.bytes(random.pick([10, 200, 1_500]))
        builder.append(timestamp: clock.truth, key: nil, value: value)
        var bytes = builder.finish()
        guard let header = RecordBatchHeader(bytes.bytes) else { return }
        let count = bytes.count
        let now = clock.wall
        let replica = try replica(partition, of: broker)
        var span = bytes.mutableBytes
        _ = try replica.appendUnsynced(
            &span, batchAt: 0..<count, header: header, requiredAcks: -1, now: now)
        try replica.writeAppends()
        acknowledged[Int(partition)].append(unsafe span.withUnsafeBytes { unsafe Array($0) })
    }
}
