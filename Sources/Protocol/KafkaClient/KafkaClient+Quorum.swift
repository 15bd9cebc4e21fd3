package import KafkaMessages
import KafkaProtocol

extension KafkaClient {
    /// The quorum that keeps the cluster's metadata.
    package func quorum() throws(ClientError) -> DescribeQuorumResponse.Topics.Partitions {
        try quorumWithNodes().quorum
    }

    /// The quorum, and where its voters are reached; brokers before Kafka 3.9 do not tell that.
    package func quorumWithNodes() throws(ClientError) -> (
        quorum: DescribeQuorumResponse.Topics.Partitions, nodes: [DescribeQuorumResponse.Nodes]
    ) {
        let topic: DescribeQuorumRequest.Topics = .init(
            topicName: "__cluster_metadata", partitions: [DescribeQuorumRequest.Topics.Partitions()]
        )
        let request: DescribeQuorumRequest = .init(topics: [topic])
        return try retrying { () throws(ClientError) in
            // Any broker forwards this request, whereas the one that the metadata names as controller may be down.
            let response = try ask(request)
            try check(response.errorCode, "quorum", response.errorMessage)
            guard let partition = response.topics.first?.partitions.first else {
                throw .refused(.unknownServerError, subject: "quorum", message: nil)
            }
            try check(partition.errorCode, "quorum", partition.errorMessage)
            return (partition, response.nodes)
        }
    }

    /// Removes a broker that will not come back from the cluster.
    package func unregister(broker id: Int32) throws(ClientError) {
        let request: UnregisterBrokerRequest = .init(brokerId: id)
        try retrying { () throws(ClientError) in
            let response = try change(request)
            if response.errorCode == ErrorCode.brokerIdNotRegistered.rawValue, mayBeDone { return }
            try check(response.errorCode, "broker \(id)", response.errorMessage)
        }
    }
}
