import Configuration
import KafkaProtocol
import StorageSimulation
import Syscalls
import Telemetry
import Testing

@testable import LogEngine
@testable import LogFixtures

@Suite struct PartitionLogDeferringTests {
    private let test: JournaledLogs
    private let ledger = MemoryLedger(ceiling: 1 << 20)

    private var log: PartitionLog { test.members[0].log }
    private var isWritten: Bool { test.disk.files[JournaledLogs.segment(0)]?.count == log.size }

    /// A log with five records, of which the last two are only in its tail and in the journal.
    init() throws {
        test = try JournaledLogs(1) { [ledger] in
            $0.pieceBytes = 1024
            $0.ledger = ledger
        }
        for count in [2000, 50, 50, 50] {
            try test.append(to: 0, bytes: count, policy: .deferred)
            test.queue.runRound()
        }
        try #require(!isWritten)
    }

    @Test(arguments: [CrashKind.kill, .powerLoss])
    func `ST1 The journal restores a tail`(crash: CrashKind) throws {
        try test.crash(crash)
        #expect(try test.reopen() == [5])
    }

    @Test func `Readers get the tail without a write`() throws {
        let slice = try #require(
            try log.view().read(
                from: .zero, upTo: log.endOffset, maxBytes: 9999, wholeFirstBatch: true))
        let bytes = try slice.file.bytes(in: 0..<slice.count)
        #expect(!isWritten)
        _ = slice.file.descriptor
        #expect(test.disk.files[JournaledLogs.segment(0)] == bytes)
    }

    @Test(arguments: ["acks=1", "async", "roll", "checkpoint", "stop", "lap", "pressure", "room"])
    func `A tail is written and leaves the ledger`(before event: String) throws {
        #expect(ledger[.tails] > 0)
        switch event {
        case "acks=1": try test.append(to: 0)
        case "async": log.configuration.durability = .async
        case "roll": try log.roll()
        case "checkpoint": _ = log.takeCheckpoint()
        case "stop": try log.close()
        case "lap": test.rest()
        case "pressure": ledger.enter(1 << 20, in: .requests)
        default: log.files.reservations.takeBack()
        }
        if ["pressure", "room"].contains(event) { try test.append(to: 0, policy: .deferred) }
        #expect(isWritten)
        #expect(ledger[.tails] == 0)
    }

    @Test func `A log that has paused soon has a tail again`() throws {
        test.rest()
        for _ in 0..<3 {
            if let checkpoint = log.takeCheckpoint() { log.checkpointed(checkpoint) }
        }
        for _ in 0..<6 {
            try test.append(to: 0, policy: .deferred)
            test.queue.runRound()
        }
        #expect(ledger[.tails] > 0)
    }

    @Test(arguments: [Errno.inputOutput, .noSpace])
    func `ST3 A tail that cannot be written keeps the journal`(error: Errno) throws {
        test.disk.refuse(Refusal(of: [.write], with: error, count: 100))
        test.rest()
        #expect(!test.journal.close())
        try test.crash(.powerLoss) { test.disk.heal() }
        #expect(try test.reopen() == [5])
    }

    @Test func `ST4 A tail outlasts a full disk`() throws {
        test.disk.refuse(Refusal(of: [.write], with: .noSpace, count: 100))
        #expect(throws: LogError.full) { try test.append(to: 0) }
        test.disk.heal()
        try test.appendToAll()
        #expect(test.journal.close())
        try test.crash(.powerLoss)
        #expect(try test.reopen() == [6])
    }
}
