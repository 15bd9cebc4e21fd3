import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing
@testable import KafkaGateway

@Suite struct DescribeShareGroupOffsetsTests {
    @Test func `the lag leaves out finished records, as the metric does`() throws {
        let world = try ApiWorld.withShareState()
        _ = try world.produce(world.batch(["a", "b", "c", "d", "e"]), to: "t")
        try world.callState(
            WriteShareGroupState.self, ShareState(startOffset: 1, deliveryCompleteCount: 1))
        let response = try world.askShareGroups(DescribeShareGroupOffsets.self) { request in
            request.groups = [.init()]
            request.groups[0].groupId = "g"
            request.groups[0].topics = nil
        }
        #expect(response.groups[0].topics.first?.partitions.map(\.lag) == [3])
        #expect(world.broker.lagMeter.groupLags(now: world.context.wallTime).map(\.records) == [3])
    }
}
