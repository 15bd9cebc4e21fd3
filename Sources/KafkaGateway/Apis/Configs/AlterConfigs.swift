import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// AlterConfigs (key 33): replaces all that is set for a topic or a broker (KIP-133).
///
/// Older tools still use it; IncrementalAlterConfigs has taken its place.
package enum AlterConfigs: Api {
    package static let key = ApiKey.alterConfigs
    package static let versions: ClosedRange<Int16> = 0...2

    /// A request that names only logger levels is not forwarded, because they are local to each broker.
    package static func isForController(_ request: AlterConfigsRequest) -> Bool {
        request.resources.contains {
            ConfigResource.Kind(rawValue: $0.resourceType) != .brokerLogger
        }
    }

    package static func isRefusedByBroker(
        _ request: AlterConfigsRequest, in context: RequestContext
    ) -> Bool {
        ConfigAlteration.isRefusedByBroker(resources(of: request), in: context)
    }

    private static func resources(of request: AlterConfigsRequest) -> [(
        type: Int8, name: String, changes: [AlterConfigsRequest.Resources.Configs]
    )] {
        request.resources.map { ($0.resourceType, $0.resourceName, $0.configs) }
    }

    package static func begin(
        _ request: AlterConfigsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let alteration = ConfigAlteration(
            resources(of: request), in: context,
            elsewhere: { type, _, _ in ConfigAlteration.unsupported(type) }
        ) { changes throws(ClusterError) in
            try context.broker.controller.alterConfigs(
                changes.map { ResourceChange($0.resource, $0.changes.map { ($0.name, $0.value) }) },
                validateOnly: request.validateOnly, now: context.loop.wallTime)
        }
        return AwaitedImage.outcome(
            response(alteration.results), at: alteration.offset,
            late: response(alteration.lateResults), in: context)
    }

    private static func response(_ results: [ConfigAlteration.Result]) -> AlterConfigsResponse {
        var response = AlterConfigsResponse()
        response.responses = results.map { result in
            AlterConfigsResponse.Responses(
                errorCode: result.code.rawValue, errorMessage: result.message,
                resourceType: result.type, resourceName: result.name)
        }
        return response
    }
}

extension AlterConfigsRequest.Resources.Configs: AskedChange {
    static var replacesAll: Bool { true }

    var change: ConfigChange? { ConfigChange(name, .set, value) }
}
