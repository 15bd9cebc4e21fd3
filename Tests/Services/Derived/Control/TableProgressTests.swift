import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import Syscalls
import Testing

@testable import Deriving
@testable import ClusterFixtures

/// The simulation `derived` checks whole rescalings.
@Suite struct TableProgressTests {
    @Test(arguments: [nil, 0, 1] as [Int32?])
    func `a rescaling begins again if its parent or its hidden child has lost records`(
        partition: Int32?
    ) throws {
        let world = try BrokerWorld()
        let topic = try world.create(
            "t", configs: [("cleanup.policy", "compact"), ("strom.keys.partitioner", "murmur2")])
        let now = world.now
        try world.broker.controller.decide(now: now) { draft in
            Result { try draft.rescale("t", to: 2) }
        }.value.get()
        world.settle()
        if let partition { try world.countLoss(of: "t", partition: partition) }
        let before = try #require(Derivation(topic.id, in: world.broker.image))
        _ = try world.broker.controller.decide(now: now) { draft in
            var progress = TableProgress()
            return progress.proceed(before, in: &draft, now: Instant(nanoseconds: 0), now)
        }
        world.settle()
        let after = try #require(Derivation(topic.id, in: world.broker.image))
        #expect((after.firstEpoch > before.firstEpoch) == (partition != nil))
        #expect(after.partitions.map(\.own.lossCount) == [0])
    }
}
