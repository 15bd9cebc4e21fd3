import Configuration
import KafkaMessages
import KafkaProtocol
import ServiceApis
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct ApiVersionsTests {
    @Test(arguments: ApiVersions.versions)
    func `all that is answered is told, and Produce from version 0 on`(version: Int16) throws {
        let world = try ApiWorld()
        let response = try world.ask(ApiVersions.self, version: version) { request in
            request.clientSoftwareName = "kcat"
            request.clientSoftwareVersion = "1.7.1"
        }
        #expect(response.errorCode == 0)
        #expect(
            response.apiKeys.count
                == ApiTable.withServices.announced(to: world.connection, in: world.context).count)
        let produce = response.apiKeys.first { $0.apiKey == 0 }
        #expect(produce?.minVersion == 0)
        #expect(produce?.maxVersion == 13)
        guard version >= 3 else { return }
        #expect(world.connection.clientSoftwareName == "kcat")
        #expect(response.finalizedFeatures.contains { $0.name == "metadata.version" })
        #expect(version >= 4 || response.supportedFeatures.allSatisfy { $0.minVersion > 0 })
        #expect(response.finalizedFeaturesEpoch >= 0)
    }

    @Test(arguments: [false, true])
    func `a relay tells of the versions of Kafka 4,4 once its target must have them`(
        isUpgraded: Bool
    ) throws {
        let world = try ApiWorld { $0.membership.upgradesFeatures = isUpgraded }
        let address = SocketAddress(ip: .loopback4, port: 19092)
        func highest(relayingTo target: Int32?) -> Int16? {
            let client = ConnectionInfo(
                listener: "PLAINTEXT", localAddress: address, peerAddress: address,
                relayingTo: target)
            return ApiTable.withServices.announced(to: client, in: world.context).first {
                $0.apiKey == 28
            }?.maxVersion
        }
        #expect(highest(relayingTo: nil) == 6)
        #expect(highest(relayingTo: 2) == (isUpgraded ? 6 : 5))
    }

    @Test func `brokers' own APIs are told to peers, and to those who come to a controller`() throws
    {
        let world = try ApiWorld.withCollector()
        func keys(_ software: String, forControllers: Bool = false) throws -> Set<Int16> {
            let address = world.connection.localAddress
            let connection = ConnectionInfo(
                listener: "L", localAddress: address, peerAddress: address,
                isForControllers: forControllers)
            let response = try world.ask(ApiVersions.self, on: connection) { request in
                request.clientSoftwareName = software
                request.clientSoftwareVersion = "1"
            }
            return Set(response.apiKeys.map(\.apiKey))
        }
        let (produce, heartbeat, describeQuorum) = (0, 63, 55) as (Int16, Int16, Int16)
        let client = try keys("kcat")
        #expect(client.isSuperset(of: [produce, describeQuorum]))
        #expect(!client.contains(heartbeat))
        let tool = try keys("kcat", forControllers: true)
        #expect(tool.isSuperset(of: [heartbeat, describeQuorum]))
        #expect(!tool.contains(produce))
        #expect(client.union(tool).allSatisfy { $0 < 10_000 })
        #expect(try keys("strom").contains(ApiKey.describeNode.rawValue))
        let peer = try keys("strom-peer")
        #expect(peer == Set(ApiTable.withServices.rows.map(\.key.rawValue)))
    }

    @Test func `of a long name the beginning is kept`() throws {
        let world = try ApiWorld()
        let response = try world.ask(ApiVersions.self) { request in
            request.clientSoftwareName = String(repeating: "x", count: 30_000)
            request.clientSoftwareVersion = "1." + String(repeating: "0", count: 30_000)
        }
        #expect(response.errorCode == 0)
        #expect(world.connection.clientSoftwareName == String(repeating: "x", count: 64))
        #expect(world.connection.clientSoftwareVersion == "1." + String(repeating: "0", count: 62))
    }

    @Test(arguments: [
        ("x", true), ("7", true), ("a-b.c", true), ("a--b", true), ("", false), ("-x", false),
        ("x.", false), ("a b", false), ("a_b", false), ("é", false),
    ])
    func `what the client calls itself must fit the pattern`(name: String, isFit: Bool) throws {
        let world = try ApiWorld()
        for isVersion in [false, true] {
            let response = try world.ask(ApiVersions.self, version: 3) { request in
                request.clientSoftwareName = isVersion ? "x" : name
                request.clientSoftwareVersion = isVersion ? name : "x"
            }
            #expect(response.errorCode == (isFit ? 0 : 42))
        }
    }
}
