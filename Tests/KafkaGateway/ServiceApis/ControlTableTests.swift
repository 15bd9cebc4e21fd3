import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

/// The simulation `derived` checks whole rescalings.
@Suite struct ControlTableTests {
    let world: ApiWorld

    init() throws {
        world = try ApiWorld()
        try world.create("plain", partitions: 2)
        try world.create(
            "keyed", partitions: 2,
            configs: ["cleanup.policy": "compact", "strom.keys.partitioner": "murmur2"])
    }

    private func ask(
        _ action: TableAction, _ topic: String, count: Int32 = 0, validateOnly: Bool = false
    ) throws -> ControlTableResponse {
        try world.ask(ControlTable.self) { request in
            request = ControlTableRequest(action, topic: topic)
            request.partitionCount = count
            request.validateOnly = validateOnly
        }
    }

    @Test(arguments: [
        ("plain", Int32(4), "cleanup.policy=compact"), ("keyed", 3, "another multiple"),
        ("keyed", 2, "another multiple"),
    ])
    func `a rescaling that cannot work is refused with the reason`(
        topic: String, count: Int32, reason: String
    ) throws {
        let response = try ask(.rescale, topic, count: count)
        #expect(ErrorCode(rawValue: response.errorCode) == .policyViolation)
        #expect(response.errorMessage?.contains(reason) == true)
    }

    @Test func `a rescaling that was only validated cannot be cancelled`() throws {
        #expect(try ask(.rescale, "keyed", count: 4, validateOnly: true).errorCode == 0)
        #expect(try ErrorCode(rawValue: ask(.cancel, "keyed").errorCode) == .invalidRequest)
    }

    @Test func `a rescaling keeps the old count while it copies, and can be cancelled`() throws {
        let begun = try ask(.rescale, "keyed", count: 4)
        #expect([begun.partitionCount, begun.targetCount] == [2, 4])
        #expect(try ask(.cancel, "keyed").errorCode == 0)
        #expect(world.context.image.topics["keyed"]?.partitions.count == 2)
    }
}
