import Bytes
import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterReplication

@Suite struct RetiredNameTests {
    private func partition(_ topic: String, _ number: Int32) -> TopicPartition {
        TopicPartition(topic: topic, partition: PartitionIndex(rawValue: number))
    }

    @Test func `a name is Kafka's, and tells which partition it was`() throws {
        let orders = partition("orders", 3)
        let name = RetiredName(partition: orders, topicID: Uuid(high: 1, low: 2), kind: .deleted)
        #expect("\(name)" == "orders-3.\(Uuid(high: 1, low: 2))-delete")
        #expect(RetiredName.stem(ofDeleted: "\(name)") == RetiredName.stem(of: orders))
        #expect(RetiredName.stem(ofDeleted: "orders-3") == nil)
        #expect(RetiredName.stem(ofDeleted: "orders-3.\(Uuid.zero)-stray") == nil)
    }

    @Test func `the longest names fit into a file system, and none is taken for another`() {
        let long = String(repeating: "t", count: 248)
        let partitions = ["a", "b"].flatMap { end in
            [0, 1, .max].map { partition(long + end, $0) }
        }
        let names = partitions.map { RetiredName(partition: $0, topicID: .zero, kind: .deleted) }
        #expect(names.allSatisfy { "\($0)".utf8.count <= 255 })
        #expect(Set(partitions.map(RetiredName.stem(of:))).count == partitions.count)
    }
}
