import Bytes
import KafkaMessages
import Testing

@testable import ClusterRaft
@testable import Raft

/// The requests of the quorum as Apache Kafka 4.2's message definitions encode them.
@Suite struct QuorumRequestTests {
    private func expect(
        _ request: some QuorumRequest, in version: Int16, is expected: String,
        at location: SourceLocation = #_sourceLocation
    ) {
        var writer = ByteWriter()
        request.encode(to: &writer, version: version)
        #expect(writer.buffer.bytes.hex == expected, sourceLocation: location)
    }

    private let notice = RaftRequest.LeaderNotice(
        epoch: Epoch(rawValue: 7), leader: NodeID(rawValue: 1),
        endpoints: Voter.example(1).endpoints, voter: Voter.example(2).key)

    @Test func `Vote`() {
        let vote = RaftRequest.Vote(
            epoch: Epoch(rawValue: 8), candidate: Voter.example(3).key,
            log: LogPosition(epoch: Epoch(rawValue: 6), offset: LogOffset(rawValue: 99)),
            isPreVote: true, voter: Voter.example(2).key)
        let request = VoteRequest(vote, from: WireTrip.identity)
        expect(
            request, in: 0,
            is: """
                08636c757374657202135f5f636c75737465725f6d657461646174610200000000000000\
                0800000003000000060000000000000063000000
                """)
        expect(
            request, in: 1,
            is: """
                08636c75737465720000000202135f5f636c75737465725f6d6574616461746102000000\
                000000000800000003000000000000000300000000000000070000000000000002000000\
                0000000007000000060000000000000063000000
                """)
        expect(
            request, in: 2,
            is: """
                08636c75737465720000000202135f5f636c75737465725f6d6574616461746102000000\
                000000000800000003000000000000000300000000000000070000000000000002000000\
                000000000700000006000000000000006301000000
                """)
    }

    @Test func `BeginQuorumEpoch`() {
        let request = BeginQuorumEpochRequest(notice, from: WireTrip.identity)
        expect(
            request, in: 0,
            is: """
                0007636c75737465720000000100125f5f636c75737465725f6d65746164617461000000\
                01000000000000000100000007
                """)
        expect(
            request, in: 1,
            is: """
                08636c75737465720000000202135f5f636c75737465725f6d6574616461746102000000\
                000000000000000002000000000000000700000001000000070000020b434f4e54524f4c\
                4c4552036e3123830000
                """)
    }

    @Test func `EndQuorumEpoch`() {
        let request = EndQuorumEpochRequest(
            notice, successors: [Voter.example(3).key, Voter.example(2).key],
            from: WireTrip.identity)
        expect(
            request, in: 0,
            is: """
                0007636c75737465720000000100125f5f636c75737465725f6d65746164617461000000\
                01000000000000000100000007000000020000000300000002
                """)
        expect(
            request, in: 1,
            is: """
                08636c757374657202135f5f636c75737465725f6d657461646174610200000000000000\
                010000000703000000030000000000000003000000000000000700000000020000000000\
                0000020000000000000007000000020b434f4e54524f4c4c4552036e3123830000
                """)
    }

    @Test func `FetchSnapshot`() {
        let request = FetchSnapshotRequest(
            LogPosition(epoch: Epoch(rawValue: 3), offset: LogOffset(rawValue: 40)), from: 5,
            by: Voter.example(2).key, epoch: Epoch(rawValue: 7), WireTrip.identity)
        expect(
            request, in: 0,
            is: """
                000000020080000002135f5f636c75737465725f6d657461646174610200000000000000\
                07000000000000002800000003000000000000000005000001000808636c7573746572
                """)
        expect(
            request, in: 1,
            is: """
                000000020080000002135f5f636c75737465725f6d657461646174610200000000000000\
                070000000000000028000000030000000000000000050100100000000000000002000000\
                00000000070001000808636c7573746572
                """)
    }

    @Test func `AddRaftVoter`() {
        let voter = Voter.example(3)
        let request = AddRaftVoterRequest(
            voter.key, voter.endpoints, waitsForCommit: false, timeoutMs: 2000,
            from: WireTrip.identity)
        expect(
            request, in: 0,
            is: """
                08636c7573746572000007d00000000300000000000000030000000000000007020b434f\
                4e54524f4c4c4552036e3323850000
                """)
        expect(
            request, in: 1,
            is: """
                08636c7573746572000007d00000000300000000000000030000000000000007020b434f\
                4e54524f4c4c4552036e332385000000
                """)
    }

    @Test func `RemoveRaftVoter`() {
        let request = RemoveRaftVoterRequest(Voter.example(3).key, from: WireTrip.identity)
        expect(
            request, in: 0,
            is: """
                08636c7573746572000000030000000000000003000000000000000700
                """)
    }

    @Test func `UpdateRaftVoter`() {
        let request = UpdateRaftVoterRequest(
            Voter.example(3), epoch: Epoch(rawValue: 7), from: WireTrip.identity)
        expect(
            request, in: 0,
            is: """
                08636c7573746572000000070000000300000000000000030000000000000007020b434f\
                4e54524f4c4c4552036e33238500000000010000
                """)
    }

    @Test func `Fetch as a replica`() {
        let fetch = RaftRequest.Fetch(
            epoch: Epoch(rawValue: 7), replica: Voter.example(2).key,
            log: LogPosition(epoch: Epoch(rawValue: 6), offset: LogOffset(rawValue: 10)),
            highWatermark: LogOffset(rawValue: 9), waitMs: 500)
        let request = FetchRequest(fetch, from: WireTrip.identity)
        expect(
            request, in: 12,
            is: """
                00000002000001f400000000008000000000000000ffffffff02135f5f636c7573746572\
                5f6d65746164617461020000000000000007000000000000000a00000006ffffffffffff\
                ffff000000000000010101000808636c7573746572
                """)
        expect(
            request, in: 13,
            is: """
                00000002000001f400000000008000000000000000ffffffff0200000000000000000000\
                000000000001020000000000000007000000000000000a00000006ffffffffffffffff00\
                0000000000010101000808636c7573746572
                """)
        expect(
            request, in: 14,
            is: """
                00000002000001f400000000008000000000000000ffffffff0200000000000000000000\
                000000000001020000000000000007000000000000000a00000006ffffffffffffffff00\
                0000000000010101000808636c7573746572
                """)
        expect(
            request, in: 15,
            is: """
                000001f400000000008000000000000000ffffffff020000000000000000000000000000\
                0001020000000000000007000000000000000a00000006ffffffffffffffff0000000000\
                00010102000808636c7573746572010d00000002ffffffffffffffff00
                """)
        expect(
            request, in: 16,
            is: """
                000001f400000000008000000000000000ffffffff020000000000000000000000000000\
                0001020000000000000007000000000000000a00000006ffffffffffffffff0000000000\
                00010102000808636c7573746572010d00000002ffffffffffffffff00
                """)
        expect(
            request, in: 17,
            is: """
                000001f400000000008000000000000000ffffffff020000000000000000000000000000\
                0001020000000000000007000000000000000a00000006ffffffffffffffff0000000001\
                00100000000000000002000000000000000700010102000808636c7573746572010d0000\
                0002ffffffffffffffff00
                """)
        expect(
            request, in: 18,
            is: """
                000001f400000000008000000000000000ffffffff020000000000000000000000000000\
                0001020000000000000007000000000000000a00000006ffffffffffffffff0000000002\
                001000000000000000020000000000000007010800000000000000090001010200080863\
                6c7573746572010d00000002ffffffffffffffff00
                """)
    }
}
