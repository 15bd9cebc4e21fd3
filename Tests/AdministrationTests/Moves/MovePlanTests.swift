import ClusterMetadata
import Encoding
import KafkaClient
import KafkaProtocol
import LogEngine
import Testing
import Text

@testable import Administration

struct MovePlanTests {
    private func layout(brokers: ClosedRange<Int32>, _ replicas: [[Int32]]) -> ClusterLayout {
        ClusterLayout(
            brokers: brokers.map { .init(id: $0, rack: nil) },
            partitions: replicas.enumerated().map { index, replicas in
                .init(
                    TopicPartition(
                        topic: "t", partition: PartitionIndex(rawValue: Int32(index))),
                    on: replicas, bytes: 1 << 20)
            })
    }

    @Test func `a plan tells what is copied, and its file has the format of Kafka's tool`() throws {
        var layout = layout(brokers: 1...2, [[1], [2, 1]])
        layout.replicate(times: 2)
        let plan = MovePlan(layout)
        #expect(plan.steps.map(\.partition) == [PartitionName("t", 0)])
        #expect(plan.steps.map(\.copies) == [1])
        let step = try #require(plan.steps.first)
        let replicas = step.to.map(String.init).joined(separator: ",")
        #expect(
            plan.file.text.filter { !$0.isWhitespace }
                == #"{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[\#(replicas)]}]}"#
        )
    }

    @Test func `only the partitions that were chosen change`() throws {
        let layout = layout(brokers: 1...3, [[1], [2], [1, 2, 3]])
        let chosen = [PartitionName("t", 1), PartitionName("t", 2)]
        let targets = try layout.replicated(chosen, times: 2)
        #expect(Set(targets.keys) == Set(chosen))
        #expect(targets.values.allSatisfy { $0?.count == 2 })
        #expect(throws: Failure.self) { try layout.replicated(chosen, times: 4) }
        #expect(layout.moving([chosen[0]: [3, 1]]).moves.map(\.replicas) == [[3, 1]])
    }
}
