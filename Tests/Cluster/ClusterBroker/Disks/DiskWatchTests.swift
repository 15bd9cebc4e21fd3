import Bytes
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import Telemetry
@testable import ClusterFixtures

@Suite struct DiskWatchTests {
    private typealias World = LocalBroker_DirectoriesTests.World

    /// A broker with the partition t-0 in its first directory, and t-1 in its second.
    private func world() throws -> World {
        let world = try World()
        try world.broker.create("t", partitions: 2)
        for index in 0...1 as ClosedRange<Int32> {
            try world.broker.append(["a"], to: world.broker.replica("t", index))
        }
        world.tick(2)
        return world
    }

    private func faults(_ world: World) -> [DiskFault?] {
        world.broker.broker.disks.diskFaults.map(\.fault)
    }

    @Test func `a directory that hangs is reported alone, and returns by itself`() throws {
        let world = try world()
        let sound = try world.broker.replica("t", 0)
        let stuck = try world.broker.replica("t", 1)
        world.second.hang()
        for replica in [sound, stuck] { try world.broker.append(["b"], to: replica) }
        world.tick(12)
        #expect(faults(world) == [nil, .hanging])
        #expect(world.broker.broker.alerts.all(of: .disk).map(\.subject) == ["/second"])
        #expect(world.broker.broker.alerts.all(of: .disk).first?.stopsWrites == true)
        #expect(
            try [sound, stuck].map { try world.broker.values(in: $0) } == [["a", "b"], ["a"]])
        world.second.resume()
        world.tick(2)
        #expect(faults(world) == [nil, nil])
        #expect(world.broker.broker.alerts.all(of: .disk).isEmpty)
        #expect(try world.broker.values(in: stuck) == ["a", "b"])
    }

    @Test func `a metadata log that hangs is trouble for all directories`() throws {
        let world = try world()
        world.broker.disk.hang()
        world.tick(7)
        let report = world.broker.broker.core.storage.disks.report(
            at: .init(nanoseconds: 0), isCutOff: false)
        #expect(report.unwritable.count == 2)
        #expect(report.isMetadataDoubtful)
    }

    @Test func `ST4: a directory is full until there is room for more than a batch`() throws {
        let world = try world()
        world.second.limit(to: world.second.used)
        let large = String(repeating: "x", count: 900_000)
        let replica = try world.broker.replica("t", 1)
        for _ in 0..<20 { _ = try? world.broker.append([large], to: replica) }
        world.tick(2)
        #expect(faults(world) == [nil, .full])
        world.second.limit(to: world.second.used + 1 << 20)
        world.tick(2)
        #expect(faults(world) == [nil, .full])
        world.second.heal()
        world.tick(2)
        #expect(faults(world) == [nil, nil])
        #expect(!world.second.files.keys.contains { $0.contains("probe") })
    }

    @Test func `ST3: a log whose sync has failed is reported without its neighbours`() throws {
        let world = try world()
        let replica = try world.broker.replica("t", 0)
        world.broker.disk.refuse(Refusal(of: [.sync], with: .inputOutput, suffix: ".log", count: 1))
        try world.broker.append(["b"], to: replica)
        world.broker.settle()
        world.tick(2)
        let report = world.broker.broker.core.storage.disks.report(
            at: .init(nanoseconds: 0), isCutOff: false)
        #expect(report == DiskReport(failedReplicas: [PartitionKey(replica)]))
        #expect(faults(world) == [.failed, nil])
    }
}
