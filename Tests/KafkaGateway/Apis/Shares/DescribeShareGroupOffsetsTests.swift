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

@Suite struct DescribeShareGroupOffsetsTests {
    @Test func `the lag leaves out finished records, as the metric does`() throws {
        let world = try ApiWorld.withShareState()
        _ = try world.produce(world.batch(["a", "b", "c", "d", "e"]), to: "t")
        try world.callState(
            WriteShareGroupState.self, ShareState(startOffset: 1, deliveryCompleteCount: 1))
        #expect(try world.shareLags() == [3])
        #expect(
            world.broker.lagMeter.measure().map(\.lag) == [3])
    }

    @Test func `the lag of a group without members counts the records of an added partition`()
        throws
    {
        let world = try ApiWorld.withShareState()
        #expect(try world.grow("t", to: 3) == 0)
        _ = try world.produce(world.batch(["a", "b"]), to: "t", partition: 2)
        #expect(try world.shareLags() == [0, 2])
        let lags = world.broker.lagMeter.measure()
        #expect(lags.map(\.lag) == [0, 2])
    }
}
