import ClusterMetadata
import Configuration
import Iceberg
import KafkaMessages
import KafkaProtocol

/// Says how a table gets each record of a rescaled topic once, although a parent and its child both have it.
///
/// A table that is older than a rescaling has all earlier records from the parents, and begins in a child behind its
/// copies. An upsert table first moves the child's rows there from the parent. A younger table reads each child whole, and
/// passes over the parents' moved keys.
struct TableScaling {
    private let topic: TopicImage
    /// The number of partitions when the table was made; 0 if all were empty.
    private let firstCount: Int32

    init(of topic: TopicImage, _ metadata: TableMetadata) {
        self.topic = topic
        firstCount = Int32(metadata.firstEnds.count)
    }

    /// Tells a leader which of its records the table takes.
    func complete(_ request: inout PartitionRequest) {
        guard topic.isRescaled else { return }
        request.knownPartitionCount = firstCount
        request.copiedEnd = skippedEnd(of: request.index).rawValue
    }

    private func skippedEnd(of partition: Int32) -> Offset {
        partition < firstCount ? .zero : topic.copiedEnd(of: partition)
    }

    /// Whether the rows of a child are still in its parent's files.
    func lacksRows(_ partition: Int32, at pointer: LakeTable.Pointer) -> Bool {
        pointer.shape.isUpsert && pointer.position(partition).nextOffset < skippedEnd(of: partition)
    }

    /// Chooses the requests of a round; with `isComplete`, a partition that has none is at its end.
    ///
    /// A child takes over its rows when the table has all that its parent had at the switch. That changes the parent's
    /// files, which no other job of the round may do.
    func round(of requests: [PartitionRequest], from pointer: LakeTable.Pointer, isComplete: Bool)
        -> [PartitionRequest]
    {
        var parents: Set<Int32> = []
        let chosen: [PartitionRequest] = requests.compactMap { request in
            var request: PartitionRequest = request
            complete(&request)
            guard lacksRows(request.index, at: pointer),
                let (parent, end) = topic.scaling?.origin(of: request.index)
            else { return request }
            let hasAll: Bool =
                pointer.position(parent).nextOffset.rawValue >= end
                || isComplete && !requests.contains { $0.index == parent }
            guard hasAll, parents.insert(parent).inserted else { return nil }
            request.takesOverRows = true
            request.endOffset = end
            return request
        }
        return chosen.filter { !parents.contains($0.index) }
    }
}
