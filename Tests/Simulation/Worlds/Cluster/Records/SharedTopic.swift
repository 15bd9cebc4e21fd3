internal import Bytes
internal import ClusterMetadata
internal import KafkaProtocol
internal import LogEngine

/// The topic that the clients of a simulated cluster write and read.
struct SharedTopic: Sendable {
    static let name = "records"
    static let copies: Int16 = 3
    /// The partition whose offsets groups commit.
    static let source = TopicPartition(name, 0)

    let name: String
    let id: Uuid
    let partitionCount: Int32
    let minInsyncReplicas: Int
    /// The numbers of its idempotent producers, which no other topic has.
    let producers: Range<Int>
    /// Asks who leads its partitions.
    let metadataRequest: EncodedRequest<[Int32: PartitionRoute]>

    init(
        _ name: String, in image: MetadataImage, minInsyncReplicas: Int,
        producers: Range<Int> = 0..<0
    ) {
        guard let topic = image.topics[name] else { preconditionFailure("there is no \(name)") }
        self.name = name
        id = topic.id
        partitionCount = Int32(topic.allPartitions.count)
        self.minInsyncReplicas = minInsyncReplicas
        self.producers = producers
        metadataRequest = PartitionRoute.request(for: topic.id)
    }

    var partitions: Range<Int32> { 0..<partitionCount }
}
