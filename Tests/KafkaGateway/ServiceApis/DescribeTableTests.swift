import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct DescribeTableTests {
    @Test func `a broker tells its URL and the sizes of its replicas`() throws {
        let world = try ApiWorld { $0.admin.advertisedURL = "http://one:9644" }
        try world.create("t", partitions: 2)
        let batch = world.batch(["a"])
        _ = try world.produce(batch, to: "t", partition: 1)
        let response = try world.ask(DescribeTable.self) { $0.topic = "t" }
        #expect(response.apiUrl == "http://one:9644")
        #expect(response.partitions.map(\.sizeBytes) == [0, Int64(batch.count)])
        let one = try world.ask(DescribeTable.self) { ($0.topic, $0.onlyPartition) = ("t", 1) }
        #expect(one.partitions.map(\.index) == [1])
        let absent = try world.ask(DescribeTable.self) { $0.topic = "u" }
        #expect(absent.errorCode == ErrorCode.unknownTopicOrPartition.rawValue)
    }
}
