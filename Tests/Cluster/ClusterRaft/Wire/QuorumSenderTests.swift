import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterMetadata
@testable import ClusterRaft

@Suite struct QuorumSenderTests {
    private func carries<Request: QuorumRequest>(_ message: Request) -> Bool {
        let history = MetadataHistory(
            birth: ClusterIncarnation(id: Uuid(high: 2, low: 2), offset: Offset(rawValue: 5)),
            end: Offset(rawValue: 9),
            last: MetadataHistory.Batch(epoch: LeaderEpoch(rawValue: 3), checksum: .max))
        return [history, MetadataHistory()].allSatisfy { history in
            let sender = QuorumSender(node: 3, incarnation: Uuid(high: 1, low: 1), history: history)
            var request = message
            request.quorumSender = sender
            return message.quorumSender == nil && request.quorumSender == sender
        }
    }

    @Test func `all requests in which a node speaks for itself have its incarnation and history`() {
        #expect(carries(VoteRequest()))
        #expect(carries(UpdateRaftVoterRequest()))
        #expect(carries(BeginQuorumEpochRequest()))
        #expect(carries(EndQuorumEpochRequest()))
        #expect(carries(FetchRequest()))
        #expect(carries(FetchSnapshotRequest()))
    }
}
