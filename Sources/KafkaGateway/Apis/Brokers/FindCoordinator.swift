import ClusterBroker
import ClusterController
import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import ClusterShares
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// FindCoordinator (key 10): which broker keeps a group or a transactional id.
///
/// The coordinator of a group is the leader of its partition of `__consumer_offsets`, that of a transactional
/// id of its partition of `__transaction_state`. The first search creates that topic and waits for it (G-1, G-2,
/// T-20): clients that are told to ask again do so only after a second.
///
/// - v1: kinds of keys
/// - v4: many keys (KIP-699)
/// - v6: share groups (KIP-932)
package enum FindCoordinator: Api {
    package static let key = ApiKey.findCoordinator
    package static let versions: ClosedRange<Int16> = 0...6

    package static func begin(
        _ request: FindCoordinatorRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard !sendsAway(context) else { return .close(.cutOff) }
        guard let name = KeyType(rawValue: request.keyType)?.topic(context),
            context.image.topics[name] == nil,
            let created = try? context.broker.topicCreator.createAutomatically(
                name, now: context.loop.wallTime),
            context.image.offset < created.offset
        else { return .reply(reply(to: request, context)) }
        var context = context
        context.forgetClient()
        return .wait(AwaitedTopic(request: request, context: context, offset: created.offset))
    }

    /// Whether the client should look for its coordinator at another broker, because this one is cut off.
    ///
    /// A client asks again when the coordinator does not work, and does so for ever on the connection that it has. Closing
    /// that loses nothing if it has carried no records. The first search is answered, since no other broker may run.
    private static func sendsAway(_ context: RequestContext) -> Bool {
        exchange(&context.connection.hasSoughtCoordinator, with: true)
            && !context.connection.facts.hasRecords && context.mayBeNudged
            && context.image.brokers.count > 1
            && context.broker.doubt.isCutOff(at: context.loop.now)
    }

    /// A request that has triggered the creation of the coordinators' topic, and waits for it to appear in the image.
    private struct AwaitedTopic: Waiting {
        let request: FindCoordinatorRequest
        let context: RequestContext
        let offset: Offset
        let deadline: Instant

        init(request: FindCoordinatorRequest, context: RequestContext, offset: Offset) {
            self.request = request
            self.context = context
            self.offset = offset
            deadline = context.loop.now.advanced(byMilliseconds: 1000)
        }

        var watched: [ObjectIdentifier] { [ObjectIdentifier(context.loop.imageWatch)] }

        mutating func finish(in loop: LoopContext) -> Reply? {
            guard loop.image.offset >= offset || loop.isDue(deadline) else { return nil }
            return FindCoordinator.reply(to: request, context)
        }
    }

    private static func reply(
        to request: FindCoordinatorRequest, _ context: RequestContext
    ) -> Reply {
        var response = FindCoordinatorResponse()
        let addresses: [NodeAddress] = context.addresses
        let reach: BrokerReach = BrokerReach(in: context)
        guard context.version < 4 else {
            response.coordinators = request.coordinatorKeys.map { key in
                told(location(of: key, request.keyType, among: addresses, reach, context), key)
            }
            return context.reply(response)
        }
        let answer = told(
            location(of: request.key, request.keyType, among: addresses, reach, context),
            request.key)
        response.errorCode = answer.errorCode
        // Apache Kafka has a text for success, too, before version 4.
        response.errorMessage = answer.errorCode == 0 ? "NONE" : answer.errorMessage
        response.nodeId = answer.nodeId
        response.host = answer.host
        response.port = answer.port
        return context.reply(response)
    }

    /// The kinds of keys, numbered as on the wire.
    private enum KeyType: Int8 {
        case group = 0
        case transaction = 1
        case share = 2

        /// The topic whose leaders are the coordinators; nil if the request cannot have any.
        func topic(_ context: RequestContext) -> String? {
            switch self {
            case .group: TopicName.consumerOffsets
            case .transaction: TopicName.transactionState
            case .share:
                context.version >= 6 && context.image.hasShareGroups
                    ? TopicName.shareGroupState : nil
            }
        }
    }

    private enum CoordinatorLocation {
        case broker(NodeAddress)
        case nowhere(ErrorCode, String)
    }

    private static func location(
        of key: String, _ keyType: Int8, among addresses: [NodeAddress], _ reach: BrokerReach,
        _ context: RequestContext
    ) -> CoordinatorLocation {
        let type = KeyType(rawValue: keyType)
        guard let topic = type?.topic(context) else {
            return .nowhere(
                .invalidRequest,
                type == .share && context.version >= 6
                    ? "The share coordinator is not available."
                    : "Unknown coordinator type: \(keyType)")
        }
        guard let key = type == .share ? SharePartitionKey(key)?.description : key else {
            return .nowhere(
                .invalidRequest, "Invalid key format: expected - groupId:topicId:partition")
        }
        return leader(of: key, in: topic, among: addresses, reach, context).map(
            CoordinatorLocation.broker)
            ?? .nowhere(.coordinatorNotAvailable, "The coordinator is not available.")
    }

    /// Who leads the partition of a key; nil if the topic could not be created yet, or the partition has no leader.
    private static func leader(
        of key: String, in name: String, among addresses: [NodeAddress], _ reach: BrokerReach,
        _ context: RequestContext
    ) -> NodeAddress? {
        guard let topic = context.image.topics[name] else { return nil }
        let index = JavaHash.partition(of: key, count: Int32(topic.partitions.count))
        guard let partition = topic.partition(index) else { return nil }
        let leader: Int32 = reach.leader(of: index, partition, in: topic.id).id
        return addresses.first { $0.id == leader }
    }

    private static func told(_ location: CoordinatorLocation, _ key: String)
        -> FindCoordinatorResponse.Coordinators
    {
        var told: FindCoordinatorResponse.Coordinators = .init(key: key)
        switch location {
        case .broker(let address):
            told.nodeId = address.id
            told.host = address.host
            told.port = address.port
        case .nowhere(let code, let message):
            told.nodeId = -1
            told.port = -1
            told.errorCode = code.rawValue
            told.errorMessage = message
        }
        return told
    }
}
