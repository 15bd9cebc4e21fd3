import Bytes
import ClusterBroker
import ClusterShares
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

/// The share group `g` at the start of the topic `t`, which has a batch of three records.
final class TestQueue {
    let world: ApiWorld
    let topic: Uuid
    /// The epoch of each member's next request.
    var epochs: [String: Int32] = [:]

    init(_ configure: (inout BrokerConfiguration) -> Void = { _ in }) throws {
        world = try ApiWorld {
            $0.shares.partitionCount = 1
            configure(&$0)
        }
        topic = try world.create("t")
        _ = try world.broker.topicCreator.createAutomatically(
            "__share_group_state", now: world.context.wallTime)
        _ = try world.produce(world.batch(["a", "b", "c"]), to: "t")
        reset(to: 0, stateEpoch: 1)
    }

    func reset(to start: Int64, stateEpoch: Int32) {
        let key = SharePartitionKey(groupID: "g", topicID: topic, partition: 0)
        world.broker.shareStates.initialize(
            key, stateEpoch: stateEpoch, startOffset: start, leaderEpoch: -1
        ) {
            #expect($0 == .none)
        }
        for _ in 0..<3 { commit() }
    }

    /// Syncs, and lets the coordinator answer.
    func commit() {
        while world.broker.syncs.runRound() {}
        world.broker.transactionDriver.driveTransactions(now: world.context.wallTime)
    }

    func answer<Response>(to held: ApiWorld.Held<Response>) throws -> Response? {
        for _ in 0..<8 where held.answer == nil {
            commit()
            try world.proceed(held)
        }
        return held.answer
    }

    func fetch(by member: String, version: Int16 = 2) throws -> ApiWorld.Held<ShareFetchResponse> {
        try world.begin(ShareFetch.self, version: version) { request in
            request.groupId = "g"
            request.memberId = member
            request.shareSessionEpoch = nextEpoch(of: member)
            request.maxWaitMs = 500
            request.maxRecords = 10
            request.batchSize = 10
            request.topics = [.init()]
            request.topics[0].topicId = topic
            request.topics[0].partitions = [.init()]
        }
    }

    /// The first offset, the last one and the delivery count of each range; nil while the fetch waits.
    func acquired(by held: ApiWorld.Held<ShareFetchResponse>) throws -> [[Int64]]? {
        try answer(to: held)?.responses.flatMap(\.partitions).flatMap(\.acquiredRecords).map {
            [$0.firstOffset, $0.lastOffset, Int64($0.deliveryCount)]
        }
    }

    func acknowledge(
        _ first: Int64, _ last: Int64, as types: [Int8], by member: String, version: Int16 = 2
    ) throws -> ApiWorld.Held<ShareAcknowledgeResponse> {
        try world.begin(ShareAcknowledge.self, version: version) { request in
            request.groupId = "g"
            request.memberId = member
            request.shareSessionEpoch = nextEpoch(of: member)
            var batch = ShareAcknowledgeRequest.Topics.Partitions.AcknowledgementBatches()
            batch.firstOffset = first
            batch.lastOffset = last
            batch.acknowledgeTypes = types
            request.topics = [.init()]
            request.topics[0].topicId = topic
            request.topics[0].partitions = [.init()]
            request.topics[0].partitions[0].acknowledgementBatches = [batch]
        }
    }

    private func nextEpoch(of member: String) -> Int32 {
        defer { epochs[member, default: 0] += 1 }
        return epochs[member] ?? 0
    }
}
