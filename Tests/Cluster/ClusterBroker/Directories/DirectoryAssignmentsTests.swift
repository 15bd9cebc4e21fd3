import Bytes
import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata

@Suite struct DirectoryAssignmentsTests {
    @Test func `an image from before a replica was opened says nothing of its directory`() {
        var image = MetadataImage(clusterID: "c")
        var assignments = DirectoryAssignments()
        assignments.imageOffset = Offset(rawValue: 5)
        assignments.note(Uuid(high: 7, low: 7), of: PartitionKey(topic: .zero, partition: 0))
        assignments.drop(knownBy: image, on: 1)
        #expect(!assignments.isEmpty)
        image.offset = assignments.imageOffset
        assignments.drop(knownBy: image, on: 1)
        #expect(assignments.isEmpty)
    }
}
