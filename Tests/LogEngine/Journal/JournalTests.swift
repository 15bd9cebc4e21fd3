import Bytes
import KafkaProtocol
import StorageSimulation
import Syscalls
import Telemetry
import Testing

@testable import LogEngine
@testable import LogFixtures

struct JournalTests {
    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func `One sync makes the appends of all logs survive a power loss`(seed: UInt64) throws {
        let test = try JournaledLogs(5, seed: seed)
        test.disk.refuse(Refusal(of: [.sync], with: .inputOutput, suffix: ".log"))
        try test.appendToAll(rounds: 3)
        #expect(test.members.allSatisfy { $0.failure == nil && !$0.log.isDirty })
        #expect(test.journal.counts.syncs == 3)
        try test.crash(.powerLoss) { test.disk.heal() }
        #expect(try test.reopen() == [4, 4, 4, 4, 4])
    }

    @Test(arguments: [(1, false), (2, true)])
    func `It begins only when several logs need small syncs`(logs: Int, begins: Bool) throws {
        let test = try JournaledLogs(logs) { $0.smallSyncs = 10 }
        try test.appendToAll(rounds: 20)
        #expect(test.fileSizes.isEmpty != begins)
        #expect(try test.hasRaisedFormat == begins)
    }

    @Test func `A large append is synced in its segment`() throws {
        let test = try JournaledLogs(1)
        try test.append(to: 0, bytes: 5_000)
        test.queue.runRound()
        #expect(test.journal.counts.syncs == 0)
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [2])
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func `The two files are used again and again, and keep their size`(seed: UInt64) throws {
        let test = try JournaledLogs(3, seed: seed) { $0.fileBytes = 4_096 }
        try test.appendToAll(rounds: 100)
        #expect(test.journal.counts.bytes > 10 * 4_096)
        #expect(test.fileSizes == [4_096, 4_096])
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [101, 101, 101])
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func `A stop leaves a directory of format 1 with all records`(seed: UInt64) throws {
        let test = try JournaledLogs(2, seed: seed)
        try test.appendToAll()
        #expect(try test.hasRaisedFormat)
        #expect(test.journal.close())
        try test.crash(.powerLoss)
        #expect(test.fileSizes.isEmpty)
        #expect(try !test.hasRaisedFormat)
        #expect(try test.reopen() == [2, 2])
    }

    @Test func `A start after a kill syncs no log, and the next power loss takes nothing`() throws {
        let test = try JournaledLogs(3)
        try test.appendToAll(rounds: 2)
        try test.crash(.kill)
        test.disk.refuse(Refusal(of: [.sync, .syncDirectory], with: .inputOutput))
        #expect(try test.reopen() == [3, 3, 3])
        try test.crash(.powerLoss) { test.disk.heal() }
        #expect(try test.reopen() == [3, 3, 3])
    }

    @Test(arguments: [false, true], 1...5 as ClosedRange<UInt64>)
    func `A log that a kill has left unsynced needs one sync`(hasEntries: Bool, seed: UInt64) throws
    {
        let test = try JournaledLogs(1, seed: seed)
        if hasEntries { try test.appendToAll() }
        try test.append(to: 0)
        try test.crash(.kill)
        test.disk.refuse(Refusal(of: [.sync, .syncDirectory], with: .inputOutput, passing: 1))
        let end = try test.open(0, promised: 1).endOffset.rawValue
        #expect(end == (hasEntries ? 3 : 2))
        try test.crash(.powerLoss) { test.disk.heal() }
        #expect(try test.reopen() == [end])
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func `A start makes the names of a log durable whose first sync has not ended`(seed: UInt64)
        throws
    {
        let test = try JournaledLogs(0, seed: seed)
        test.members = [JournaledLogs.Member(try test.open(0))]
        try test.append(to: 0)
        _ = test.members[0].takeSyncWork()
        try test.crash(.kill)
        #expect(try test.reopen() == [1])
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [1])
    }

    @Test func `A full file has about 2 MiB of its segments synced in a round`() throws {
        let test = try JournaledLogs(8) { $0.fileBytes = 8 << 20 }
        for _ in 0..<11 {
            for index in 0..<8 { try test.append(to: index, bytes: 100_000) }
            test.queue.runRound()
        }
        #expect(test.journal.takeSyncWork()?.journaled.count == 3)
    }

    /// Forty logs whose first lap has just filled its file, under a light load.
    private func turned() throws -> JournaledLogs {
        let test = try JournaledLogs(40) { $0.fileBytes = 8 << 20 }
        try test.appendToAll()
        test.pass(1_000)
        for turn in 0..<84 {
            if turn == 40 { test.pass(1_000) }
            try test.append(to: turn % 40, bytes: 100_000)
            test.queue.runRound()
        }
        try #require(test.fileSizes.count == 2)
        while test.queue.runRound() {}
        return test
    }

    private func countSynced(_ test: JournaledLogs) -> Int {
        test.members.dropFirst().count { $0.log.link.segment?.isSynced == true }
    }

    @Test func `Under a light load a full file's segments are synced during half a lap`() throws {
        let test = try turned()
        #expect((1...4).contains(countSynced(test)))
        for expected in [18...24, 38...39] {
            for _ in 0..<21 {
                try test.append(to: 0, bytes: 100_000)
                while test.queue.runRound() {}
            }
            #expect(expected.contains(countSynced(test)))
        }
    }

    @Test(arguments: ["pause", "trickle", "release"])
    func `A full file does not wait for a lap that hardly grows`(reason: String) throws {
        let test = try turned()
        switch reason {
        case "pause": test.pass(1_000, times: 2)
        case "trickle":
            for _ in 0..<11 {
                try test.append(to: 0)
                test.queue.runRound()
                test.pass(1_000)
            }
        default:
            test.journal.releaseSegments()
            test.pass(1)
        }
        #expect(countSynced(test) >= 38)
    }

    @Test(arguments: [(false, 0), (true, 1)])
    func `Only a light load has small write-backs, one at a time`(isLight: Bool, count: Int) throws
    {
        let test = try JournaledLogs(4) { $0.fileBytes = 8 << 20 }
        try test.appendToAll()
        if isLight { test.pass(1_000) }
        for index in 0..<4 { try test.append(to: index, bytes: 70_000) }
        // The test's own write-back is refused only if the round has made exactly the expected number.
        test.disk.refuse(Refusal(of: [.writeBack], with: .inputOutput, passing: count, count: 1))
        test.queue.runRound()
        #expect(throws: Errno.inputOutput) {
            try test.disk.open(JournaledLogs.segment(0), .write).startWriteBack()
        }
    }

    @Test func `Only small writes that make a file larger have zeros behind them`() throws {
        let disk = SimulatedDisk(seed: 1)
        var file = try JournalFile(creating: "file", lap: 1, on: disk)
        var buffer = ByteBuffer()
        file.begin(lap: 2)
        for (count, size) in [(100_000, 100 << 10), (5_000, (104 + 256) << 10)] {
            _ = file.prepare(&buffer, limit: 8 << 20)
            for _ in 0..<count { buffer.append(UInt8(1)) }
            try file.write(&buffer, limit: 8 << 20)
            #expect(disk.files["file"]?.count == size)
        }
    }

    @Test func `ST5 A large round keeps no more segments open than the limit allows`() throws {
        let test = try JournaledLogs(10) { $0.segments = { 3 } }
        try test.appendToAll()
        #expect(test.members.count { $0.log.link.segment?.unsyncedFile != nil } == 3)
        #expect(test.journal.counts.syncs == 1)
        try test.crash(.powerLoss)
        #expect(try test.reopen() == Array(repeating: 2, count: 10))
    }

    @Test func `ST5 One file may keep as many segments open as both share`() throws {
        let test = try JournaledLogs(10) {
            $0.segments = { 3 }
            $0.sharedSegments = { 8 }
        }
        try test.appendToAll()
        #expect(test.members.count { $0.log.link.segment?.unsyncedFile != nil } == 8)
    }

    @Test(arguments: [(2, 65_536), (8, 16_384), (100, 4_096)])
    func `The tails of many logs are written in smaller pieces`(count: Int, pieceBytes: Int) throws
    {
        let test = try JournaledLogs(count) {
            $0.fileBytes = 1 << 20
            $0.ledger = MemoryLedger(ceiling: 4 << 20)
        }
        try test.appendToAll()
        #expect(test.journal.tailPieceBytes == pieceBytes)
    }

    @Test func `ST5 It lets go of its segments when descriptors are short`() throws {
        let test = try JournaledLogs(2)
        try test.appendToAll()
        test.disk.refuse(Refusal(of: [.create], with: .tooManyOpenFiles, count: 1))
        _ = try? test.members[1].log.files.open("new", .create)
        test.queue.tick(now: Instant(nanoseconds: 0))
        while test.queue.runRound() {}
        #expect(test.members.allSatisfy { $0.log.link.segment?.isSynced == true })
    }

    @Test func `ST3 After a sync has timed out, the queue waits for its result`() throws {
        let test = try JournaledLogs(1)
        try test.appendToAll()
        let segment = try #require(test.members[0].log.link.segment)
        test.disk.enableSyncTimeouts(sparing: "other")
        test.disk.hang()
        for withTimeout in [true, false] {
            #expect(throws: Errno.inProgress) { try segment.sync(withTimeout: withTimeout) }
        }
        #expect(test.disk.stalls == 2)
        test.disk.resume()
        try segment.sync(withTimeout: false)
        #expect(segment.isSynced)
    }

    @Test func `A sync that has not ended takes nothing from the entries before it`() throws {
        let test = try JournaledLogs(2)
        let size = try #require(test.disk.files[JournaledLogs.segment(1)]).count
        try test.appendToAll()
        test.disk.hang()
        try test.append(to: 0, bytes: 500)
        test.queue.runRound()
        test.disk.resume()
        test.disk.refuse(Refusal(of: [.sync], with: .inputOutput, suffix: JournaledLogs.segment(1)))
        try test.append(to: 0)
        test.queue.runRound()
        test.rest()
        try test.crash(.powerLoss) {
            test.disk.heal()
            test.disk.corrupt(JournaledLogs.segment(1)) { $0 = Array($0.prefix(size)) }
        }
        #expect(try test.reopen() == [4, 2])
    }

    @Test(arguments: [false, true])
    func `a start misses the second file once the journal has made it`(isRemoved: Bool) throws {
        let test = try JournaledLogs(4)
        try test.appendToAll(rounds: 40)
        try test.crash(.kill) { if isRemoved { try test.disk.remove("strom.journal.1") } }
        #expect(test.journal.isLost == isRemoved)
    }

    @Test func `An idle journal has its segments synced`() throws {
        let test = try JournaledLogs(40)
        try test.appendToAll()
        test.rest()
        try test.crash(.powerLoss) { try test.disk.remove("strom.journal.0") }
        #expect(try test.reopen() == Array(repeating: 2, count: 40))
    }

    @Test func `Entries do not bring truncated records back`() throws {
        let test = try JournaledLogs(2)
        try test.appendToAll(rounds: 3)
        try test.members[0].log.truncate(to: Offset(rawValue: 2), now: JournaledLogs.now)
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [2, 4])
    }

    @Test func `Entries do not reach a later log with the same name and topic`() throws {
        let test = try JournaledLogs(1)
        try test.appendToAll(rounds: 3)
        try test.disk.rename("orders-0", to: "orders-0.old-delete")
        test.members = [JournaledLogs.Member(try test.open(0))]
        try test.appendToAll()
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [1])
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func `ST3 The entries of a segment whose sync fails stay for the next start`(seed: UInt64)
        throws
    {
        let test = try JournaledLogs(2, seed: seed)
        try test.appendToAll(rounds: 3)
        test.disk.refuse(
            Refusal(of: [.sync], with: .inputOutput, suffix: JournaledLogs.segment(0), count: 1))
        test.rest()
        #expect(test.journal.counts.failedSegments == 1)
        test.queue.add(test.members[0])
        try test.append(to: 1)
        test.queue.runRound()
        #expect(test.members.map(\.failure) == [.inputOutput, nil])
        #expect(!test.journal.close())
        try test.crash(.powerLoss)
        let ends = try test.reopen()
        #expect(ends[0] >= 4)
        #expect(ends[1] == 5)
    }

    @Test(arguments: [DiskCall.write, .sync])
    func `Logs are synced by themselves when the disk refuses the journal`(call: DiskCall) throws {
        let test = try JournaledLogs(2)
        try test.appendToAll()
        test.disk.refuse(Refusal(of: [call], with: .inputOutput, suffix: "journal.0", count: 1))
        try test.appendToAll(rounds: 2)
        #expect(test.members.allSatisfy { $0.failure == nil })
        #expect(test.journal.counts.syncs == 1)
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [4, 4])
    }

    @Test func `ST4 The journal leaves the last room to the logs`() throws {
        let test = try JournaledLogs(2)
        test.disk.limit(to: test.disk.used + 40_000)
        try test.appendToAll(rounds: 3)
        #expect(test.members.allSatisfy { $0.failure == nil })
        #expect(test.fileSizes.isEmpty)
    }

    @Test func `ST4 A log whose replay finds no room waits for it, and the others open`() throws {
        let test = try JournaledLogs(2)
        try test.appendToAll(rounds: 2)
        try test.crash(.powerLoss) {
            test.disk.refuse(
                Refusal(of: [.write], with: .noSpace, suffix: JournaledLogs.segment(0)))
        }
        #expect(throws: LogError.disk(.noSpace)) { try test.open(0) }
        #expect(try test.open(1).endOffset == Offset(rawValue: 3))
        test.rest()
        test.disk.heal()
        #expect(try test.open(0).endOffset == Offset(rawValue: 3))
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [3, 3])
    }

    /// Two logs after a power loss that has left them only their entries, on a disk with so much room.
    private func crashed(leaving room: Int) throws -> JournaledLogs {
        let test = try JournaledLogs(2)
        let size = try #require(test.disk.files[JournaledLogs.segment(0)]).count
        try test.appendToAll(rounds: 2)
        try test.crash(.powerLoss) {
            for index in 0..<2 {
                test.disk.corrupt(JournaledLogs.segment(index)) { $0 = Array($0.prefix(size)) }
            }
            test.disk.limit(to: test.disk.used + room)
        }
        return test
    }

    @Test func `ST4 A replay leaves the start its room, and the journal goes on after it`() throws {
        let test = try crashed(leaving: 500_000)
        #expect(throws: LogError.disk(.noSpace)) { try test.open(0) }
        test.rest()
        #expect(try test.reopen() == [3, 3])
        try test.appendToAll()
        #expect(test.journal.counts.syncs == 1)
        #expect(test.journal.close())
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [4, 4])
    }

    @Test func `ST4 A deleted log that was never replayed keeps no journal`() throws {
        let test = try crashed(leaving: 500_000)
        test.rest()
        _ = try test.open(0)
        #expect(test.journal.isOn == false)
        try test.disk.removeTree("orders-1")
        test.rest()
        #expect(test.journal.isOn == true)
    }

    /// Whether a file of the journal has the name of a log, and so bytes of one of its entries.
    private func hasEntry(of name: String, _ test: JournaledLogs) -> Bool {
        test.disk.files.contains { path, bytes in
            path.hasPrefix("strom.journal.") && bytes.contains(Array(name.utf8))
        }
    }

    /// With no appends it is idle, with one a second its laps grow old, and with 30 they fill the files.
    @Test(arguments: [0, 1, 30], [1, 60, 130])
    func `No record stays in it for more than a minute`(perSecond: Int, before: Int) throws {
        let test = try JournaledLogs(2)
        try test.appendToAll(rounds: before)
        #expect(hasEntry(of: "orders-0", test))
        for _ in 0..<60 {
            for _ in 0..<perSecond {
                try test.append(to: 1)
                test.queue.runRound()
            }
            test.pass(1_000)
        }
        #expect(!hasEntry(of: "orders-0", test))
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [before + 1, before + 1 + 60 * perSecond].map(Int64.init))
        #expect(test.journal.damage == nil)
    }

    @Test func `What a crash has left is erased when the segments have it`() throws {
        let test = try JournaledLogs(2)
        try test.appendToAll()
        try test.crash(.powerLoss)
        test.pass(200)
        #expect(!hasEntry(of: "orders-0", test))
    }

    @Test func `A log that waits in the line of another disk gets no entry in that journal`() throws
    {
        let former = try JournaledLogs(1)
        let test = try JournaledLogs(1)
        try test.append(to: 0)
        former.queue.add(JournaledLogs.Member(test.members[0].log))
        former.queue.runRound()
        #expect(!test.members[0].log.isDirty)
        #expect(former.journal.counts.syncs == 0)
    }

    @Test func `The segment of a deleted log is let go while other logs keep the journal busy`()
        throws
    {
        let test = try JournaledLogs(2)
        try test.appendToAll()
        let segment = try #require(test.members[0].log.link.segment)
        test.members[0].log.abandon()
        test.queue.tick(now: Instant(nanoseconds: 0))
        while test.queue.runRound() {}
        #expect(segment.unsyncedFile == nil)
    }

    @Test(arguments: [DiskCall.read, .write, .sync])
    func `Logs stay closed while the disk refuses the journal, and lose nothing`(call: DiskCall)
        throws
    {
        let test = try JournaledLogs(2)
        try test.appendToAll(rounds: 2)
        try test.crash(.powerLoss) {
            test.disk.refuse(Refusal(of: [call], with: .inputOutput, suffix: "journal.0"))
        }
        #expect(throws: LogError.disk(.inputOutput)) { try test.open(0) }
        #expect(try test.open(2).endOffset == .zero)
        #expect(!test.journal.close())
        try test.crash(.powerLoss) { test.disk.heal() }
        #expect(try test.reopen() == [3, 3])
    }

    @Test func `A file of a later version stops the start`() throws {
        let test = try JournaledLogs(1)
        try test.appendToAll()
        #expect(throws: Errno.notSupported) {
            try test.crash(.kill) { test.disk.corrupt("strom.journal.0") { $0[7] = 2 } }
        }
    }
}
