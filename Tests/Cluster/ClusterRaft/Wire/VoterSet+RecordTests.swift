import Bytes
import KafkaMessages
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct VoterSetRecordTests {
    @Test func `a set of voters survives the way through its record`() throws {
        let set = VoterSet([
            .example(1),
            Raft.Voter(
                key: ReplicaKey(id: NodeID(rawValue: 2), directory: nil), endpoints: [],
                versions: 0...0),
        ])
        let record = VotersRecord(set)
        #expect(record.voters[1].voterDirectoryId == .zero)
        #expect(try VoterSet(record) == set)
    }

    @Test func `a record without voters, or with an empty range of versions, is malformed`() {
        #expect(throws: MalformedMessage.self) { try VoterSet(VotersRecord()) }
        var record = VotersRecord(VoterSet([.example(1)]))
        record.voters[0].kRaftVersionFeature.minSupportedVersion = 2
        #expect(throws: MalformedMessage.self) { try VoterSet(record) }
    }
}
