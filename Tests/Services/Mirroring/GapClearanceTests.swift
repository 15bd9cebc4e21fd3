import Bytes
import KafkaClient
import KafkaProtocol
import Syscalls
import Testing

@testable import Mirroring

@Suite struct GapClearanceTests {
    private let start = Instant(nanoseconds: 0)

    private func take(at offset: Int64, _ clearance: inout GapClearance) throws -> Bool {
        var builder = RecordBatchBuilder()
        builder.header.baseOffset = Offset(rawValue: offset)
        builder.append(timestamp: 5, key: [1], value: nil)
        let batch = builder.finish()
        return try clearance.take(batch.bytes, of: PartitionName("t", 0))
    }

    @Test func `it holds for one broker, and for what is left of the retention`() {
        let clearance = GapClearance(since: start, leader: 1, spentMs: 400)
        #expect(clearance.holds(at: start.advanced(byMilliseconds: 599), for: 1, retentionMs: 1000))
        #expect(
            !clearance.holds(at: start.advanced(byMilliseconds: 600), for: 1, retentionMs: 1000))
        #expect(!clearance.holds(at: start, for: 2, retentionMs: 1000))
    }

    @Test func `it ends when a needed tombstone does not come`() throws {
        var clearance = GapClearance(
            since: start, leader: 1, tombstones: [Offset(rawValue: 5), Offset(rawValue: 8)])
        let results = try [3, 5, 9].map { try take(at: $0, &clearance) }
        #expect(results == [true, true, false])
    }
}
