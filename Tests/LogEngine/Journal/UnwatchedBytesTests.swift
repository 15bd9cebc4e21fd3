import StorageSimulation
import Syscalls
import Testing

@testable import LogEngine
@testable import LogFixtures

@Suite struct UnwatchedBytesTests {
    private func logs(seed: UInt64 = 1) throws -> JournaledLogs {
        let test = try JournaledLogs(2, seed: seed) { $0.segments = { 0 } }
        try test.appendToAll(rounds: 3)
        try #require(test.journal.counts.syncs == 3)
        return test
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func `ST3 A write-back that has failed unseen is repeated`(seed: UInt64) throws {
        let test = try logs(seed: seed)
        test.disk.refuse(Refusal(of: [.sync], with: .inputOutput, count: 1))
        try? test.disk.open(JournaledLogs.segment(0), .write).sync()
        #expect(test.journal.close())
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [4, 4])
    }

    @Test func `ST3 Bytes that the page cache has lost keep the journal`() throws {
        let test = try logs()
        test.disk.corrupt(JournaledLogs.segment(0)) { $0[$0.count - 5] ^= 1 }
        test.rest()
        #expect(test.journal.counts.failedSegments == 1)
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [4, 4])
    }

    @Test func `ST5 The journal closes its segments when its share of descriptors shrinks`() throws
    {
        let share = Lock(4)
        let test = try JournaledLogs(4) { $0.segments = { share.withLock { $0 } } }
        try test.appendToAll()
        share.withLock { $0 = 1 }
        try test.appendToAll(rounds: 4)
        #expect(test.members.count { $0.log.link.segment?.unsyncedFile != nil } == 1)
    }

    @Test func `A later log of the same name is left alone`() throws {
        let test = try logs()
        test.members[0].log.abandon()
        try test.disk.removeTree("orders-0")
        test.members[0] = JournaledLogs.Member(try test.open(0))
        try test.append(to: 0, bytes: 999)
        test.rest()
        #expect(test.journal.close())
    }

    @Test func `ST5 A want of descriptors only delays their sync`() throws {
        let test = try logs()
        test.disk.refuse(Refusal(of: [.open], with: .tooManyOpenFiles, count: 100))
        test.rest()
        test.disk.heal()
        #expect(test.journal.close())
    }
}
