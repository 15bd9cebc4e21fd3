import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import StorageSimulation
import Telemetry
import Testing
@testable import KafkaGateway

extension FetchRequest.Topics {
    /// Partitions and the offsets from which on they are read.
    init(_ topic: String, _ partitions: [(Int32, Int64)]) {
        self.init()
        self.topic = topic
        self.partitions = partitions.map { index, offset in
            var partition = Partitions()
            partition.partition = index
            partition.fetchOffset = offset
            partition.partitionMaxBytes = 1 << 20
            return partition
        }
    }
}

extension ApiWorld {
    /// One partition's part of an answer; without waiting.
    func fetch(
        _ topic: String, from offset: Int64, version: Int16 = 12, current: Int32 = -1,
        fetched: Int32 = -1
    ) throws -> FetchResponse.Responses.Partitions? {
        let response = try ask(Fetch.self, version: version) { request in
            var asked = FetchRequest.Topics(topic, [(0, offset)])
            asked.partitions[0].currentLeaderEpoch = current
            asked.partitions[0].lastFetchedEpoch = fetched
            request.topics = [asked]
        }
        return response.responses.first?.partitions.first
    }

    /// The header of the first batch in a topic, as it is stored.
    func fetched(_ topic: String) throws -> RecordBatchHeader? {
        let image = try #require(broker.image.topics[topic])
        let replica = try #require(broker.replica(of: image.id, 0))
        guard let slice = replica.read(at: .zero, .init()).slice else { return nil }
        let bytes = try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        return unsafe RecordBatchHeader(bytes.span.bytes)
    }
}
