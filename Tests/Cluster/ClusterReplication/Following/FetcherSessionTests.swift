import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterMetadata
@testable import ClusterReplication

@Suite struct FetcherSessionTests {
    private let settings = BrokerConfiguration().replication

    private func key(_ partition: Int32) -> PartitionKey {
        PartitionKey(topic: Uuid(high: 1, low: 1), partition: partition)
    }

    private func position(_ offset: Int64) -> Replica.FetchPosition {
        Replica.FetchPosition(
            offset: Offset(rawValue: offset), startOffset: .zero,
            leaderEpoch: LeaderEpoch(rawValue: 4), lastEpoch: LeaderEpoch(rawValue: 3),
            highWatermark: .zero)
    }

    private func next(_ session: inout FetcherSession) -> (FetchRequest, [Int32]) {
        let request = session.request(by: 2, brokerEpoch: 7, settings)
        return (request, request.topics.flatMap(\.partitions).map(\.partition))
    }

    @Test func `a request names what has changed since the last one`() {
        var session = FetcherSession()
        for partition in 0..<3 as Range<Int32> { session.set(position(0), for: key(partition)) }
        var (request, named) = next(&session)
        #expect(named == [0, 1, 2])
        #expect(request.sessionId == 0)
        #expect(request.sessionEpoch == 0)
        #expect(request.replicaState.replicaId == 2)
        #expect(request.replicaState.replicaEpoch == 7)
        session.answered(id: 99)
        session.set(position(5), for: key(1))
        session.set(position(0), for: key(2))
        session.set(nil, for: key(0))
        (request, named) = next(&session)
        #expect(named == [1])
        #expect(request.sessionId == 99)
        #expect(request.sessionEpoch == 1)
        #expect(request.forgottenTopicsData.map(\.partitions) == [[0]])
        session.answered(id: 99)
        (request, named) = next(&session)
        #expect(named.isEmpty)
        #expect(request.forgottenTopicsData.isEmpty)
        #expect(request.sessionEpoch == 2)
    }

    @Test func `the next request changes no request that is still held`() {
        let other = PartitionKey(topic: Uuid(high: 2, low: 2), partition: 7)
        var session = FetcherSession()
        for changed in [other, key(1), key(0)] { session.set(position(0), for: changed) }
        let (first, _) = next(&session)
        session.set(position(5), for: other)
        let (second, named) = next(&session)
        #expect(first.topics.map { $0.partitions.map(\.partition) } == [[0, 1], [7]])
        #expect(first.topics.flatMap(\.partitions).allSatisfy { $0.fetchOffset == 0 })
        #expect(second.topics.map(\.topicId) == [other.topic])
        #expect(named == [7])
    }

    @Test func `a request has the storage of the last one`() {
        var session = FetcherSession()
        for partition in 0..<50 as Range<Int32> { session.set(position(0), for: key(partition)) }
        _ = next(&session)
        session.set(position(5), for: key(3))
        let (request, named) = next(&session)
        #expect(named == [3])
        #expect(request.topics[0].partitions.capacity >= 50)
    }

    @Test func `after a failure, or without a session, all partitions are named`() {
        var session = FetcherSession()
        for partition in 0..<2 as Range<Int32> { session.set(position(0), for: key(partition)) }
        _ = next(&session)
        session.answered(id: 0)
        #expect(next(&session).1 == [0, 1])
        session.answered(id: 5)
        session.reset()
        let (request, named) = next(&session)
        #expect(named == [0, 1])
        #expect(request.sessionId == 0)
        #expect(request.sessionEpoch == 0)
    }
}
