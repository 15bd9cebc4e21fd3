import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct FetchSnapshotRequestRaftTests {
    private let snapshot = LogPosition(epoch: Epoch(rawValue: 3), offset: LogOffset(rawValue: 40))

    private func raftRequest(by replica: ReplicaKey?) -> RaftRequest {
        .fetchSnapshot(snapshot, from: 5, by: replica, epoch: Epoch(rawValue: 7))
    }

    private func message(by replica: ReplicaKey?) -> FetchSnapshotRequest {
        FetchSnapshotRequest(
            snapshot, from: 5, by: replica, epoch: Epoch(rawValue: 7), WireTrip.identity)
    }

    @Test func `a request arrives as it was sent`() throws {
        let replica = Voter.example(2).key
        let bare = ReplicaKey(id: replica.id, directory: nil)
        let newest = WireTrip(version: 1)
        #expect(try newest.receive(message(by: replica)) == raftRequest(by: replica))
        #expect(try newest.receive(message(by: nil)) == raftRequest(by: nil))
        #expect(try WireTrip(version: 0).receive(message(by: replica)) == raftRequest(by: bare))
    }

    private func answer(
        _ content: RaftReply.Content, version: Int16 = 1, bytes: [UInt8] = [], fileSize: Int64 = 0
    ) throws -> QuorumAnswer {
        try WireTrip(version: version).answer(
            FetchSnapshotRequest.self, RaftReply(content, leadership: WireTrip.leadership),
            to: raftRequest(by: nil)
        ) { response in
            response.setBytes(.bytes(bytes), fileSize: fileSize)
        }
    }

    @Test(arguments: [0, 1] as [Int16]) func `a chunk arrives with its place in the file`(
        version: Int16
    ) throws {
        let leadership = version == 0 ? WireTrip.bareLeadership : WireTrip.leadership
        let answer = try answer(
            .chunk(SnapshotChunk(snapshot: snapshot, position: 5)), version: version,
            bytes: [1, 2, 3], fileSize: 8)
        let chunk = SnapshotChunk(snapshot: snapshot, position: 5, count: 3, size: 8)
        #expect(
            answer == .reply(RaftReply(.chunk(chunk), leadership: leadership), payload: [1, 2, 3]))
    }

    @Test func `a chunk that does not fit into the file is an error`() throws {
        for (position, fileSize) in [(6, 8), (9, 8), (-1, 8), (.max, .max)] as [(Int64, Int64)] {
            let content = RaftReply.Content.chunk(
                SnapshotChunk(snapshot: snapshot, position: position))
            #expect(
                try answer(content, bytes: [1, 2, 3], fileSize: fileSize)
                    == .reply(.rejected(.invalid), WireTrip.leadership))
        }
    }

    @Test func `errors arrive as they were sent`() throws {
        for error in [RaftError.snapshotNotFound, .notLeader, .fencedEpoch] {
            #expect(
                try answer(.rejected(error)) == .reply(.rejected(error), WireTrip.leadership))
        }
    }

    @Test func `a request for another partition is refused by its name`() throws {
        var request = message(by: nil)
        request.topics[0].name = "t"
        let partition = try #require(request.refusal?.topics.first?.partitions.first)
        #expect(partition.errorCode == ErrorCode.unknownTopicOrPartition.rawValue)
        #expect(request.refusal?.topics.first?.name == "t")
        request.topics = []
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request.clusterId = "another"
        #expect(request.refusal?.errorCode == ErrorCode.inconsistentClusterId.rawValue)
    }
}
