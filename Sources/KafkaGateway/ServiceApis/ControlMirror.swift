import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaGateway
import KafkaMessages
import Mirroring

/// DescribeProducers with the tagged fields by which `strom mirror` makes a broker copy another cluster (decision 9),
/// and `strom mirror finish` asks whether its partitions are open (decision 26).
enum ControlMirror: Api {
    static let key = DescribeProducers.key
    static let versions = DescribeProducers.versions

    static func authorize(
        _ request: inout DescribeProducersRequest, _ access: Access
    ) -> Refusal<DescribeProducersResponse>? {
        DescribeProducers.authorize(&request, access)
    }

    static func begin(
        _ request: DescribeProducersRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response = DescribeProducersResponse()
        let broker = context.loop.broker
        if !request.mirror.id.isZero, let mirror = broker.service(MirrorService.self) {
            response.mirror = mirror.answer(request.mirror, on: broker)
        }
        guard request.describesCopies else {
            return DescribeProducers.complete(response, to: request, in: context)
        }
        response.topics = request.topics.map { copyStates(of: $0, in: context) }
        return .reply(context.reply(response))
    }

    private static func copyStates(
        of asked: DescribeProducersRequest.Topics, in context: RequestContext
    ) -> DescribeProducersResponse.Topics {
        let id: Uuid = context.loop.broker.image.topics[asked.name]?.id ?? .zero
        var topic: DescribeProducersResponse.Topics = .init(name: asked.name)
        topic.partitions = asked.partitionIndexes.map { index in
            var entry: DescribeProducersResponse.Topics.Partitions = .init(partitionIndex: index)
            if let isClosed = context.loop.broker.replica(of: id, index)?.isClosedAsCopy() {
                entry.copyState = (isClosed ? CopyState.closed : .open).rawValue
            }
            return entry
        }
        return topic
    }
}
