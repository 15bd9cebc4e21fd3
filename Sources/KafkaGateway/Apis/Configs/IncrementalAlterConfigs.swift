import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// IncrementalAlterConfigs (key 44): changes single settings of topics and brokers (KIP-339).
package enum IncrementalAlterConfigs: Api {
    package static let key = ApiKey.incrementalAlterConfigs
    package static let versions: ClosedRange<Int16> = 0...1

    /// A request that names only logger levels is not forwarded, because they are local to each broker.
    package static func isForController(_ request: IncrementalAlterConfigsRequest) -> Bool {
        request.resources.contains {
            ConfigResource.Kind(rawValue: $0.resourceType) != .brokerLogger
        }
    }

    package static func isRefusedByBroker(
        _ request: IncrementalAlterConfigsRequest, in context: RequestContext
    ) -> Bool {
        ConfigAlteration.isRefusedByBroker(resources(of: request), in: context)
    }

    private static func resources(of request: IncrementalAlterConfigsRequest) -> [(
        type: Int8, name: String, changes: [IncrementalAlterConfigsRequest.Resources.Configs]
    )] {
        request.resources.map { ($0.resourceType, $0.resourceName, $0.configs) }
    }

    package static func begin(
        _ request: IncrementalAlterConfigsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let alteration = ConfigAlteration(
            resources(of: request), in: context,
            elsewhere: { type, name, changes in
                alterElsewhere(type, name, changes, validateOnly: request.validateOnly, context)
            }, validationError: validationError
        ) { changes throws(ClusterError) in
            if let logout = request.logout, context.image.usesOwnRecords {
                return try context.broker.controller.recordLogout(
                    logout, now: context.loop.wallTime)
            }
            if let (topic, id, report) = request.topicReport {
                return try context.broker.controller.record(
                    report, of: topic, id: id, now: context.loop.wallTime)
            }
            return try context.broker.controller.incrementalAlterConfigs(
                changes.map {
                    ResourceChange($0.resource, $0.changes.compactMap(\.change))
                },
                validateOnly: request.validateOnly, now: context.loop.wallTime)
        }
        return AwaitedImage.outcome(
            response(alteration.results), at: alteration.offset,
            late: response(alteration.lateResults), in: context)
    }

    private static func response(
        _ results: [ConfigAlteration.Result]
    ) -> IncrementalAlterConfigsResponse {
        var response = IncrementalAlterConfigsResponse()
        response.responses = results.map { result in
            IncrementalAlterConfigsResponse.Responses(
                errorCode: result.code.rawValue, errorMessage: result.message,
                resourceType: result.type, resourceName: result.name)
        }
        return response
    }

    /// Applies the changes that do not go to the controller: this broker's logger levels.
    private static func alterElsewhere(
        _ type: Int8, _ name: String,
        _ changes: [IncrementalAlterConfigsRequest.Resources.Configs], validateOnly: Bool,
        _ context: RequestContext
    ) -> ClusterError? {
        guard ConfigResource.Kind(rawValue: type) == .brokerLogger else {
            return ConfigAlteration.unsupported(type)
        }
        if let validationError = changes.lazy.compactMap(validationError).first {
            return validationError
        }
        do throws(ClusterError) {
            try LoggerConfigs.alter(
                changes.compactMap(\.change), of: name, validateOnly: validateOnly,
                in: context)
            return nil
        } catch {
            return error
        }
    }

    /// The error for a change with an unknown operation type; nil if the type is known.
    private static func validationError(
        about change: IncrementalAlterConfigsRequest.Resources.Configs
    ) -> ClusterError? {
        change.change == nil
            ? .invalidRequest("Unknown operation type on \(change.name)") : nil
    }
}

extension IncrementalAlterConfigsRequest.Resources.Configs: AskedChange {
    static var replacesAll: Bool { false }

    var change: ConfigChange? {
        ConfigChange.Operation(rawValue: configOperation).map { ConfigChange(name, $0, value) }
    }
}
