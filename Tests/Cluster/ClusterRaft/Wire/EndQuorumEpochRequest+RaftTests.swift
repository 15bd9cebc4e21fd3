import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct EndQuorumEpochRequestRaftTests {
    private let notice = RaftRequest.LeaderNotice(
        epoch: Epoch(rawValue: 7), leader: NodeID(rawValue: 1),
        endpoints: Voter.example(1).endpoints, voter: nil)
    private let successors = [Voter.example(3).key, Voter.example(2).key]

    private var request: EndQuorumEpochRequest {
        EndQuorumEpochRequest(notice, successors: successors, from: WireTrip.identity)
    }

    @Test func `a notice arrives with its successors in their order`() throws {
        #expect(
            try WireTrip(version: 1).receive(request)
                == .endEpoch(notice, successors: successors))
    }

    @Test func `version 0 has only the ids of the successors`() throws {
        let bare = RaftRequest.LeaderNotice(
            epoch: notice.epoch, leader: notice.leader, endpoints: [], voter: nil)
        #expect(
            try WireTrip(version: 0).receive(request)
                == .endEpoch(
                    bare, successors: successors.map { ReplicaKey(id: $0.id, directory: nil) }))
    }

    @Test(arguments: [0, 1] as [Int16]) func `replies arrive as they were sent`(
        version: Int16
    ) throws {
        let leadership = version == 0 ? WireTrip.bareLeadership : WireTrip.leadership
        for content in [RaftReply.Content.done, .rejected(.fencedEpoch)] {
            let answer = try WireTrip(version: version).answer(
                EndQuorumEpochRequest.self,
                RaftReply(content, leadership: WireTrip.leadership),
                to: .endEpoch(notice, successors: successors))
            #expect(answer == .reply(content, leadership))
        }
    }

    @Test func `a request for another cluster or partition is refused`() {
        var other = request
        other.clusterId = "another"
        #expect(other.refusal?.errorCode == ErrorCode.inconsistentClusterId.rawValue)
        other = request
        other.topics[0].partitions.append(other.topics[0].partitions[0])
        #expect(other.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
    }
}
