import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing
@testable import KafkaGateway

extension ApiWorld {
    func describe(
        _ type: Int8, _ name: String, _ keys: [String]? = nil, version: Int16 = 4,
        isFull: Bool = false
    ) throws -> DescribeConfigsResponse.Results {
        let response = try ask(DescribeConfigs.self, version: version) { request in
            var resource = DescribeConfigsRequest.Resources()
            resource.resourceType = type
            resource.resourceName = name
            resource.configurationKeys = keys
            request.resources = [resource]
            request.includeSynonyms = isFull
            request.includeDocumentation = isFull
        }
        return response.results[0]
    }
}

extension ApiWorld {
    /// The code of changes to one resource, by key, operation and value.
    func alter(_ type: Int8, _ name: String, _ changes: (String, Int8, String?)...) throws -> Int16
    {
        let response = try ask(IncrementalAlterConfigs.self) { request in
            request.resources = [.init(type, name, changes)]
        }
        return response.responses[0].errorCode
    }
}

extension IncrementalAlterConfigsRequest.Resources {
    /// Changes to one resource, by key, operation and value.
    init(_ type: Int8, _ name: String, _ changes: (String, Int8, String?)...) {
        self.init(type, name, changes)
    }

    init(_ type: Int8, _ name: String, _ changes: [(String, Int8, String?)]) {
        self.init()
        resourceType = type
        resourceName = name
        configs = changes.map { key, operation, value in
            var config = Configs()
            config.name = key
            config.configOperation = operation
            config.value = value
            return config
        }
    }
}
