import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct BeginQuorumEpochRequestRaftTests {
    private let notice = RaftRequest.LeaderNotice(
        epoch: Epoch(rawValue: 7), leader: NodeID(rawValue: 1),
        endpoints: Voter.example(1).endpoints, voter: Voter.example(2).key)

    @Test func `a notice arrives as it was sent`() throws {
        let request = BeginQuorumEpochRequest(notice, from: WireTrip.identity)
        #expect(try WireTrip(version: 1).receive(request) == .beginEpoch(notice))
    }

    @Test func `version 0 has neither addresses nor the receiver`() throws {
        let request = BeginQuorumEpochRequest(notice, from: WireTrip.identity)
        let bare = RaftRequest.LeaderNotice(
            epoch: notice.epoch, leader: notice.leader, endpoints: [], voter: nil)
        #expect(try WireTrip(version: 0).receive(request) == .beginEpoch(bare))
    }

    @Test(arguments: [0, 1] as [Int16]) func `replies arrive as they were sent`(
        version: Int16
    ) throws {
        let leadership = version == 0 ? WireTrip.bareLeadership : WireTrip.leadership
        for content in [RaftReply.Content.done, .rejected(.fencedEpoch), .rejected(.otherReplica)] {
            let answer = try WireTrip(version: version).answer(
                BeginQuorumEpochRequest.self,
                RaftReply(content, leadership: WireTrip.leadership), to: .beginEpoch(notice))
            #expect(answer == .reply(content, leadership))
        }
    }

    @Test func `a request for another cluster or topic, or without a leader, is refused`() {
        let sound = BeginQuorumEpochRequest(notice, from: WireTrip.identity)
        #expect(sound.refusal == nil)
        var request = sound
        request.clusterId = "another"
        #expect(request.refusal?.errorCode == ErrorCode.inconsistentClusterId.rawValue)
        request = sound
        request.topics[0].topicName = "t"
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request = sound
        request.topics[0].partitions[0].leaderId = -1
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
    }
}
