import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterRaft
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct MetadataLogTests {
    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func `a start makes a truncation durable that a kill has interrupted`(seed: UInt64) throws {
        let world = try BrokerWorld(seed: seed, smallTail: 64 << 10)
        #expect(world.broker.stop())
        let disk = world.disk
        let segment = "\(MetadataLog.directory)/00000000000000000000.log"
        let kept = try #require(disk.files[segment])
        disk.corrupt(segment) { $0 += [1, 2, 3] }
        let copy = try disk.open("\(segment).prefix", .create)
        try copy.write(kept, at: 0)
        try copy.sync()
        try disk.rename("\(segment).prefix", to: segment)
        let history = try KnownLogs(isClean: false, from: disk).history(of: MetadataLog.partition)
        _ = try MetadataLog(
            world.configuration, in: OpenFiles(on: disk, smallTail: 64 << 10), history,
            syncs: SyncQueue(disk: disk), snapshotEnd: nil, now: world.now)
        disk.crash(.powerLoss)
        disk.restart()
        #expect(disk.files[segment] == kept)
    }
}
