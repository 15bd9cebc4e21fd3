import ClusterBroker
import ClusterGroups
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import Queues

/// The sender of a ShareFetch or ShareAcknowledge, and the settings of its group.
struct ShareCall {
    let queues: QueueService
    let consumer: ShareConsumerID
    let rules: DeliveryRules
    var context: RequestContext
    private let access: Access?

    init(group: String?, member: String?, in context: RequestContext) throws(ShareFailure) {
        guard context.loop.image.hasShareGroups, let queues = context.loop.queues else {
            throw ShareFailure(.unsupportedVersion)
        }
        guard let group, !group.isEmpty else {
            throw ShareFailure(.invalidRequest, "Invalid group id in the request.")
        }
        guard let member, 1...36 ~= member.utf16.count else {
            throw ShareFailure(.invalidRequest, "Invalid member id in the request.")
        }
        let settings = ShareGroupSettings(
            of: group, in: context.loop.image, context.broker.configuration)
        self.queues = queues
        self.context = context
        access = Access(context)
        // Lanes have one address, so only their connections tell them apart.
        let connection: ConnectionInfo = context.connection
        let route: Int =
            connection.route?.lanes ?? 1 > 1
            ? Int(bitPattern: ObjectIdentifier(connection)) : Int(connection.relay ?? -1)
        consumer = ShareConsumerID(groupID: group, memberID: member, route: route)
        rules = DeliveryRules(settings)
    }

    /// The bytes of the request that this value keeps in memory.
    var byteCount: Int { consumer.groupID.utf8.count + (context.header.clientID?.utf8.count ?? 0) }

    /// The replica of a partition that this broker leads and the client may read.
    func replica(of target: ShareTarget) throws(ShareFailure) -> Replica {
        switch context.loop.find(.id(target.topicID), by: access) {
        case .failure(let unknown): throw ShareFailure(unknown.code)
        case .success(let topic):
            if let closure = context.loop.image.closure(ofGroupsIn: topic.id) {
                throw ShareFailure(closure.code, closure.sentence)
            }
            switch context.loop.route(topic, target.partition) {
            case .here(let replica): return replica
            case .refused(let code): throw ShareFailure(code)
            }
        }
    }

    /// Returns the current leader after a leadership error, and adds its address to `endpoints` (KIP-951).
    ///
    /// After other errors the id is -1, because franz-go would take the default of 0 for a broker.
    func leader<Endpoint: NodeEndpoint>(
        of target: ShareTarget, after failure: ShareFailure?, _ endpoints: inout [Endpoint]
    ) -> (id: Int32, epoch: Int32) {
        guard let failure,
            let leader = context.leader(
                after: failure.code, .id(target.topicID), target.partition, addingTo: &endpoints)
        else { return failure == nil ? (0, 0) : (-1, -1) }
        return (leader.id, leader.epoch.rawValue)
    }
}

extension CodedResponse {
    init(_ failure: ShareFailure) {
        self.init(failure.code)
        errorMessage = failure.message
    }
}

extension ShareFetchResponse: CodedResponse {}
extension ShareAcknowledgeResponse: CodedResponse {}
extension ShareFetchResponse.NodeEndpoints: NodeEndpoint {}
extension ShareAcknowledgeResponse.NodeEndpoints: NodeEndpoint {}
