package import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// A connection of its own to a node; nil if the node does not answer within two seconds.
    package func probe(_ address: BootstrapAddress) -> NodeProbe? {
        let connection = try? BrokerConnection(
            to: address, as: identity, security: security, timeoutMs: min(timeoutMs, 2000))
        return connection.map(NodeProbe.init)
    }

    /// The alerts of the nodes at the addresses that this client was given.
    package func alertsOfBootstrapNodes() -> [DescribeNodeResponse] {
        bootstrap.compactMap { probe($0)?.alerts() }
    }

    /// `min.insync.replicas` of topics, and whether the topic itself sets it.
    ///
    /// Topics whose settings this client may not read are left out.
    package func minInSyncReplicas(
        of topics: [String]
    ) throws(ClientError) -> [String: (count: Int, isOfTopic: Bool)] {
        var found: [String: (count: Int, isOfTopic: Bool)] = [:]
        for first in stride(from: 0, to: topics.count, by: 1000) {
            var request = DescribeConfigsRequest()
            request.resources = topics[first...].prefix(1000).map { name in
                var resource = DescribeConfigsRequest.Resources()
                resource.resourceType = ConfigResource.topic(name).type
                resource.resourceName = name
                resource.configurationKeys = ["min.insync.replicas"]
                return resource
            }
            for result in try ask(request).results where result.errorCode == 0 {
                guard let config = result.configs.first, let count = Int(config.value ?? "") else {
                    continue
                }
                // 1 is DYNAMIC_TOPIC_CONFIG.
                found[result.resourceName] = (count, config.configSource == 1)
            }
        }
        return found
    }
}
