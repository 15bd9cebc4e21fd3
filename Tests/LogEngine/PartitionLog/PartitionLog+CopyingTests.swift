import Configuration
import KafkaProtocol
import StorageSimulation
import Testing

@testable import LogEngine
@testable import LogFixtures

@Suite struct PartitionLogCopyingTests {
    /// The leader's topic was compacted once: offsets are missing between its batches.
    @Test(arguments: [80, 1 << 20])
    func `batches that share writes leave the same files as single ones`(indexBytes: Int) throws {
        let single = try TestLog { $0.segmentIndexBytes = indexBytes }
        let shared = try TestLog { $0.segmentIndexBytes = indexBytes }
        let bases = (0..<Int64(100)).filter { $0 != 30 }.map { 2 * $0 }
        for base in bases { try single.replicate(at: base, epoch: Int32(base / 50)) }
        let bytes = bases.flatMap {
            TestBatch(2, baseOffset: $0, leaderEpoch: Int32($0 / 50)).bytes
        }
        try shared.log.append(copiesOf: unsafe bytes.span.bytes, now: shared.now)
        #expect(shared.disk.files == single.disk.files)
        #expect(shared.log.epochs == single.log.epochs)
        #expect(shared.disk.changes < single.disk.changes - 30)
    }

    @Test func `copying ends before a damaged batch`() throws {
        let test = try TestLog()
        var bytes = [0, 2, 4].flatMap { TestBatch(2, baseOffset: $0, leaderEpoch: 0).bytes }
        bytes[bytes.count - 5] ^= 1
        func copy(_ bytes: [UInt8]) throws {
            try test.log.append(copiesOf: unsafe bytes.span.bytes, now: test.now)
        }
        #expect(throws: LogError.corruptBatch(at: Offset(rawValue: 4))) { try copy(bytes) }
        #expect(test.log.endOffset.rawValue == 4)
    }

    @Test(arguments: [CrashKind.kill, .powerLoss])
    func `what a follower has copied behind a gap is there after a crash`(kind: CrashKind) throws {
        let test = try TestLog { $0.segmentBytes = 1 << 20 }
        for base in [0, 10, 12] as [Int64] { try test.replicate(2, at: base, epoch: 1) }
        try test.sync()
        test.disk.crash(kind)
        test.disk.restart()
        try test.reopen()
        #expect(test.log.endOffset.rawValue == 14)
        #expect(try test.log.brokenInvariants() == [])
        // The next start still knows it.
        try test.reopen()
        #expect(test.log.endOffset.rawValue == 14)
    }

    @Test func `a copy keeps its start when the leader's first batches were compacted away`() throws
    {
        let test = try TestLog()
        let bytes = [6, 8].flatMap { TestBatch(2, baseOffset: $0, leaderEpoch: 0).bytes }
        try test.log.append(copiesOf: unsafe bytes.span.bytes, now: test.now)
        try test.sync()
        #expect(test.log.startOffset == .zero)
        test.disk.crash(.powerLoss)
        test.disk.restart()
        try test.reopen()
        #expect((test.log.startOffset.rawValue, test.log.endOffset.rawValue) == (0, 10))
        #expect(try test.log.brokenInvariants() == [])
    }

    @Test func `a log without gaps has no file that tells of them`() throws {
        let test = try TestLog()
        for base in [5, 7] as [Int64] { try test.replicate(2, at: base, epoch: 1) }
        let names = try test.disk.list(test.log.directory).map(\.name)
        #expect(!names.contains("strom.gaps"))
    }

    @Test func `a batch that lies before the end is not copied`() throws {
        let test = try TestLog()
        try test.replicate(2, at: 0, epoch: 1)
        #expect(
            throws: LogError.outOfOrder(Offset(rawValue: 1), expected: Offset(rawValue: 2))
        ) { try test.replicate(2, at: 1, epoch: 1) }
    }
}
