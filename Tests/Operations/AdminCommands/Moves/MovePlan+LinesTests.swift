import Administration
import ClusterMetadata
import KafkaProtocol
import LogEngine
import Testing

@testable import AdminCommands
@testable import Commands

struct MovePlanLinesTests {
    @Test func `the last line tells what is copied`() {
        let name = TopicPartition(topic: "t", partition: PartitionIndex(rawValue: 0))
        var layout = ClusterLayout(
            brokers: [1, 2].map { .init(id: $0, rack: nil) },
            partitions: [.init(name, on: [1], bytes: 1 << 20)])
        layout.replicate(times: 2)
        let plan = MovePlan(layout)
        #expect(plan.lines.last == "1 partition changed, 1 MiB to copy")
    }
}
