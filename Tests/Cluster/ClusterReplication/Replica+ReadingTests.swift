import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct ReplicaReadingTests {
    /// Five records, each in a segment of its own, whose indexes nobody has opened; two are more than
    /// may stay.
    private func opened() throws -> BrokerWorld {
        let world = try BrokerWorld()
        let configs = [
            ("segment.bytes", "1048576"), ("retention.bytes", "1300000"),
            ("file.delete.delay.ms", "0"),
        ]
        try world.create("t", configs: configs.map { (name: $0.0, value: $0.1) })
        for number in 0..<5 {
            let value = String(repeating: "\(number)", count: 600_000)
            try world.append([value], to: world.replica("t"))
            world.settle()
        }
        try world.restart()
        return world
    }

    @Test func `a follower that keeps up gets its batches without a read of the file`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        let replica = try world.replica("t")
        var request = ReadRequest()
        request.replicaID = 2
        try world.append(["one"], to: replica)
        let first = try #require(replica.read(at: .zero, request).slice)
        try world.append(["two"], to: replica)
        world.disk.refuse(Refusal(of: [.read], with: .inputOutput, suffix: ".log"))
        let result = replica.read(at: Offset(rawValue: 1), request)
        #expect(result.slice?.offset == first.count)
        #expect(result.slice?.count == first.count)
        #expect(!result.hasMore)
        #expect(result.error == nil)
    }

    private static func retain(_ replica: Replica, on disk: SimulatedDisk, _ now: Timestamp) {
        _ = replica.applyRetention(now: now)
        replica.removeExpiredFiles(now: now, from: disk)
    }

    @Test func `a fetch whose segment retention has just removed learns where the log begins`()
        throws
    {
        let world = try opened()
        let replica = try world.replica("t")
        let disk = world.disk
        let now = world.now
        disk.interrupt(
            with: Interruption(suffix: ".index") { Self.retain(replica, on: disk, now) })
        let result = replica.read(at: .zero, ReadRequest())
        let start = replica.status.startOffset
        #expect(start > .zero)
        #expect(result.logStartOffset == start)
        #expect(
            result.error
                == .log(.outOfRange(.zero, available: start..<replica.status.endOffset)))
        #expect(replica.status.isOnline)
        #expect(replica.read(at: start, ReadRequest()).slice != nil)
    }

    @Test func `an offset is looked up again when its segment is gone`() throws {
        let world = try opened()
        let replica = try world.replica("t")
        let disk = world.disk
        let now = world.now
        disk.interrupt(
            with: Interruption(suffix: ".index") { Self.retain(replica, on: disk, now) })
        let found = try replica.offset(for: .timestamp(Timestamp(rawValue: 0)))
        #expect(found?.offset == replica.status.startOffset)
        #expect(found?.offset != .zero)
    }

    @Test func `while retention opens a file, others have the log`() throws {
        let world = try opened()
        let replica = try world.replica("t")
        let isServed = Lock(false)
        let interruption = Interruption(suffix: ".index") {
            let client = try? Thread.start(name: "client") {
                _ = replica.status
                isServed.withLock { $0 = true }
            }
            client?.detach()
            for _ in 0..<2000 where !isServed.withLock({ $0 }) { Thread.sleep(milliseconds: 1) }
        }
        world.disk.interrupt(with: interruption)
        _ = replica.applyRetention(now: world.now)
        #expect(isServed.withLock { $0 })
        #expect(replica.status.startOffset > .zero)
    }

    @Test func `a damaged batch hinders only those who read it`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        let replica = try world.replica("t")
        for value in ["a", "b", "c"] { try world.append([value], to: replica) }
        world.settle()
        let size = try #require(world.disk.files["t-0/00000000000000000000.log"]?.count) / 3
        // The length of the second batch.
        world.disk.corrupt("t-0/00000000000000000000.log") { $0[size + 9] ^= 1 }
        let damage = ReplicaError.log(.corruptBatch(at: Offset(rawValue: 1)))
        #expect(replica.read(at: Offset(rawValue: 1), ReadRequest()).error == damage)
        // Behind so many bytes the index leads to the next batch.
        for value in [String(repeating: "d", count: 5000), "e"] {
            try world.append([value], to: replica)
        }
        world.settle()
        #expect(try world.values(in: replica, from: 4) == ["e"])
        #expect(replica.takeFault() == .unreadable(.corruptBatch(at: Offset(rawValue: 1))))
        #expect(replica.takeFault() == nil)
    }
}
