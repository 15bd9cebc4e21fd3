import KafkaProtocol
import StorageSimulation
import Syscalls
import Testing

@testable import LogEngine
@testable import LogFixtures

struct JournalDamageTests {
    private static let file = "strom.journal.0"

    /// Three logs with five records each, of which the last four are only in the journal.
    private struct Crashed {
        let test: JournaledLogs
        /// The entries: a round after the other, and in each a log after the other.
        let entries: [JournalScan.Found]
        private let firstSize: Int

        init(isConfirmed: Bool = true) throws {
            test = try JournaledLogs(3)
            firstSize = try #require(test.disk.files[JournaledLogs.segment(0)]).count
            try test.appendToAll(rounds: 4)
            if isConfirmed { test.pass(200, times: 2) }
            var entries: [JournalScan.Found] = []
            _ = try JournalContents(of: test.disk.open(JournalDamageTests.file, .read)) {
                entries.append($0)
            }
            self.entries = entries
        }

        /// Starts with a changed journal; the segments have lost their records, unless only the process was killed.
        func start(_ kind: CrashKind = .powerLoss, _ change: (inout [UInt8]) -> Void) throws {
            try test.crash(kind) {
                for index in 0..<3 where kind == .powerLoss {
                    test.disk.corrupt(JournaledLogs.segment(index)) {
                        $0 = Array($0.prefix(firstSize))
                    }
                }
                test.disk.corrupt(JournalDamageTests.file, change)
            }
        }

        /// Where each log ends; nil for a damaged one.
        func ends(recoveryPoint: Int64 = 0) throws -> [Int64?] {
            try (0..<3).map { index in
                do throws(LogError) {
                    return try test.open(index, recoveryPoint: recoveryPoint).endOffset.rawValue
                } catch {
                    guard case .damaged = error else { throw error }
                    return nil
                }
            }
        }
    }

    @Test func `A flipped bit in the header, an entry or the end mark costs nothing, and is found`()
        throws
    {
        let last = try #require(Crashed(isConfirmed: false).entries.last)
        for byte in Array(0..<60) + Array(last.start..<last.end + JournalEntry.headerBytes) {
            let crashed = try Crashed(isConfirmed: false)
            try crashed.start { $0[byte] ^= 1 << UInt8(byte % 8) }
            #expect(try crashed.ends() == [5, 5, 5], "byte \(byte)")
            #expect(crashed.test.journal.damage != nil, "byte \(byte)")
        }
    }

    @Test(arguments: [1, 4, 10], [0, 5] as [Int64])
    func `ST9 A lost entry damages its own log, and no other`(entry: Int, point: Int64) throws {
        let crashed = try Crashed()
        try crashed.start { $0[crashed.entries[entry].end - 9] ^= 0xFF }
        #expect(try crashed.ends(recoveryPoint: point) == [5, nil, 5])
        #expect(crashed.test.journal.damage?.hit == ["orders-1"])
        #expect(crashed.test.journal.damage?.unsure == [])
    }

    @Test func `A log stays damaged, and the file stays, when the journal is gone`() throws {
        let crashed = try Crashed()
        try crashed.start { $0[crashed.entries[10].end - 9] ^= 0xFF }
        let damaged = crashed.test.disk.files[Self.file]
        #expect(crashed.test.journal.close())
        try crashed.test.crash(.powerLoss)
        #expect(try crashed.ends() == [5, nil, 5])
        let copies = try JournalDamage.copies(on: crashed.test.disk)
        #expect(copies.map { crashed.test.disk.files[$0] } == [damaged])
        for path in crashed.test.disk.files.keys where path.contains("journal-check") {
            try crashed.test.disk.remove(path)
        }
        #expect(try crashed.ends() == [5, 4, 5])
    }

    @Test func `A lost entry costs nothing if the segment has its bytes`() throws {
        let crashed = try Crashed()
        try crashed.start(.kill) { $0[crashed.entries[10].end - 9] ^= 0xFF }
        #expect(try crashed.ends() == [5, 5, 5])
        #expect(!crashed.test.disk.files.keys.contains { $0.contains("journal-check") })
        try crashed.test.crash(.powerLoss)
        #expect(try crashed.ends() == [5, 5, 5])
    }

    @Test func `Zeros over the header and the first entries leave the others to be found`() throws {
        let crashed = try Crashed()
        try crashed.start { for byte in 0..<crashed.entries[1].end { $0[byte] = 0 } }
        #expect(try crashed.ends(recoveryPoint: 5) == [nil, nil, 5])
        #expect(crashed.test.journal.damage?.unsure == [])
    }

    @Test func `Logs without a later entry are named if nothing tells whose entry is lost`() throws
    {
        let crashed = try Crashed()
        let lost = crashed.entries[10]
        try crashed.start { for byte in lost.start..<lost.end { $0[byte] = 0 } }
        #expect(try crashed.ends() == [5, 4, 5])
        #expect(crashed.test.journal.damage?.unsure == ["orders-0", "orders-1"])
    }

    @Test func `ST9 A torn last write is no damage`() throws {
        let crashed = try Crashed(isConfirmed: false)
        let torn = crashed.entries[10]
        try crashed.start { for byte in torn.start + 60..<torn.end { $0[byte] = 0 } }
        #expect(try crashed.ends() == [5, 4, 5])
        #expect(crashed.test.journal.damage == nil)
        #expect(try JournalDamage.copies(on: crashed.test.disk).isEmpty)
    }

    @Test(arguments: [0, 10, 16, 512, 1_024])
    func `ST9 A file whose end is missing is damage`(size: Int) throws {
        let crashed = try Crashed(isConfirmed: false)
        try crashed.start { $0.removeLast($0.count - size) }
        #expect(crashed.test.journal.damage?.unsure == ["orders-0", "orders-1", "orders-2"])
    }

    @Test func `A file that lacks only what follows its end mark is whole`() throws {
        let crashed = try Crashed()
        try crashed.start { $0.removeLast($0.count - 4_096) }
        #expect(try crashed.ends() == [5, 5, 5])
        #expect(crashed.test.journal.damage == nil)
    }

    @Test func `Without end marks, later entries show that a gap is damage`() throws {
        let crashed = try Crashed()
        try crashed.start { bytes in
            for byte in crashed.entries[11].end..<bytes.count { bytes[byte] = 0 }
            bytes[crashed.entries[4].end - 9] ^= 0xFF
        }
        #expect(try crashed.ends() == [5, nil, 5])
        #expect(crashed.test.journal.damage?.hit == ["orders-1"])
    }

    @Test func `ST9 A hole in a segment before its first entry is damage`() throws {
        let crashed = try Crashed()
        try crashed.start { _ in }
        crashed.test.disk.corrupt(JournaledLogs.segment(2)) { $0[70] ^= 1 }
        #expect(try crashed.ends() == [5, 5, nil])
    }

    @Test func `ST6 Zeros below the recovery point are found when the journal was deleted`() throws
    {
        let test = try JournaledLogs(1)
        for _ in 0..<12 {
            try test.append(to: 0, bytes: 1_000)
            test.queue.runRound()
        }
        try #require(test.members[0].log.takeCheckpoint()).write()
        try test.crash(.kill) {
            try test.disk.remove(Self.file)
            test.disk.corrupt(JournaledLogs.segment(0)) { for byte in 1024..<1536 { $0[byte] = 0 } }
        }
        let error = #expect(throws: LogError.self) { try test.open(0, recoveryPoint: 13) }
        guard case .damaged(let damage)? = error else { throw Errno.invalidArgument }
        #expect(damage.position < 1536)
    }
}
