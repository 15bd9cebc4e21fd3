import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing
@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct WriteShareGroupStateTests {
    @Test func `neither a write nor a summary of it is answered before its commit`() throws {
        let world = try ApiWorld.withShareState()
        let calls = [ShareStateCall(.write, world.shareStateKey, state: ShareState(startOffset: 5))]
        let write = try world.begin(WriteShareGroupState.self) { $0 = .init(calls) }
        let summary = try world.begin(ReadShareGroupStateSummary.self) { $0 = .init(calls) }
        #expect(write.answer == nil)
        #expect(summary.answer == nil)
        #expect(try world.answer(to: write).results[0].partitions[0].errorCode == 0)
        #expect(try world.answer(to: summary).results[0].partitions[0].startOffset == 5)
    }

    @Test func `an idle log shrinks to one snapshot and rests`() throws {
        let world = try ApiWorld.withShareState()
        try world.callState(WriteShareGroupState.self, ShareState(startOffset: 5))
        for _ in 0..<8 {
            world.pass(milliseconds: 300_000)
            world.broker.core.shareCoordinator.tidy(
                image: { world.broker.image }, now: world.context.now,
                wallTime: world.context.wallTime)
            world.settle()
        }
        #expect(try world.look(up: -2, in: TopicName.shareGroupState).offset == 2)
        #expect(try world.end(TopicName.shareGroupState) == 3)
    }
}
