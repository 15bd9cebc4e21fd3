import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterMetadata

@Suite struct ClusterLayoutTests {
    static func partition(
        _ index: Int32, on replicas: [Int32], bytes: Int64 = 0
    ) -> ClusterLayout.Partition {
        .init(
            TopicPartition(topic: "t", partition: PartitionIndex(rawValue: index)), on: replicas,
            bytes: bytes)
    }

    @Test func `more replicas go to other racks first, and leaders are spread`() {
        var layout = ClusterLayout(
            brokers: [
                .init(id: 1, rack: "a"), .init(id: 2, rack: "a"), .init(id: 3, rack: "b"),
                .init(id: 4, rack: "b"),
            ], partitions: (0..<8).map { Self.partition($0, on: [1]) })
        layout.replicate(times: 2)
        #expect(layout.moves.count == 8)
        for partition in layout.partitions {
            #expect(partition.replicas.contains(1))
            #expect(!partition.replicas.contains(2))
        }
        #expect(layout.brokers[3]?.replicas == 4)
        #expect(layout.brokers[4]?.replicas == 4)
        #expect(layout.brokers.values.map(\.leaders).max() == 3)
    }

    @Test func `a broker is emptied where others can take its replicas`() {
        var layout = ClusterLayout(
            brokers: (1...3).map { .init(id: $0, rack: nil) },
            partitions: [
                Self.partition(0, on: [1, 2], bytes: 10), Self.partition(1, on: [2, 3]),
                Self.partition(2, on: [3, 2, 1]), Self.partition(3, on: [1, 3]),
            ])
        #expect(layout.vacate([2]).map(\.partition.rawValue) == [2])
        #expect(Set(layout.partitions[0].replicas) == [1, 3])
        #expect(Set(layout.partitions[1].replicas) == [1, 3])
        #expect(layout.partitions[2].replicas == [3, 2, 1])
        #expect(
            !layout.moves.contains {
                $0.name == layout.partitions[3].name && $0.replicas.contains(2)
            })
    }

    @Test func `brokers that are emptied together take nothing from each other`() {
        var layout = ClusterLayout(
            brokers: (1...4).map { .init(id: $0, rack: nil) },
            partitions: [
                Self.partition(0, on: [1, 2], bytes: 100), Self.partition(1, on: [4]),
                Self.partition(2, on: [3, 4]), Self.partition(3, on: [1, 3, 4]),
            ])
        #expect(layout.vacate([3, 4]).map(\.partition.rawValue) == [3])
        #expect(layout.partitions.prefix(3).allSatisfy { Set($0.replicas).isSubset(of: [1, 2]) })
    }
}
