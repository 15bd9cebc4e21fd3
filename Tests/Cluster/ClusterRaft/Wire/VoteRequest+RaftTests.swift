import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterPeers
@testable import ClusterRaft
@testable import Raft

@Suite struct VoteRequestRaftTests {
    private func vote(isPreVote: Bool = false) -> RaftRequest.Vote {
        RaftRequest.Vote(
            epoch: Epoch(rawValue: 8), candidate: Voter.example(3).key,
            log: LogPosition(epoch: Epoch(rawValue: 6), offset: LogOffset(rawValue: 99)),
            isPreVote: isPreVote, voter: Voter.example(2).key)
    }

    @Test func `a vote arrives as it was sent`() throws {
        for isPreVote in [false, true] {
            let vote = vote(isPreVote: isPreVote)
            let request = VoteRequest(vote, from: WireTrip.identity)
            #expect(try WireTrip(version: 2).receive(request) == .vote(vote))
        }
    }

    @Test func `version 0 has no directories and asks whoever receives it`() throws {
        let request = VoteRequest(vote(), from: WireTrip.identity)
        let received = try WireTrip(version: 0).receive(request)
        guard case .vote(let vote) = received else { throw UnexpectedRequest() }
        #expect(vote.candidate == ReplicaKey(id: NodeID(rawValue: 3), directory: nil))
        #expect(vote.voter == ReplicaKey(id: WireTrip.identity.node, directory: nil))
    }

    @Test(arguments: [0, 1, 2] as [Int16]) func `replies arrive as they were sent`(
        version: Int16
    ) throws {
        let leadership = version == 0 ? WireTrip.bareLeadership : WireTrip.leadership
        let contents: [RaftReply.Content] = [
            .vote(isGranted: true), .vote(isGranted: false), .rejected(.fencedEpoch),
            .rejected(.otherReplica), .rejected(.invalid),
        ]
        for content in contents {
            let answer = try WireTrip(version: version).answer(
                VoteRequest.self, RaftReply(content, leadership: WireTrip.leadership),
                to: .vote(vote()))
            #expect(answer == .reply(content, leadership))
        }
    }

    @Test func `a request for another cluster or partition is refused`() {
        var request = VoteRequest(vote(), from: WireTrip.identity)
        #expect(request.refusal == nil)
        request.clusterId = nil
        #expect(request.refusal == nil)
        request.clusterId = "another"
        #expect(request.refusal?.errorCode == ErrorCode.inconsistentClusterId.rawValue)
        request.clusterId = nil
        request.topics[0].partitions[0].partitionIndex = 1
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request.topics = []
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
    }

    @Test func `a candidate without an id is refused`() {
        var request = VoteRequest(vote(), from: WireTrip.identity)
        request.topics[0].partitions[0].replicaId = -1
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
    }

    @Test func `a response without the partition, or with an error of its own, is an error`() {
        let whole = PeerReply(VoteRequest.refusal(.brokerNotAvailable))
        let empty = PeerReply(VoteResponse())
        for reply in [whole, empty] {
            let answer = VoteRequest.answer(reply, to: .vote(vote()), for: WireTrip.identity)
            #expect(answer == .malformed)
        }
    }
}

/// The test has received another kind of request than it has sent.
struct UnexpectedRequest: Error {}
