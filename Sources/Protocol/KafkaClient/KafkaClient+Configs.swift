package import KafkaMessages
import KafkaProtocol

/// The resource whose settings are read or changed.
package enum ConfigResource: Equatable, Sendable {
    case topic(String)
    case broker(Int32)
    /// The dynamic defaults of all brokers.
    case allBrokers
    /// The log levels of a broker (KIP-412).
    case brokerLogger(Int32)
    case group(String)
    /// A subscription to clients' metrics (KIP-714).
    case clientMetrics(String)

    var type: Int8 {
        switch self {
        case .topic: 2
        case .broker, .allBrokers: 4
        case .brokerLogger: 8
        case .clientMetrics: 16
        case .group: 32
        }
    }

    fileprivate var name: String {
        switch self {
        case .topic(let name), .group(let name), .clientMetrics(let name): name
        case .broker(let id), .brokerLogger(let id): "\(id)"
        case .allBrokers: ""
        }
    }

    /// Only the broker itself knows the settings that it runs with.
    fileprivate var destination: KafkaClient.Destination {
        switch self {
        case .broker(let id), .brokerLogger(let id): .broker(id)
        default: .anyBroker
        }
    }

    /// For messages: `topic orders`.
    package var words: String {
        switch self {
        case .topic(let name): "topic \(name)"
        case .broker(let id): "broker \(id)"
        case .allBrokers: "all brokers"
        case .brokerLogger(let id): "logger of broker \(id)"
        case .group(let name): "group \(name)"
        case .clientMetrics(let name): "subscription \(name)"
        }
    }
}

extension KafkaClient {
    /// The settings of a resource, sorted by name; all for nil, and with `broker` as that one knows them.
    package func configs(
        of resource: ConfigResource, keys: [String]? = nil, at broker: Int32? = nil
    ) throws(ClientError) -> [DescribeConfigsResponse.Results.Configs] {
        let wanted: DescribeConfigsRequest.Resources = .init(
            resourceType: resource.type, resourceName: resource.name, configurationKeys: keys)
        let request: DescribeConfigsRequest = .init(
            resources: [wanted], includeSynonyms: true, includeDocumentation: true)
        return try retrying { () throws(ClientError) in
            let destination: Destination = broker.map { .broker($0) } ?? resource.destination
            guard let result = try ask(request, of: destination).results.first else { return [] }
            try checkResource(result.errorCode, resource, result.errorMessage)
            return result.configs.sorted { $0.name < $1.name }
        }
    }

    /// Returns the settings in `keys`, or all if it is nil, for each of the topics that this client may describe.
    ///
    /// With `requiringAll` it throws for one that exists and is not described.
    package func configs(
        _ keys: [String]?, ofTopics topics: [String], requiringAll: Bool = false
    ) throws(ClientError) -> [String: [DescribeConfigsResponse.Results.Configs]] {
        try configs(keys, of: topics.map { .topic($0) }, requiringAll: requiringAll)
    }

    /// Returns the settings of each of the groups that this client may describe.
    package func configs(ofGroups groups: [String]) throws(ClientError) -> [String:
        [DescribeConfigsResponse.Results.Configs]]
    {
        try configs(nil, of: groups.map { .group($0) }, requiringAll: false)
    }

    private func configs(_ keys: [String]?, of resources: [ConfigResource], requiringAll: Bool)
        throws(ClientError) -> [String: [DescribeConfigsResponse.Results.Configs]]
    {
        var found: [String: [DescribeConfigsResponse.Results.Configs]] = [:]
        for batch in resources.batches {
            var request: DescribeConfigsRequest = .init(includeSynonyms: true)
            request.resources = batch.map { resource in
                DescribeConfigsRequest.Resources(
                    resourceType: resource.type, resourceName: resource.name,
                    configurationKeys: keys)
            }
            for result in try ask(request).results {
                if result.errorCode == 0 {
                    found[result.resourceName] = result.configs
                } else if requiringAll,
                    result.errorCode != ErrorCode.unknownTopicOrPartition.rawValue
                {
                    try checkTopic(result.errorCode, result.resourceName, result.errorMessage)
                }
            }
        }
        return found
    }

    /// Sets the settings that have a value, and resets those that have none to their defaults.
    package func change(
        _ resource: ConfigResource, _ changes: [(key: String, value: String?)],
        onlyValidating: Bool = false
    ) throws(ClientError) {
        try alter(
            [resource], changes.map { ($0.key, $0.value == nil ? .delete : .set, $0.value) },
            onlyValidating: onlyValidating)
    }

    /// Resets a setting of several topics; those of one request change together.
    package func reset(_ key: String, ofTopics topics: [String]) throws(ClientError) {
        for batch in topics.batches {
            try alter(batch.map { .topic($0) }, [(key, .delete, nil)], onlyValidating: false)
        }
    }

    /// Adds items to a setting that is a list, or takes them from it; other clients' items stay.
    package func change(
        _ resource: ConfigResource, list key: String, adding isAdding: Bool, _ items: [String]
    ) throws(ClientError) {
        try alter(
            [resource], [(key, isAdding ? .append : .subtract, items.joined(separator: ","))],
            onlyValidating: false)
    }

    fileprivate enum ConfigOperation: Int8 {
        case set, delete, append, subtract
    }

    /// Makes the same changes to resources that have the same destination.
    private func alter(
        _ resources: [ConfigResource], _ changes: [(String, ConfigOperation, String?)],
        onlyValidating: Bool
    ) throws(ClientError) {
        guard let resource = resources.first else { return }
        let request: IncrementalAlterConfigsRequest = .init(
            resources: resources.map { .init($0, operations: changes) },
            validateOnly: onlyValidating)
        var destination = resource.destination
        // If the node is down, the request goes to the active controller instead.
        if case .broker = resource, try isAtControllers(), (try? connection(to: destination)) == nil
        {
            destination = .controller
        }
        try retrying { () throws(ClientError) in
            for result in try ask(request, of: destination).responses {
                let named: ConfigResource? = resources.first { $0.name == result.resourceName }
                try checkResource(result.errorCode, named ?? resource, result.errorMessage)
            }
        }
    }

    private func checkResource(
        _ code: Int16, _ resource: ConfigResource, _ message: String?
    ) throws(ClientError) {
        if case .topic(let name) = resource { try checkTopic(code, name, message) }
        try check(code, resource.words, message)
    }
}

extension IncrementalAlterConfigsRequest.Resources {
    /// Sets the settings that have a value, and resets those that have none.
    package init(_ resource: ConfigResource, _ changes: [(key: String, value: String?)]) {
        self.init(
            resource,
            operations: changes.map { ($0.key, $0.value == nil ? .delete : .set, $0.value) })
    }

    fileprivate init(
        _ resource: ConfigResource, operations: [(String, KafkaClient.ConfigOperation, String?)]
    ) {
        self.init()
        resourceType = resource.type
        resourceName = resource.name
        configs = operations.map { key, operation, value in
            Configs(name: key, configOperation: operation.rawValue, value: value)
        }
    }
}
