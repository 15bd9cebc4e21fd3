package import KafkaMessages

/// Sends requests to one node without retries; a missing answer is a result of the probe and not an error.
package struct NodeProbe {
    let connection: BrokerConnection

    /// What the node says of its cluster; nil if it does not tell.
    package func cluster() -> DescribeClusterResponse? {
        let response = try? connection.cluster()
        return response?.errorCode == 0 ? response : nil
    }

    /// Whether the node runs with `--testing`.
    package var isTesting: Bool { connection.offers(ControlFaultsRequest.self) }

    /// Whether the node answers a kind of request.
    package func offers<Request: RequestMessage>(_ request: Request.Type) -> Bool {
        connection.offers(request)
    }

    /// Sends any request.
    package func ask<Request: RequestMessage>(_ request: Request) throws(ClientError)
        -> Request.Response
    {
        try connection.ask(request)
    }

    /// `Kafka` for a node without DescribeNode, which would tell its version.
    package var impliedVersion: String? { connection.isStrom ? nil : "Kafka" }

    /// What the node says of itself; nil if it does not tell, or is not Strom.
    package func alerts() -> DescribeNodeResponse? {
        let response = try? connection.ask(DescribeNodeRequest())
        return response?.errorCode == 0 ? response : nil
    }
}
