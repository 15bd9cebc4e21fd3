import Configuration
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterFixtures
@testable import ClusterGroups
@testable import ClusterMetadata

@Suite struct ShareStartOffsetsTests {
    @Test func `a child gets no start while the coordinator of its parent is away`() throws {
        let world = try BrokerWorld { $0.shares.writeTimeoutMs = 0 }
        let now = world.now
        let id = try world.create(
            "t", configs: [("cleanup.policy", "compact"), ("strom.keys.partitioner", "murmur2")]
        ).id
        try world.broker.controller.decide(now: now) { draft in
            Result { try draft.rescale("t", to: 2) }
        }.value.get()
        world.settle()
        let topic = try #require(world.broker.image.topics[id])
        _ = try world.broker.controller.decide(now: now) {
            $0.switchPartitions(of: topic, at: [9], now: now)
        }
        world.settle()
        let child = PartitionSet([(topicID: id, partitions: [1])])
        let starts = ShareStartOffsets(world.broker.core, states: world.broker.shareStates)
        let isCertain = Lock<Bool?>(nil)
        starts.find(for: ShareStatePlan(partitions: child, stateEpoch: 1, added: child), of: "g") {
            _, answer in isCertain.withLock { $0 = answer }
        }
        for _ in 0..<2 { world.broker.transactionDriver.driveTransactions(now: now) }
        withExtendedLifetime(starts) { #expect(isCertain.withLock { $0 } == false) }
    }
}
