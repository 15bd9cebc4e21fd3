package import KafkaMessages

/// Requests for a node's own view of its state; each returns nil if the node does not provide it.
extension NodeProbe {
    /// The features that it supports.
    package func features() -> [ClusterFeature]? {
        guard let response = try? connection.ask(ApiVersionsRequest(from: connection.client)),
            response.errorCode == 0
        else { return nil }
        return response.features
    }

    /// The brokers and all topics.
    package func metadata() -> MetadataResponse? {
        let request: MetadataRequest = .init(topics: nil)
        return try? connection.ask(request)
    }

    /// Its data directories, with the replicas of all topics, even of those that the client may not describe.
    package func directories(as node: Int32) -> [LogDirectory]? {
        let request: DescribeLogDirsRequest = .init(topics: nil)
        guard let response = try? connection.ask(request), response.errorCode == 0 else {
            return nil
        }
        return response.results.map { LogDirectory($0, of: node) }
    }

    /// Its last log lines and its metrics, or its refusal; nil if it has no API for them.
    package func diagnostics() throws(ClientError) -> DescribeDiagnosticsResponse? {
        guard connection.offers(DescribeDiagnosticsRequest.self) else { return nil }
        return try connection.ask(DescribeDiagnosticsRequest())
    }

    /// Its settings with their synonyms, or its refusal.
    package func settings(as node: Int32) -> DescribeConfigsResponse.Results? {
        let resource: DescribeConfigsRequest.Resources = .init(
            resourceType: ConfigResource.broker(node).type, resourceName: "\(node)",
            configurationKeys: nil)
        let request: DescribeConfigsRequest = .init(resources: [resource], includeSynonyms: true)
        return (try? connection.ask(request))?.results.first
    }
}
