import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct FetchRequestAnswerTests {
    private let start = LogOffset(rawValue: 10)
    private var request: RaftRequest {
        .fetch(
            RaftRequest.Fetch(
                epoch: Epoch(rawValue: 7), replica: nil,
                log: LogPosition(epoch: Epoch(rawValue: 6), offset: start),
                highWatermark: .zero, waitMs: 500))
    }

    /// A batch with one record.
    private var batch: [UInt8] {
        let control = ControlBatch(epoch: Epoch(rawValue: 7), version: 1)
        let bytes = control.encoded(at: start, now: Timestamp(rawValue: 1))
        return unsafe bytes.bytes.withUnsafeBytes { unsafe Array($0) }
    }

    private func answer(
        _ content: RaftReply.Content, version: Int16 = 18, records: [UInt8] = []
    ) throws -> QuorumAnswer {
        try WireTrip(version: version).answer(
            FetchRequest.self, RaftReply(content, leadership: WireTrip.leadership), to: request
        ) { response in
            response.setRecords(.bytes(records), logStart: .zero)
        }
    }

    @Test(arguments: [12, 13, 17, 18] as [Int16])
    func `the payload is the complete batches, and the reply describes them`(
        version: Int16
    ) throws {
        let end = LogOffset(rawValue: 11)
        let leadership = version < 16 ? WireTrip.bareLeadership : WireTrip.leadership
        let sent = RaftReply.Content.records(RecordRange(range: start..<end, highWatermark: start))
        let batches = [LogBatch(base: start, end: end, epoch: Epoch(rawValue: 7), version: 1)]
        let received = RecordRange(range: start..<end, batches: batches, highWatermark: start)
        // The second batch is cut off.
        let answer = try answer(sent, version: version, records: batch + batch.dropLast())
        #expect(
            answer
                == .reply(RaftReply(.records(received), leadership: leadership), payload: batch))
    }

    @Test func `a reply without records has no batches, and perhaps no high watermark`() throws {
        let content = RaftReply.Content.records(
            RecordRange(range: start..<start, highWatermark: nil))
        #expect(try answer(content) == .reply(content, WireTrip.leadership))
    }

    @Test func `positions and errors arrive as they were sent`() throws {
        let position = LogPosition(epoch: Epoch(rawValue: 3), offset: LogOffset(rawValue: 4))
        let contents: [RaftReply.Content] = [
            .diverging(position), .snapshot(position), .rejected(.notLeader),
            .rejected(.fencedEpoch), .rejected(.unknownEpoch), .rejected(.invalid),
        ]
        for content in contents {
            #expect(try answer(content) == .reply(content, WireTrip.leadership))
        }
    }

    @Test func `damaged records and impossible positions are an error`() throws {
        let content = RaftReply.Content.records(
            RecordRange(range: start..<start, highWatermark: nil))
        var damaged = batch
        damaged[damaged.count - 1] ^= 1
        #expect(
            try answer(content, records: damaged)
                == .reply(.rejected(.invalid), WireTrip.leadership))
        let position = LogPosition(epoch: Epoch(rawValue: 3), offset: LogOffset(rawValue: -1))
        for content in [RaftReply.Content.diverging(position), .snapshot(position)] {
            #expect(try answer(content) == .reply(.rejected(.invalid), WireTrip.leadership))
        }
    }
}
