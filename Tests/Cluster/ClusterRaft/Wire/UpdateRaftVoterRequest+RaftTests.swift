import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct UpdateRaftVoterRequestRaftTests {
    private let voter = Voter.example(3)
    private let epoch = Epoch(rawValue: 7)

    private var message: UpdateRaftVoterRequest {
        UpdateRaftVoterRequest(voter, epoch: epoch, from: WireTrip.identity)
    }

    @Test func `a request arrives as it was sent`() throws {
        #expect(try WireTrip(version: 0).receive(message) == .updateVoter(voter, epoch: epoch))
    }

    private func answer(_ content: RaftReply.Content) throws -> QuorumAnswer {
        try WireTrip(version: 0).answer(
            UpdateRaftVoterRequest.self, RaftReply(content, leadership: WireTrip.leadership),
            to: .updateVoter(voter, epoch: epoch))
    }

    @Test func `replies arrive with the leader`() throws {
        let contents: [RaftReply.Content] = [
            .done, .rejected(.notLeader), .rejected(.doesNotVote(voter.key)), .rejected(.timedOut),
        ]
        for content in contents {
            #expect(try answer(content) == .reply(content, WireTrip.leadership))
        }
    }

    @Test func `a leader that cannot keep the data ends the matter`() throws {
        #expect(try answer(.rejected(.votersAreFixed)) == .reply(.done, WireTrip.leadership))
    }

    @Test func `a request for another cluster, or with impossible data, is refused`() {
        #expect(message.refusal == nil)
        var request = message
        request.kRaftVersionFeature.minSupportedVersion = 2
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request = message
        request.listeners = []
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request.clusterId = "another"
        #expect(request.refusal?.errorCode == ErrorCode.inconsistentClusterId.rawValue)
    }
}
