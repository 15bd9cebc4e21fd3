import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct LogBatchBytesTests {
    private static let epoch = Epoch(rawValue: 4)
    private static let voters = VoterSet([.example(1), .example(2)])

    /// Two records at offset 10, then a control batch at offset 12.
    private func log() -> ByteBuffer {
        var builder = RecordBatchBuilder()
        builder.header.baseOffset = Offset(rawValue: 10)
        builder.header.leaderEpoch = LeaderEpoch(rawValue: 3)
        for _ in 0..<2 { builder.append(timestamp: 1, key: nil, value: [1, 2, 3]) }
        var bytes = builder.finish()
        let control = ControlBatch(epoch: Self.epoch, version: 1, voters: Self.voters)
        bytes.append(
            control.encoded(at: LogOffset(rawValue: 12), now: Timestamp(rawValue: 1)).bytes)
        return bytes
    }

    @Test func `batches are read with the membership that they hold`() throws {
        let bytes = log()
        let (batches, byteCount) = try LogBatch.read(from: bytes.bytes)
        #expect(byteCount == bytes.count)
        #expect(
            batches == [
                LogBatch(
                    base: LogOffset(rawValue: 10), end: LogOffset(rawValue: 12),
                    epoch: Epoch(rawValue: 3)),
                LogBatch(
                    base: LogOffset(rawValue: 12), end: LogOffset(rawValue: 14), epoch: Self.epoch,
                    version: 1, voters: Self.voters),
            ])
    }

    @Test func `a batch that ends too early is left out`() throws {
        let bytes = log()
        let header = RecordBatchHeader(bytes.bytes)
        let first = try #require(header).byteCount
        for count in 0..<bytes.count {
            let (batches, byteCount) = try LogBatch.read(
                from: bytes.bytes.extracting(first: count))
            #expect(batches.count == (count < first ? 0 : 1))
            #expect(byteCount == (count < first ? 0 : first))
        }
    }

    @Test func `a damaged batch is malformed`() throws {
        let bytes = log()
        // Offsets and epochs before the checksum are not covered by it; the length comes first.
        for position in [16, 17, 21, 30, 61, bytes.count - 1] {
            var damaged = ByteBuffer()
            damaged.append(bytes.bytes)
            damaged.overwrite(
                at: position, with: bytes.bytes.integer(at: position, as: UInt8.self) ^ 0x55)
            #expect(throws: MalformedMessage.self) { try LogBatch.read(from: damaged.bytes) }
        }
    }

    @Test func `a batch without an epoch or with an impossible offset is malformed`() {
        for (position, value) in [(0, Int64.max), (0, -1), (8, -1)] {
            var bytes = log()
            if position == 0 {
                bytes.overwrite(at: 0, with: value)
            } else {
                bytes.overwrite(at: 12, with: Int32(value))
            }
            #expect(throws: MalformedMessage.self) { try LogBatch.read(from: bytes.bytes) }
        }
    }

    @Test func `a control record that cannot be decoded is malformed`() {
        let wrong = RecordBatchBuilder.control(.kraftVoters, value: [0, 0, 9], timestamp: 1)
        var builder = wrong
        builder.header.leaderEpoch = LeaderEpoch(rawValue: 1)
        let bytes = builder.finish()
        #expect(throws: MalformedMessage.self) { try LogBatch.read(from: bytes.bytes) }
    }
}
