import ClusterBroker
import ClusterGroups
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// DescribeConfigs (key 32): the settings of topics, brokers, groups and subscriptions to metrics, and
/// where their values come from.
///
/// - v1: sources and synonyms (KIP-226)
/// - v3: types and documentation (KIP-569)
///
/// The resource of the kind `mirror` without a name has all entries of `strom mirror`.
package enum DescribeConfigs: Api {
    package static let key = ApiKey.describeConfigs
    package static let versions: ClosedRange<Int16> = 1...4

    typealias Entry = DescribeConfigsResponse.Results

    package static func begin(
        _ request: DescribeConfigsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var seen: Set<Asked> = []
        let resources = request.resources.filter {
            seen.insert(Asked(type: $0.resourceType, name: $0.resourceName)).inserted
        }
        let described = min(resources.count, context.maxParts(each: resourceByteCount))
        guard context.hasRoom(for: described, each: resourceByteCount, unsent: 4096) else {
            return .close(.responseSize)
        }
        var response = DescribeConfigsResponse()
        response.results = resources.enumerated().map { position, resource in
            var entry: Entry = .init(
                resourceType: resource.resourceType, resourceName: resource.resourceName)
            do throws(ClusterError) {
                guard position < described else {
                    throw .policyViolation("Too many resources; ask for fewer at a time.")
                }
                entry.configs = try configs(of: resource, request, in: context)
            } catch {
                entry.errorCode = error.code.rawValue
                entry.errorMessage = error.message
            }
            return entry
        }
        return .reply(context.reply(response))
    }

    /// The memory to reserve for describing one resource; a topic has about forty settings, each with documentation.
    private static let resourceByteCount = 12_288

    /// A resource as a request names it: each is answered once, however often it is named.
    private struct Asked: Hashable {
        let type: Int8
        let name: String
    }

    private static func configs(
        of resource: DescribeConfigsRequest.Resources, _ request: DescribeConfigsRequest,
        in context: RequestContext
    ) throws(ClusterError) -> [Entry.Configs] {
        let kind: ConfigResource.Kind? = ConfigResource.Kind(rawValue: resource.resourceType)
        if kind == .mirror, resource.resourceName.isEmpty {
            return context.image.mirrorEntries.map { Entry.Configs(name: $0.key, value: $0.value) }
        }
        guard kind == .brokerLogger else {
            var configs: [Entry.Configs] = try settings(of: resource, in: context).map {
                config($0, request)
            }
            // A mirror learns with one request which tables have deleted rows.
            if kind == .topic,
                resource.configurationKeys?.contains(DeletedRows.revisionName) == true,
                let rows = context.image.definition(of: resource.resourceName).state.deletedRows
            {
                configs.append(
                    Entry.Configs(name: DeletedRows.revisionName, value: "\(rows.revision)"))
            }
            return configs
        }
        let names = resource.configurationKeys.flatMap { $0.isEmpty ? nil : $0 }
        return try LoggerConfigs.describe(names, of: resource.resourceName, in: context)
    }

    /// Returns the requested settings of a resource, or all of them if the list of names is null or empty.
    private static func settings(
        of resource: DescribeConfigsRequest.Resources, in context: RequestContext
    ) throws(ClusterError) -> [ResolvedSetting] {
        let names = resource.configurationKeys.flatMap { $0.isEmpty ? nil : $0 }
        let name = resource.resourceName
        switch ConfigResource.Kind(rawValue: resource.resourceType) {
        case .topic:
            if let validationError = TopicName.validationError(about: name) {
                throw .invalidTopicName("Topic name is invalid: \(validationError)")
            }
            guard context.image.topics[name] != nil else { throw .unknownTopic(name: nil) }
            return TopicSettings.describe(
                names, overrides: context.image.storedOverrides(of: .topic(name)),
                broker: context.brokerLayers)
        case .broker where name.isEmpty:
            return BrokerSettings.describeDefaults(
                names, cluster: context.image.overrides(of: .allBrokers))
        case .broker:
            guard name == String(context.broker.nodeID) else {
                throw .invalidRequest(
                    "Unexpected broker id, expected \(context.broker.nodeID) or empty string, but "
                        + "received \(name)")
            }
            var layers: BrokerLayers = context.brokerLayers
            for key in ["node.id", "broker.id"] { layers.derived[key] = name }
            return BrokerSettings.describe(names, layers: layers)
        case .group:
            guard !name.isEmpty else { throw .invalidRequest("Group name must not be empty") }
            return GroupSettings.describe(
                names,
                overrides: context.image.overrides(
                    ofGroup: name, within: context.loop.configuration),
                broker: context.brokerLayers)
        case .clientMetrics:
            guard !name.isEmpty else {
                throw .invalidRequest("Client metrics subscription name must not be empty")
            }
            return ClientMetricsSettings.describe(
                names, overrides: context.image.overrides(of: ConfigResource(.clientMetrics, name)))
        case .brokerLogger, .mirror, nil:
            throw .invalidRequest("Unsupported resource type: \(resource.resourceType)")
        }
    }

    private static func config(
        _ resolved: ResolvedSetting, _ request: DescribeConfigsRequest
    ) -> Entry.Configs {
        let setting = resolved.setting
        var config: Entry.Configs = .init(
            name: setting.name, value: resolved.value, readOnly: setting.update == .readOnly,
            configSource: resolved.source.rawValue, isSensitive: setting.isSensitive,
            configType: setting.kind.rawValue,
            documentation: request.includeDocumentation ? setting.summary : nil)
        guard request.includeSynonyms else { return config }
        config.synonyms = resolved.synonyms.map { synonym in
            Entry.Configs.Synonyms(
                name: synonym.name, value: synonym.value, source: synonym.source.rawValue)
        }
        return config
    }
}
