import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

@Suite struct PartitionLogSyncTests {
    @Test func `a sync covers what was appended before it was taken, and no more`() throws {
        let test = try TestLog()
        try test.append(2)
        let work = try #require(test.log.takeSyncWork())
        try test.append(2)
        #expect(work.end.rawValue == 2)
        #expect(test.log.synced(work))
        let rest = try #require(test.log.takeSyncWork())
        #expect(rest.end.rawValue == 4)
        #expect(rest.files.count == 1)
        #expect(rest.directories == [])
        #expect(test.log.synced(rest))
        #expect(test.log.takeSyncWork() == nil)
    }

    @Test func `a busy log in the journal gets a checkpoint when its tail is large or it rests`()
        throws
    {
        let test = try JournaledLogs(2)
        try test.appendToAll(rounds: 3)
        let (first, second) = (test.members[0].log, test.members[1].log)
        #expect(first.takeCheckpoint(maxBusyTail: 100)?.recoveryPoint.rawValue == 4)
        #expect(second.takeCheckpoint(maxBusyTail: 10_000) == nil)
        try test.appendToAll()
        #expect(second.takeCheckpoint(maxBusyTail: 10_000) == nil)
        #expect(second.takeCheckpoint(maxBusyTail: 10_000)?.recoveryPoint.rawValue == 5)
    }

    @Test func `a log outside the journal gets each checkpoint`() throws {
        let test = try JournaledLogs(1) { $0.smallSyncs = 1000 }
        try test.appendToAll(rounds: 3)
        #expect(test.members[0].log.takeCheckpoint(maxBusyTail: 10_000) != nil)
    }

    @Test func `segments that were rolled meanwhile are synced, oldest first`() throws {
        let test = try TestLog { $0.segmentBytes = 600 }
        for _ in 0..<12 { try test.append(2) }
        let work = try #require(test.log.takeSyncWork())
        // Metadata, a snapshot for each roll, and each segment.
        #expect(work.files.count == 2 * test.log.segmentCount)
        #expect(work.directories == ["", "orders-0"])
    }

    @Test func `power loss at any step keeps what was synced (ST2, L5)`() throws {
        for seed in 0..<150 as Range<UInt64> {
            let test = try TestLog(seed: seed) { $0.segmentBytes = 700 }
            test.disk.crash(.powerLoss, after: Int(seed % 75))
            var acknowledged: Int64 = 0
            var point = Offset.zero
            do {
                for turn in 0..<20 {
                    try test.append(2)
                    if turn % 2 == 1 {
                        try test.sync()
                        acknowledged = test.log.endOffset.rawValue
                    }
                    if turn % 6 == 5 {
                        try test.checkpoint()
                        point = test.log.recoveryPoint
                    }
                }
            } catch {}
            test.disk.crash(.powerLoss)
            test.disk.restart()
            let plan = RecoveryPlan(
                recoveryPoint: point, promised: Offset(rawValue: acknowledged))
            do {
                try test.reopen(plan)
            } catch {
                Issue.record("seed \(seed): \(error), acknowledged \(acknowledged), point \(point)")
                continue
            }
            #expect(test.log.endOffset.rawValue >= acknowledged, "seed \(seed)")
            #expect(try test.log.brokenInvariants() == [], "seed \(seed)")
        }
    }

    @Test func `a checkpoint moves the recovery point to what is synced, with indexes and epochs`()
        throws
    {
        let test = try TestLog()
        test.epoch = LeaderEpoch(rawValue: 3)
        for _ in 0..<20 { try test.append(2) }
        #expect(test.log.takeCheckpoint() == nil)
        try test.sync()
        try test.append(2)
        let checkpoint = try #require(test.log.takeCheckpoint())
        #expect(test.log.recoveryPoint == .zero)
        try checkpoint.write()
        test.log.checkpointed(checkpoint)
        #expect(test.log.recoveryPoint.rawValue == 40)
        let history = try EpochHistory.load(from: "orders-0", on: test.disk)
        #expect(history?.latest?.epoch.rawValue == 3)
        let index = try test.disk.open("orders-0/00000000000000000000.index", .read)
        #expect(try index.size() > 0)
        try test.reopen(RecoveryPlan(recoveryPoint: Offset(rawValue: 40)))
        #expect(test.log.endOffset.rawValue == 42)
        #expect(try test.log.brokenInvariants() == [])
    }

    @Test func `a roll while a checkpoint is written loses no aborted transaction (T-13)`() throws {
        let test = try TestLog()
        try test.write(7, sequence: 0)
        try test.end(7, commits: false)
        try test.sync()
        let checkpoint = try #require(test.log.takeCheckpoint())
        try test.write(8, sequence: 0)
        try test.end(8, commits: false)
        try test.log.roll()
        try checkpoint.write()
        test.log.checkpointed(checkpoint)
        try test.sync()
        try test.checkpoint()
        try test.reopen(RecoveryPlan(recoveryPoint: test.log.recoveryPoint))
        #expect(try test.aborted() == [[7, 0, 1], [8, 2, 3]])
    }

    @Test func `a log that is out of service gives nothing out`() throws {
        let test = try TestLog()
        try test.append()
        test.log.abandon()
        #expect(test.log.takeSyncWork() == nil)
        #expect(test.log.takeCheckpoint() == nil)
        #expect(throws: LogError.outOfService) { try test.append() }
    }
}
