package import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// The cluster with all its brokers, also those that are down.
    ///
    /// A broker without `advertised.listeners` names the address at which it was asked as its own.
    package func cluster(
        from destination: Destination = .anyBroker
    ) throws(ClientError) -> DescribeClusterResponse {
        let cluster = try retrying { () throws(ClientError) in
            try using(destination) { node throws(ClientError) in try node.cluster() }
        }
        try check(cluster.errorCode, "cluster", cluster.errorMessage)
        return cluster
    }

    /// The id of the cluster, and the ids of all its nodes: also of those that are down, and of those
    /// that only read the metadata.
    package func members() throws(ClientError) -> (id: String, nodes: Set<Int32>) {
        // Controllers do not tell of brokers that are down.
        guard try !isAtControllers() else {
            throw .notABroker(address: try connection().address.description, api: .metadata)
        }
        let cluster = try cluster()
        let quorum = try quorum()
        let nodes =
            cluster.brokers.map(\.brokerId) + quorum.currentVoters.map(\.replicaId)
            + quorum.observers.map(\.replicaId)
        return (cluster.clusterId, Set(nodes))
    }
}

extension BrokerConnection {
    /// Whether the node knows the requests that are Strom's own.
    var isStrom: Bool { version(of: DescribeNodeRequest.self) != nil }

    /// Describes the controllers at a controller listener, and otherwise the brokers, including fenced ones.
    ///
    /// Kafka before 2.8 and MSK Serverless may lack the request. Their metadata has the brokers that are up.
    func cluster() throws(ClientError) -> DescribeClusterResponse {
        guard offers(DescribeClusterRequest.self) else {
            let known: MetadataResponse = try ask(MetadataRequest(topics: []))
            return DescribeClusterResponse(
                clusterId: known.clusterId ?? "", controllerId: known.controllerId,
                brokers: known.brokers.map {
                    .init(brokerId: $0.nodeId, host: $0.host, port: $0.port, rack: $0.rack)
                })
        }
        let request: DescribeClusterRequest = .init(
            endpointType: isControllerListener ? 2 : 1, includeFencedBrokers: !isControllerListener,
            includeRegistry: isStrom)
        return try ask(request)
    }
}

extension DescribeClusterResponse.Brokers {
    /// Where the node is reached.
    package var address: BootstrapAddress {
        BootstrapAddress(host: host, port: UInt16(clamping: port))
    }
}

extension DescribeQuorumResponse.Nodes.Listeners {
    /// Where the voter is reached.
    package var address: BootstrapAddress { BootstrapAddress(host: host, port: port) }
}
