import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AlterConfigsTests {
    @Test(arguments: AlterConfigs.versions)
    func `the whole set is replaced: what is left out falls back`(version: Int16) throws {
        let world = try ApiWorld()
        try world.create("t", configs: ["retention.ms": "1", "max.message.bytes": "2000"])
        func code(_ type: Int8, _ name: String, _ value: String?) throws -> Int16 {
            try world.ask(AlterConfigs.self, version: version) { request in
                var resource = AlterConfigsRequest.Resources()
                resource.resourceType = type
                resource.resourceName = name
                resource.configs = [.init()]
                resource.configs[0].name = "max.message.bytes"
                resource.configs[0].value = value
                request.resources = [resource]
            }.responses[0].errorCode
        }
        #expect(try code(2, "t", "3000") == 0)
        let overrides = world.context.image.overrides(of: .topic("t"))
        #expect(overrides == ["max.message.bytes": "3000"])
        #expect(try code(2, "t", "many") == 40)
        #expect(try code(2, "t", nil) == 42)
        #expect(try code(2, "nowhere", "1") == 3)
        #expect(try code(8, "1", "1") == 42)
        #expect(world.context.image.overrides(of: .topic("t")) == overrides)
    }

    @Test func `what is not on the disk in time is told to be late`() throws {
        let world = try ApiWorld()
        let held = try world.begin(AlterConfigs.self) { request in
            var resource = AlterConfigsRequest.Resources()
            resource.resourceType = 4
            resource.configs = [.init()]
            resource.configs[0].name = "log.cleaner.backoff.ms"
            resource.configs[0].value = "5"
            request.resources = [resource]
        }
        world.pass(milliseconds: 30_000)
        try world.proceed(held)
        #expect(held.answer?.responses.map(\.errorCode) == [7])
    }
}
