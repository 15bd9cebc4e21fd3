import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct AddRaftVoterRequestRaftTests {
    private let voter = Voter.example(3)

    private func message(waitsForCommit: Bool = false) -> AddRaftVoterRequest {
        AddRaftVoterRequest(
            voter.key, voter.endpoints, waitsForCommit: waitsForCommit, timeoutMs: 2000,
            from: WireTrip.identity)
    }

    private func raftRequest(waitsForCommit: Bool) -> RaftRequest {
        .addVoter(voter.key, voter.endpoints, waitsForCommit: waitsForCommit)
    }

    @Test func `a request arrives as it was sent`() throws {
        for waits in [false, true] {
            #expect(
                try WireTrip(version: 1).receive(message(waitsForCommit: waits))
                    == raftRequest(waitsForCommit: waits))
        }
        #expect(
            try WireTrip(version: 0).receive(message()) == raftRequest(waitsForCommit: true),
            "version 0 always waits")
    }

    @Test func `replies arrive as they were sent`() throws {
        let contents: [RaftReply.Content] = [
            .done, .rejected(.notLeader), .rejected(.alreadyVotes(voter.key)),
            .rejected(.votersAreFixed), .rejected(.timedOut), .rejected(.invalid),
        ]
        for content in contents {
            let answer = try WireTrip(version: 1).answer(
                AddRaftVoterRequest.self, RaftReply(content, leadership: WireTrip.leadership),
                to: raftRequest(waitsForCommit: false))
            #expect(answer == .reply(content, nil))
        }
    }

    @Test func `an administrator is told in Kafka's words`() {
        let reply = RaftReply(.rejected(.isBehind(voter.key)), leadership: nil)
        let response = AddRaftVoterRequest.response(reply, from: WireTrip.identity)
        #expect(response.errorCode == ErrorCode.requestTimedOut.rawValue)
        #expect(
            response.errorMessage
                == "Aborted add voter operation for ReplicaKey(id=3, directoryId="
                + "\(Uuid(high: 3, low: 7))) since it is lagging behind")
    }

    @Test func `a request for another cluster, or without a usable voter, is refused`() {
        var request = message()
        #expect(request.refusal == nil)
        request.listeners[0].name = "OTHER"
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request = message()
        request.voterDirectoryId = .zero
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request.clusterId = "another"
        #expect(request.refusal?.errorCode == ErrorCode.inconsistentClusterId.rawValue)
        #expect(
            request.refusal?.errorMessage
                == "The given id \"another\" doesn't match the cluster id \"cluster\"")
    }
}
