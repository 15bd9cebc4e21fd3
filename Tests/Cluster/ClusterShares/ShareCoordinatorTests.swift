import Configuration
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures
@testable import ClusterMetadata
@testable import ClusterShares

@Suite struct ShareCoordinatorTests {
    @Test func `an image from before the leadership neither removes state nor admits a call`()
        throws
    {
        let world = try BrokerWorld { $0.shares.partitionCount = 1 }
        let shares = world.broker.core.shareCoordinator
        _ = try world.broker.topicCreator.createAutomatically(
            TopicName.shareGroupState, now: world.now)
        world.settle()
        let old = world.broker.image
        let key = SharePartitionKey(groupID: "g", topicID: try world.create("t").id, partition: 0)
        func answer(to call: ShareStateCall, in image: MetadataImage) -> ShareStateAnswer {
            shares.perform(call, at: 0, in: image, now: world.now).answer
        }
        let start = ShareStateCall(
            .initialize, key, state: ShareState(stateEpoch: 1, startOffset: 4))
        #expect(answer(to: start, in: world.broker.image).code == ErrorCode.none)
        world.settle()
        try world.countLoss(of: TopicName.shareGroupState)
        let now = Instant(nanoseconds: 0)
        _ = shares.load(now: now)
        shares.tidy(image: { old }, now: now, wallTime: world.now)
        #expect(
            answer(to: ShareStateCall(.delete, key), in: old).code == .coordinatorLoadInProgress)
        #expect(
            answer(to: ShareStateCall(.summarize, key), in: world.broker.image).state.startOffset
                == 4)
    }
}
