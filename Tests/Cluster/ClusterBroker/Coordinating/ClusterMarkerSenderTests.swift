import Bytes
import EventLoop
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterCoordination
@testable import ClusterMetadata
@testable import ClusterPeers
@testable import ClusterTransactions
@testable import ClusterFixtures

/// A transaction with a partition on this broker and two on another one.
@Suite struct ClusterMarkerSenderTests {
    @Test(arguments: [
        ErrorCode.none, .invalidProducerEpoch, .transactionCoordinatorFenced,
    ])
    func `a transaction ends when another broker has answered for its partitions`(
        code: ErrorCode
    ) throws {
        let producerID = Lock<Int64>(-1)
        let requests = Lock(0)
        let peer = try ScriptedPeer { connection in
            try connection.offer((WriteTxnMarkersRequest.apiKey, 1...2))
            while true {
                let request = try connection.next()
                requests.withLock { $0 += 1 }
                let answer = Self.answer(producerID.withLock { $0 }, [1, 2], code)
                try connection.answer(request, answer)
            }
        }
        defer { peer.stop() }
        let world = try TransactedWorld(hasNetwork: true)
        defer { world.broker.broker.core.member.peers.stop() }
        try world.meet(2, at: peer.address)
        try world.createTopic("far", on: [world.broker.broker.nodeID, 2, 2])

        let producer = try world.begin()
        producerID.withLock { $0 = producer.id.rawValue }
        _ = try world.partition.add(
            (0..<3).map { TransactedWorld.place($0, of: "far") }, to: TransactedWorld.id,
            by: producer, clientVersion: 2, now: world.clock, wallTime: world.broker.now)
        try world.end(by: producer, commits: true)
        world.broker.settle()
        world.drive()
        #expect(try world.state() == .prepareCommit)
        while try world.state() != .completeCommit {
            try world.broker.broker.transactions.driver.wait()
            world.drive()
            world.broker.settle()
        }
        #expect(try world.story(0, of: "far") == ["commit 1"])
        #expect(requests.withLock { $0 } == 1)
    }

    private static func answer(
        _ producerID: Int64, _ partitions: [Int32], _ code: ErrorCode
    ) -> WriteTxnMarkersResponse {
        var topic = WriteTxnMarkersResponse.Markers.Topics()
        topic.name = "far"
        topic.partitions = partitions.map { index in
            var partition = WriteTxnMarkersResponse.Markers.Topics.Partitions()
            partition.partitionIndex = index
            partition.errorCode = code.rawValue
            return partition
        }
        var marker = WriteTxnMarkersResponse.Markers()
        marker.producerId = producerID
        marker.topics = [topic]
        var response = WriteTxnMarkersResponse()
        response.markers = [marker]
        return response
    }

    @Test func `a request has one entry for each transaction`() throws {
        func task(_ producer: Int64, _ topic: String, _ index: Int32) -> MarkerOrder {
            let task = MarkerTask(
                partition: TransactedWorld.place(index, of: topic),
                producer: ProducerIdentity(
                    id: ProducerID(rawValue: producer), epoch: ProducerEpoch(rawValue: 3)),
                marker: TransactionMarker(isCommit: producer == 7, coordinatorEpoch: 5),
                transactionVersion: 2, decidedAt: Offset(rawValue: 10 * producer))
            return MarkerOrder(
                task, to: 2, of: Uuid(high: 1, low: topic == "a" ? 1 : 2),
                in: LeaderEpoch(rawValue: 4 + index))
        }
        let request = WriteTxnMarkersRequest([
            task(7, "a", 0), task(7, "a", 2), task(7, "b", 1), task(8, "a", 0),
        ])
        #expect(request.markers.map(\.producerId) == [7, 8])
        #expect(request.markers.map(\.transactionResult) == [true, false])
        #expect(request.markers.allSatisfy { $0.producerEpoch == 3 && $0.coordinatorEpoch == 5 })
        #expect(request.markers.allSatisfy { $0.transactionVersion == 2 })
        #expect(request.markers[0].topics.map(\.name) == ["a", "b"])
        #expect(request.markers[0].topics.map(\.partitionIndexes) == [[0, 2], [1]])
        #expect(request.markers[0].topics.map(\.leaderEpochs) == [[4, 6], [5]])
        #expect(request.markers[0].topics.map(\.topicId) == [1, 2].map { Uuid(high: 1, low: $0) })
        #expect(request.markers.map(\.decidedAt) == [70, 80])
    }
}

extension TransactedWorld {
    /// Adds a broker to the cluster that is reached at this address.
    func meet(_ id: Int32, at address: PeerAddress) throws {
        let controller = broker.broker.controller
        let registration = Registration(
            id: id, incarnation: Uuid(high: 1, low: UInt64(id)),
            endpoints: [
                Endpoint(
                    name: "PLAINTEXT", host: address.host, port: address.port, securityProtocol: 0)
            ], rack: nil, directories: [Uuid(high: 2, low: UInt64(id))])
        let epoch = try controller.register(registration, now: broker.now).value
        _ = try controller.unfence(id, epoch: epoch, now: broker.now)
        broker.settle()
    }

    /// Creates a topic whose partitions are on these brokers.
    func createTopic(_ name: String, on brokers: [Int32]) throws {
        let assignments = brokers.enumerated().map { (Int32($0), [$1]) }
        let decision = try broker.broker.controller.createTopics(
            [NewTopic(name: name, assignments: assignments)], now: broker.now)
        _ = try decision.value[0].result.get()
        broker.settle()
    }
}
