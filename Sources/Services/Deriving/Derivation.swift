import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol

/// The derived partitions of a topic that have their sources on one broker.
struct SourceLink: Hashable {
    let topic: Uuid
    let broker: Int32
}

/// What an image says of a topic's derived partitions and their sources.
struct Derivation: Equatable {
    /// A derived partition.
    struct Partition {
        let index: Int32
        let own: PartitionImage
        let sourceIndex: Int32
        let source: PartitionImage
    }

    let topic: TopicImage
    /// The input of a merged table, or the topic itself.
    let source: TopicImage
    /// Nil for a merged table.
    let attempt: TopicScaling.Attempt?
    /// Nil for a rescaling.
    let input: MergeInput?
    /// The topic's settings, so that two derivations also differ by those which its definition lacks.
    private let overrides: [String: String]

    /// Nil unless the topic is a merged table that is no mirror, or is being rescaled; nil also in a closed cluster.
    init?(_ id: Uuid, in image: MetadataImage) {
        guard let topic = image.topics[id], image.closure?.isClosed != true else { return nil }
        self.topic = topic
        attempt = topic.scaling?.attempt
        guard let source = attempt == nil ? image.input(of: topic.name) : topic,
            !topic.definition.isMirror, !source.definition.isMirror
        else { return nil }
        self.source = source
        input = source.definition.mergeInput
        overrides = image.overrides(of: .topic(topic.name))
    }

    var job: TableJob { TableJob(attempt == nil ? .merging : .rescaling, of: topic) }

    var partitions: [Partition] {
        (attempt?.children ?? 0..<Int32(topic.allPartitions.count)).compactMap(partition)
    }

    func partition(_ index: Int32) -> Partition? {
        let sourceIndex: Int32 = attempt.map { index % $0.children.lowerBound } ?? index
        guard attempt?.children.contains(index) ?? true, let own = topic.anyPartition(index),
            let source = source.anyPartition(sourceIndex)
        else { return nil }
        return Partition(index: index, own: own, sourceIndex: sourceIndex, source: source)
    }

    func partitions(ledBy broker: Int32) -> [Partition] {
        partitions.filter { $0.own.leader == broker }
    }

    /// The first leader epoch of the children, which tells this rescaling from earlier ones; -1 for a merged table.
    var firstEpoch: Int32 { attempt == nil ? -1 : topic.scaling?.firstEpoch ?? -1 }

    /// Returns the check of a parent's keys if this child makes it; after a first rescaling, no producer can misplace a key.
    func check(by partition: Partition) -> PlacementCheck? {
        guard let count = attempt?.children.lowerBound, partition.index < 2 * count,
            !topic.isRescaled,
            let hash = KeyPartitioner(rawValue: topic.definition.partitioning.rawValue)
        else { return nil }
        return PlacementCheck(
            PartitionKeyFilter(hash, partition: partition.sourceIndex, of: Int(count)))
    }

    /// Whether the input of a partition has lost records since it was last resumed.
    func hasLoss(_ partition: Partition) -> Bool {
        input.map { $0.resumption(of: partition.index).lossCount != partition.source.lossCount }
            ?? false
    }
}
