import KafkaProtocol
import StorageSimulation
import Testing

@testable import LogEngine
@testable import LogFixtures

@Suite struct LogViewRepairTests {
    /// Three batches of two records; the one at offset 2 is `position` bytes behind the first.
    private func log() throws -> (TestLog, bytes: [UInt8], size: Int) {
        let test = try TestLog()
        for base in [0, 2, 4] as [Int64] { try test.replicate(2, at: base, epoch: 1) }
        try test.sync()
        let slice = try #require(
            try test.log.view().read(
                from: Offset(rawValue: 2), upTo: Offset(rawValue: 4), maxBytes: 1 << 20,
                wholeFirstBatch: true))
        return (
            test, try slice.file.bytes(in: slice.offset..<slice.offset + slice.count), slice.offset
        )
    }

    /// Damages the payload, the header's offset, and its length.
    @Test(arguments: [70, 7, 11])
    func `a damaged batch is replaced by a sound copy`(byte: Int) throws {
        let (test, copy, position) = try log()
        let path = "\(test.log.directory)/00000000000000000000.log"
        let file = try test.disk.open(path, .write)
        try file.write(unsafe [copy[byte] ^ 0x40].span.bytes, at: position + byte)
        #expect(try test.log.view().isDamaged(at: Offset(rawValue: 2)))
        #expect(try !test.log.view().isDamaged(at: .zero))
        let header = try #require(RecordBatchHeader(unsafe copy.span.bytes))
        #expect(try test.log.view().repair(with: unsafe copy.span.bytes, header: header))
        test.disk.crash(.powerLoss)
        test.disk.restart()
        try test.reopen()
        #expect(try !test.log.view().isDamaged(at: Offset(rawValue: 2)))
        #expect(test.log.endOffset.rawValue == 6)
    }

    @Test func `a copy that does not fit changes nothing`() throws {
        let (test, _, _) = try log()
        let larger = TestBatch(9, baseOffset: 2, leaderEpoch: 1).bytes
        let header = try #require(RecordBatchHeader(unsafe larger.span.bytes))
        #expect(try !test.log.view().repair(with: unsafe larger.span.bytes, header: header))
        for offset in [0, 2, 4] as [Int64] {
            #expect(try !test.log.view().isDamaged(at: Offset(rawValue: offset)))
        }
    }
}
