import Bytes
import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct BrokerRegistrationTests {
    @Test(arguments: 2...4 as ClosedRange<Int16>)
    func `a broker is registered, fenced, where others reach it`(version: Int16) throws {
        let world = try ApiWorld()
        let response = try world.register(version: version)
        #expect(response.errorCode == 0)
        let broker = try #require(world.context.image.brokers[2])
        #expect(broker.isFenced)
        #expect(broker.epoch == response.brokerEpoch)
        #expect(broker.endpoint(named: "PLAINTEXT")?.host == "two.example")
        #expect(try world.register(version: version).brokerEpoch == response.brokerEpoch)
    }

    @Test func `a broker that was alone has a host from the first join on`() throws {
        let world = try ApiWorld()
        var host: String? { world.broker.image.brokers[1]?.endpoint(named: "PLAINTEXT")?.host }
        #expect(host == "")
        _ = try world.register()
        #expect(host == "one.example")
    }

    @Test func `who cannot take part is told why by Kafka's code`() throws {
        let world = try ApiWorld()
        func code(_ fill: (inout BrokerRegistration.Request) -> Void) throws -> ErrorCode {
            ErrorCode(rawValue: try world.register(fill).errorCode)
        }
        #expect(try code { $0.clusterId = "another" } == .inconsistentClusterId)
        #expect(try code { $0.isMigratingZkBroker = true } == .brokerIdNotRegistered)
        #expect(try code { $0.logDirs = [] } == .invalidRegistration)
        #expect(try code { $0.listeners = [] } == .invalidRegistration)
        #expect(try code { $0.features.removeLast() } == .unsupportedVersion)
        #expect(world.context.image.brokers.count == 1)

        let epoch = try world.register().brokerEpoch
        _ = try world.beat(epoch: epoch)
        let other = try code {
            $0.incarnationId = Uuid(high: 4, low: 4)
            $0.logDirs = [Uuid(high: 4, low: 5)]
        }
        #expect(other == .duplicateBrokerRegistration)
    }
}
