import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct ControlBatchBytesTests {
    private let time = Timestamp(rawValue: 1_700_000_000_000)

    /// The bytes come from the conformance suite's codec, which shares no code with this one.
    @Test func `the first batch of an epoch has Kafka's three records`() {
        let batch = ControlBatch(
            epoch: Epoch(rawValue: 7),
            leaderChange: .init(
                leader: NodeID(rawValue: 1), voters: [1, 2].map(NodeID.init),
                granted: [NodeID(rawValue: 1)]),
            version: 1, voters: VoterSet([.example(1), .example(2)]))
        let bytes = batch.encoded(at: LogOffset(rawValue: 41), now: time)
        #expect(bytes.bytes.hex == Self.expected)
    }

    @Test func `a leader's mark is the one that a broker alone writes`() {
        let leader = NodeID(rawValue: 3)
        let batch = ControlBatch(
            epoch: Epoch(rawValue: 5),
            leaderChange: .init(leader: leader, voters: [leader], granted: []))
        var voter = LeaderChangeMessage.Voters()
        voter.voterId = 3
        var message = LeaderChangeMessage()
        message.leaderId = 3
        message.voters = [voter]
        var batches = MetadataBatches(epoch: LeaderEpoch(rawValue: 5), now: time)
        batches.add(.leaderChange, message)
        #expect(batch.encoded(at: .zero, now: time).bytes.hex == batches.bytes.bytes.hex)
    }

    private static let expected =
        "0000000000000029000000cd000000070276b4e91e0020000000020000018bcfe5680000"
        + "00018bcfe56800ffffffffffffffffffffffffffff000000034400000008000000023000"
        + "0000000001030000000100000000020002000000010000001e00000208000000050a0000"
        + "00010000ce010000040800000006b8010000030000000100000000000000010000000000"
        + "000007020b434f4e54524f4c4c4552036e31238300000000010000000000020000000000"
        + "0000020000000000000007020b434f4e54524f4c4c4552036e3223840000000001000000"
        + "00"
}
