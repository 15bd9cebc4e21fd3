import ClusterMetadata
import ClusterReplication
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// DescribeProducers (key 61): who writes to a partition with sequence numbers, and whose transaction
/// is open there since when (KIP-664).
///
/// Followers answer too: `kafka-transactions find-hanging` asks a broker about all its replicas.
///
/// `ControlMirror` in `ServiceApis` extends it by the tagged field of `strom mirror`.
package enum DescribeProducers: Api {
    package static let key = ApiKey.describeProducers
    package static let versions: ClosedRange<Int16> = 0...0

    typealias Entry = DescribeProducersResponse.Topics.Partitions

    package static func begin(
        _ request: DescribeProducersRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        complete(DescribeProducersResponse(), to: request, in: context)
    }

    /// Adds the producers of the requested partitions to a response, and replies with it.
    package static func complete(
        _ response: DescribeProducersResponse, to request: DescribeProducersRequest,
        in context: RequestContext
    ) -> Outcome {
        var response = response
        var producerCount = 0
        // Four bytes ask for thousands of producers, so each partition is answered once.
        var seen: Set<PartitionKey> = []
        for asked in request.topics {
            var topic: DescribeProducersResponse.Topics = .init(name: asked.name)
            let image = context.image.topics[asked.name]
            for partition in asked.partitionIndexes {
                if let image,
                    !seen.insert(PartitionKey(topic: image.id, partition: partition)).inserted
                {
                    continue
                }
                let entry = entry(partition, of: image, in: context)
                producerCount += entry.activeProducers.count
                guard context.hasRoom(for: producerCount, each: 100) else {
                    return .close(.responseSize)
                }
                topic.partitions.append(entry)
            }
            response.topics.append(topic)
        }
        return .reply(context.reply(response))
    }

    private static func entry(
        _ partition: Int32, of topic: TopicImage?, in context: RequestContext
    ) -> Entry {
        var entry: Entry = .init(partitionIndex: partition)
        switch context.loop.route(topic, partition, allowsFollower: true) {
        case .refused(let error):
            entry.errorCode = error.rawValue
            if topic == nil { entry.errorMessage = ClusterError.unknownTopic(name: nil).message }
        case .here(let replica):
            do throws(ReplicaError) {
                entry.activeProducers = try replica.producers().map { .init($0) }
            } catch {
                entry.errorCode = error.code.rawValue
            }
        }
        return entry
    }
}

extension DescribeProducers.Entry.ActiveProducers {
    fileprivate init(_ producer: ProducerDescription) {
        self.init()
        producerId = producer.id.rawValue
        producerEpoch = Int32(producer.epoch.rawValue)
        lastSequence = producer.lastSequence
        lastTimestamp = producer.lastTimestamp.rawValue
        coordinatorEpoch = producer.coordinatorEpoch
        currentTxnStartOffset = producer.transactionStart?.rawValue ?? -1
    }
}
