import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterRaft
@testable import Raft

@Suite struct FetchRequestRaftTests {
    private func fetch(by replica: ReplicaKey? = Voter.example(2).key) -> RaftRequest.Fetch {
        RaftRequest.Fetch(
            epoch: Epoch(rawValue: 7), replica: replica,
            log: LogPosition(epoch: Epoch(rawValue: 6), offset: LogOffset(rawValue: 10)),
            highWatermark: LogOffset(rawValue: 9), waitMs: 500)
    }

    @Test func `a fetch arrives as it was sent`() throws {
        for replica in [Voter.example(2).key, nil] {
            let fetch = fetch(by: replica)
            let request = FetchRequest(fetch, from: WireTrip.identity)
            #expect(try WireTrip(version: 18).receive(request) == .fetch(fetch))
        }
    }

    /// Version 12 names the topic, 14 has the replica's id at its old place, and only 17 and 18 have
    /// the directory and the high watermark.
    @Test(arguments: [12, 14, 16, 17] as [Int16]) func `older versions leave out what they lack`(
        version: Int16
    ) throws {
        let request = FetchRequest(fetch(), from: WireTrip.identity)
        let received = try WireTrip(version: version).receive(request)
        guard case .fetch(let fetch) = received else { throw UnexpectedRequest() }
        #expect(fetch.log == self.fetch().log)
        #expect(fetch.replica?.id == NodeID(rawValue: 2))
        #expect((fetch.replica?.directory != nil) == (version >= 17))
        #expect(fetch.highWatermark == LogOffset(rawValue: .max))
    }

    @Test func `a request for another cluster, topic or partition is refused`() {
        let sound = FetchRequest(fetch(), from: WireTrip.identity)
        #expect(sound.refusal == nil)
        var request = sound
        request.clusterId = "another"
        #expect(request.refusal?.errorCode == ErrorCode.inconsistentClusterId.rawValue)
        request = sound
        request.topics[0].topicId = Uuid(high: 1, low: 1)
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request = sound
        request.topics[0].partitions[0].partition = 1
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
        request = sound
        request.maxWaitMs = -1
        #expect(request.refusal?.errorCode == ErrorCode.invalidRequest.rawValue)
    }
}
