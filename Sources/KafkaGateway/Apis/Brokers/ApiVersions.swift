import ClusterBroker
import ClusterMetadata
import ClusterRaft
package import KafkaMessages
package import KafkaProtocol
import Relaying

/// ApiVersions (key 18): which APIs and versions this broker answers.
///
/// - v0: also the answer to an unknown version, so that a client can start over (C-4)
/// - v3: who the client is; features; flexible versions, but not the reply's header (C-5)
/// - v4: features whose lowest level is 0
/// - v5: the cluster and the node that the client means; any other one sends it back to its bootstrap servers (KIP-1242)
///
/// For Strom's nodes and commands, tagged fields say which node answers, and whether it serves clients.
package enum ApiVersions: Api {
    package static let key = ApiKey.apiVersions
    package static let versions: ClosedRange<Int16> = 0...5

    package static func begin(
        _ request: ApiVersionsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        if let refusal = refusal(of: request, in: context) {
            let response: ApiVersionsResponse = .init(errorCode: refusal.rawValue)
            return .reply(context.reply(response))
        }
        context.connection.clientSoftwareName = kept(request.clientSoftwareName)
        context.connection.clientSoftwareVersion = kept(request.clientSoftwareVersion)
        context.connection.nudgedRound = context.loop.nudges.round
        // The target serves nearly all requests, so it also says which versions there are.
        if let line = context.connection.line { return line.pass(frame.bytes, in: context) }
        var response = response(to: context)
        if context.connection.isFromStrom {
            response.nodeId = context.broker.nodeID
            response.isOtherCluster =
                !request.senderClusterId.isEmpty
                && request.senderClusterId != context.broker.clusterID
            response.isWaiting = !context.loop.isServing
        }
        return .reply(context.reply(response))
    }

    /// As in Kafka, a listener for controllers does not compare the ids.
    private static func refusal(of request: ApiVersionsRequest, in context: RequestContext)
        -> ErrorCode?
    {
        guard context.version < 3 || isValid(request) else { return .invalidRequest }
        guard let cluster = request.clusterId, !context.connection.isForControllers else {
            return nil
        }
        let own: Int32 = context.connection.line?.target ?? context.broker.nodeID
        let isMeant: Bool =
            request.nodeId == own || VirtualBroker(id: request.nodeId)?.target == own
        return cluster == context.broker.clusterID && isMeant ? nil : .rebootstrapRequired
    }

    /// Truncates a client's software name or version, which stays in memory as long as the connection.
    private static func kept(_ name: String) -> String { String(name.prefix(64)) }

    private static func response(to context: RequestContext) -> ApiVersionsResponse {
        var response: ApiVersionsResponse = .init(
            apiKeys: context.loop.table.announced(to: context.connection, in: context.loop))
        if context.connection.isFromPeer {
            response.incarnation = context.broker.incarnation
        }
        let kraft = (SupportedFeature.kraftVersion.name, context.broker.quorum.view.kraftVersion)
        let isMigrating = context.image.isMigrating
        let migration: (String, Int16) = (SupportedFeature.migration.name, isMigrating ? 1 : 0)
        let finalized =
            context.image.features.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
            + [kraft, migration].filter { $0.1 > 0 }
        response.finalizedFeaturesEpoch = context.image.offset.rawValue
        response.finalizedFeatures = finalized.map { name, level in
            ApiVersionsResponse.FinalizedFeatures(
                name: name, maxVersionLevel: level, minVersionLevel: level)
        }
        let supported = SupportedFeature.announced(isMigrating: isMigrating)
        response.supportedFeatures =
            supported
            .filter { context.version >= 4 || $0.versions.lowerBound > 0 }
            .map { supported in
                ApiVersionsResponse.SupportedFeatures(
                    name: supported.name, minVersion: supported.versions.lowerBound,
                    maxVersion: supported.versions.upperBound)
            }
        return response
    }

    /// Whether both names fit `[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?` (KIP-511), and the request has both ids or neither.
    private static func isValid(_ request: ApiVersionsRequest) -> Bool {
        isValid(request.clientSoftwareName) && isValid(request.clientSoftwareVersion)
            && (request.clusterId == nil) == (request.nodeId == -1)
    }

    private static func isValid(_ name: String) -> Bool {
        guard let first = name.utf8.first, let last = name.utf8.last else { return false }
        return isAlphanumeric(first) && isAlphanumeric(last)
            && name.utf8.allSatisfy {
                isAlphanumeric($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".")
            }
    }

    private static func isAlphanumeric(_ letter: UInt8) -> Bool {
        switch letter {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"):
            true
        default: false
        }
    }
}
