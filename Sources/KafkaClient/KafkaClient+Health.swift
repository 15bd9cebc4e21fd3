package import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// The alerts of the node at an address; nil if it does not answer within two seconds, or is not Strom.
    package func alerts(at address: BootstrapAddress) -> DescribeNodeResponse? {
        let connection = try? BrokerConnection(
            to: address, as: identity, security: security, timeoutMs: 2000)
        let response = try? connection?.ask(DescribeNodeRequest())
        return response?.errorCode == 0 ? response : nil
    }

    /// The alerts of the nodes at the addresses that this client was given.
    package func alertsOfBootstrapNodes() -> [DescribeNodeResponse] {
        bootstrap.compactMap(alerts(at:))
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
