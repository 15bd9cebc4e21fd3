import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

/// Truncations that are interrupted, at each of their calls to the disk.
@Suite struct Replica_TruncationTests {
    /// Why broker 1 has to remove records.
    enum Cause: CaseIterable {
        case otherRecords, deletedAtLeader
    }

    /// Broker 2 leads, and broker 1 has not heard of it.
    ///
    /// Each batch has a segment of its own.
    ///
    /// - Returns: also the values of the leader.
    private func parted(by cause: Cause) throws -> (CopiedPartition, [String]) {
        let world = CopiedPartition { $0.segmentBytes = 100 }
        world.elect(1)
        for value in ["a", "b", "c"] { try world.append(value, to: 1) }
        world.settle()
        if cause == .otherRecords { for value in ["x", "y"] { try world.append(value, to: 1) } }
        world.settle([1])
        world[1].replica.checkpoint()
        world.elect(2, isr: [2], live: [2])
        for value in ["d", "e", "f"] { try world.append(value, to: 2) }
        world.settle([2])
        guard cause == .deletedAtLeader else { return (world, ["a", "b", "c", "d", "e", "f"]) }
        _ = try world[2].replica.deleteRecords(before: Offset(rawValue: 5))
        return (world, ["f"])
    }

    /// Makes the disk of broker 1 refuse all changes after the first `passing` of its truncation.
    ///
    /// - Returns: whether the truncation has failed.
    private func refuse(_ world: CopiedPartition, with error: Errno, passing: Int) -> Bool {
        let disk = world[1].disk
        let calls = Set(DiskCall.allCases.filter(\.isChange))
        world[1].beforeTruncation = {
            disk.refuse(Refusal(of: calls, with: error, passing: passing))
        }
        world.tell(1)
        world.settle()
        world[1].beforeTruncation = nil
        disk.heal()
        return !world[1].failures.isEmpty
    }

    @Test(arguments: Cause.allCases, [Errno.noSpace, .tooManyOpenFiles])
    func `ST4: a follower whose truncation meets a shortage copies again afterwards`(
        cause: Cause, error: Errno
    ) throws {
        for passing in 0... {
            let (world, values) = try parted(by: cause)
            guard refuse(world, with: error, passing: passing) else {
                #expect(passing > 5)
                return
            }
            try #require(world[1].replica.isInterrupted, "after \(passing) calls")
            #expect(try world[1].replica.reopen(on: 1, now: CopiedPartition.Copy.now) == nil)
            world[1].fetchers.resume(PartitionKey(world[1].replica))
            world.settle()
            #expect(try world.values() == [values, values], "after \(passing) calls")
        }
    }

    @Test func `a follower that was elected while its log was half cut leads afterwards`() throws {
        let (world, _) = try parted(by: .otherRecords)
        try #require(refuse(world, with: .noSpace, passing: 1))
        world.elect(1)
        #expect(throws: ReplicaError.self) { try world.append("g", to: 1) }
        #expect(try world[1].replica.reopen(on: 1, now: CopiedPartition.Copy.now) == nil)
        try world.append("g", to: 1)
        world.settle()
        let values = try world.values()
        #expect(values[0].starts(with: ["a", "b", "c"]))
        #expect(values[0].last == "g")
        #expect(values[1] == values[0])
    }

    @Test func `a log whose disk fails in a truncation stays out of service`() throws {
        let (world, _) = try parted(by: .otherRecords)
        try #require(refuse(world, with: .inputOutput, passing: 1))
        #expect(!world[1].replica.isInterrupted)
        #expect(!world[1].replica.status.isOnline)
    }

    @Test(arguments: Cause.allCases, [CrashKind.kill, .powerLoss])
    func `ST9: a crash in a truncation is not taken for damage`(cause: Cause, kind: CrashKind)
        throws
    {
        for changes in 0... {
            let (world, values) = try parted(by: cause)
            let disk = world[1].disk
            world[1].beforeTruncation = { disk.crash(kind, after: changes) }
            world.tell(1)
            world.settle()
            guard !world[1].failures.isEmpty else {
                #expect(changes > 5)
                return
            }
            world[1].beforeTruncation = nil
            world[1].crash(kind)
            try #require(world[1].replica.failure == nil, "after \(changes) changes")
            world.tell(1)
            world.settle()
            #expect(try world.values() == [values, values], "after \(changes) changes")
        }
    }

    @Test(arguments: [false, true])
    func `RP2: a start that a truncation moves back stays there`(isInterrupted: Bool) throws {
        let world = CopiedPartition()
        world.elect(1)
        try world.append("a", to: 1)
        world.settle()
        world.elect(1, isr: [1], live: [1])
        for value in ["x", "y", "z"] { try world.append(value, to: 1) }
        world.settle([1])
        _ = try world[1].replica.deleteRecords(before: Offset(rawValue: 3))
        world.elect(2, isr: [2], live: [2])
        for value in ["b", "c", "d", "e"] { try world.append(value, to: 2) }
        var start: Offset?
        world[1].beforeTruncation = { [replica = world[1].replica, disk = world[1].disk] in
            start = replica.checkpointStart
            if isInterrupted { disk.refuse(Refusal(of: [.create], with: .noSpace, count: 1)) }
        }
        world.tell(1)
        world.settle()
        #expect(start?.rawValue ?? 3 <= 1)
        #expect(world[1].replica.isInterrupted == isInterrupted)
        world[1].beforeTruncation = nil
        #expect(try world[1].replica.reopen(on: 1, now: CopiedPartition.Copy.now) == nil)
        world[1].fetchers.resume(PartitionKey(world[1].replica))
        world.settle()
        #expect(try world.values()[0].suffix(4) == ["b", "c", "d", "e"])
    }

    @Test func `records in the place of compacted ones do not count as compacted`() throws {
        let (world, _) = try parted(by: .otherRecords)
        world[1].replica.state.withLock { $0.cleanedTo = Offset(rawValue: 4) }
        var stored: Offset? = .zero
        world[1].beforeTruncation = { [replica = world[1].replica] in stored = replica.cleanedTo }
        world.tell(1)
        world.settle()
        #expect(stored == nil)
        #expect(world[1].replica.cleanedTo == nil)
    }
}
