import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct RemoveRaftVoterRequestRaftTests {
    private let voter = Voter.example(3).key

    @Test func `a request arrives as it was sent`() throws {
        let message = RemoveRaftVoterRequest(voter, from: WireTrip.identity)
        #expect(try WireTrip(version: 0).receive(message) == .removeVoter(voter))
    }

    @Test func `replies arrive as they were sent`() throws {
        let contents: [RaftReply.Content] = [
            .done, .rejected(.notLeader), .rejected(.doesNotVote(voter)),
            .rejected(.votersAreFixed), .rejected(.timedOut),
        ]
        for content in contents {
            let answer = try WireTrip(version: 0).answer(
                RemoveRaftVoterRequest.self,
                RaftReply(content, leadership: WireTrip.leadership), to: .removeVoter(voter))
            #expect(answer == .reply(content, nil))
        }
    }

    @Test func `an administrator is told in Kafka's words`() {
        let reply = RaftReply(.rejected(.votersAreFixed), leadership: nil)
        #expect(
            RemoveRaftVoterRequest.response(reply, from: WireTrip.identity).errorMessage
                == "Cluster doesn't support removing voter because the kraft.version feature is 0")
    }

    @Test func `a request for another cluster, or without a voter, is refused`() {
        var request = RemoveRaftVoterRequest(voter, from: WireTrip.identity)
        request.voterDirectoryId = .zero
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request.clusterId = "another"
        #expect(request.refusal?.errorCode == ErrorCode.inconsistentClusterId.rawValue)
    }
}
