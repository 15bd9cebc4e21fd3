import Bytes
import KafkaMessages
import Testing

@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct MetadataImage_ReplayTests {
    private let id = Uuid(high: 1, low: 1)

    private func image(after records: [MetadataRecord]) -> MetadataImage {
        var image = MetadataImage(clusterID: "")
        for record in records { image.apply(record) }
        return image
    }

    @Test func `the records of a transaction count when it ends, all at once`() {
        let begun: [MetadataRecord] = [
            .beginTransaction(.init()), .topic(.init(name: "t", id: id)),
            .featureLevel(.init(name: "f", level: 1)),
        ]
        #expect(image(after: begun).snapshot.isEmpty)
        let ended = image(after: begun + [.endTransaction(.init())])
        #expect(ended.topics["t"] != nil)
        #expect(ended.features == ["f": 1])
    }

    @Test func `an aborted transaction leaves nothing, and what comes after it counts`() {
        let image = image(after: [
            .topic(.init(name: "before", id: id)), .beginTransaction(.init()),
            .topic(.init(name: "within", id: Uuid(high: 1, low: 2))), .abortTransaction(.init()),
            .topic(.init(name: "after", id: Uuid(high: 1, low: 3))),
        ])
        #expect(image.topics.sortedNames == ["after", "before"])
    }

    @Test func `a transaction tells of the topics that it removes`() {
        var image = image(after: [.topic(.init(name: "t", id: id)), .beginTransaction(.init())])
        var removal = RemoveTopicRecord()
        removal.topicId = id
        #expect(image.apply(.removeTopic(removal)).removedTopics.isEmpty)
        #expect(image.apply(.endTransaction(.init())).removedTopics.map(\.name) == ["t"])
    }

    @Test func `eligible leaders are forgotten in one topic or in all`() {
        var records: [MetadataRecord] = []
        for (number, name) in ["a", "b", "c"].enumerated() {
            let id = Uuid(high: 1, low: UInt64(number))
            var partition = PartitionRecord()
            partition.partitionId = 0
            partition.partitionEpoch = 0
            partition.topicId = id
            partition.eligibleLeaderReplicas = name == "c" ? nil : [1]
            records += [.topic(.init(name: name, id: id)), .partition(partition)]
        }
        func epochs(afterClearing name: String) -> [Int32] {
            var clearing = ClearElrRecord()
            clearing.topicName = name
            let image = image(after: records + [.clearEligibleLeaders(clearing)])
            return ["a", "b", "c"].map { image.topics[$0]?.partitions[0].partitionEpoch ?? -1 }
        }
        #expect(epochs(afterClearing: "a") == [1, 0, 0])
        #expect(epochs(afterClearing: "") == [1, 1, 0])
    }
}
