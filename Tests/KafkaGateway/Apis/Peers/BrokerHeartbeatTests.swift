import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct BrokerHeartbeatTests {
    @Test(arguments: BrokerHeartbeat.versions)
    func `a broker takes part after its heartbeat, and ends when it may`(version: Int16) throws {
        let world = try ApiWorld()
        let epoch = try world.register().brokerEpoch
        let early = try world.beat(epoch: epoch, version: version) {
            $0.currentMetadataOffset = epoch - 1
        }
        #expect(early.errorCode == 0)
        #expect(!early.isCaughtUp)
        #expect(early.isFenced)
        let answer = try world.beat(epoch: epoch, version: version)
        #expect(answer.isCaughtUp)
        #expect(!answer.isFenced)
        #expect(!answer.shouldShutDown)
        #expect(world.context.image.liveBrokers.map(\.id) == [1, 2])
        let last = try world.beat(epoch: epoch, version: version) { $0.wantShutDown = true }
        #expect(last.shouldShutDown)
        #expect(last.isFenced)
        #expect(world.context.image.liveBrokers.map(\.id) == [1])
    }

    @Test func `an earlier incarnation is told so`() throws {
        let world = try ApiWorld()
        let epoch = try world.register().brokerEpoch
        let response = try world.beat(epoch: epoch - 1)
        #expect(ErrorCode(rawValue: response.errorCode) == .staleBrokerEpoch)
    }

    @Test func `a broker that falls silent is fenced by the upkeep`() throws {
        let world = try ApiWorld()
        _ = try world.beat(epoch: try world.register().brokerEpoch)
        for _ in 0..<24 {
            world.pass(milliseconds: 500)
            world.settle()
        }
        world.settle()
        #expect(world.context.image.liveBrokers.map(\.id) == [1])
    }
}
