import ClusterBroker
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Security
import Telemetry

/// DescribeCluster (key 60): the brokers and the cluster's identifier (KIP-700).
///
/// - v1: whether brokers or controllers are meant (KIP-919)
/// - v2: fenced brokers, where asked for (KIP-1073)
///
/// Strom's commands also ask it where this node serves the schema registry, because it needs no right.
package enum DescribeCluster: Api {
    package static let key = ApiKey.describeCluster
    package static let versions: ClosedRange<Int16> = 0...2

    private static let brokers: Int8 = 1
    private static let controllers: Int8 = 2

    package static func begin(
        _ request: DescribeClusterRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var response: DescribeClusterResponse = .init(endpointType: request.endpointType)
        let isForControllers = context.connection.isForControllers
        guard request.endpointType == (isForControllers ? controllers : brokers) else {
            let isKnown = [brokers, controllers].contains(request.endpointType)
            let types = isForControllers ? ["CONTROLLER", "BROKER"] : ["BROKER", "CONTROLLER"]
            let code: ErrorCode = isKnown ? .mismatchedEndpointType : .unsupportedEndpointType
            // Version 0 is older than both codes.
            response.errorCode = (context.version == 0 ? .invalidRequest : code).rawValue
            response.errorMessage =
                isKnown
                ? "The request was sent to an endpoint of type \(types[0]), but we wanted an "
                    + "endpoint of type \(types[1])"
                : "Unsupported endpoint type \(request.endpointType)"
            return .reply(context.reply(response))
        }
        if let reason = obstacle(toJoining: context) {
            response.errorCode = ErrorCode.invalidConfig.rawValue
            response.errorMessage = reason
            return .reply(context.reply(response))
        }
        response.clusterId = context.image.clusterID
        if isForControllers {
            response.controllerId = context.broker.quorum.view.leaderID ?? -1
            response.brokers = controllers(in: context)
        } else {
            response.controllerId = context.controllerID
            response.brokers = listed(request, in: context)
        }
        if request.includeRegistry,
            let own = response.brokers.first(where: { $0.brokerId == context.broker.nodeID })
        {
            response.registryUrls = context.broker.core.registryEndpoints.map { endpoint in
                let host = endpoint.isWildcard ? own.host : endpoint.host
                let name = host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]" : host
                return "\(endpoint.name.lowercased())://\(name):\(endpoint.port)"
            }
        }
        if request.includeClusterAuthorizedOperations {
            response.clusterAuthorizedOperations = context.authorizedOperations(on: .cluster)
        }
        return .reply(context.reply(response))
    }

    /// Why no node can join this one, if the client is a node that is about to join; otherwise nil.
    private static func obstacle(toJoining context: RequestContext) -> String? {
        guard context.header.clientID == Peers.joiningClientID,
            let missing = context.broker.core.missingLogin
        else { return nil }
        let reason = "\(missing.problem). \(missing.advice)"
        context.loop.warnings.warn(
            about: "joining", now: context.loop.now, "no node can join this one", ["reason": reason]
        )
        return reason
    }

    /// The controllers, with their addresses on the listener of the request (KIP-919).
    ///
    /// This node is among them also if it has not registered, as one that is alone never does.
    private static func controllers(
        in context: RequestContext
    ) -> [DescribeClusterResponse.Brokers] {
        var all = context.image.controllers.values.filter { $0.id != context.broker.nodeID }
        if let own = context.broker.core.ownController { all.append(own) }
        return all.sorted { $0.id < $1.id }.compactMap { controller in
            let endpoint = controller.endpoints.first { $0.name == context.connection.listener }
            guard let endpoint else { return nil }
            return DescribeClusterResponse.Brokers(
                brokerId: controller.id, host: endpoint.host, port: Int32(endpoint.port))
        }
    }

    private static func listed(
        _ request: DescribeClusterRequest, in context: RequestContext
    ) -> [DescribeClusterResponse.Brokers] {
        context.image.brokers.values
            .filter { !$0.isFenced || request.includeFencedBrokers }
            .sorted { $0.id < $1.id }
            .compactMap { broker in
                guard let address = context.address(of: broker) else { return nil }
                return DescribeClusterResponse.Brokers(
                    brokerId: address.id, host: address.host, port: address.port,
                    rack: address.rack, isFenced: broker.isFenced)
            }
    }
}
