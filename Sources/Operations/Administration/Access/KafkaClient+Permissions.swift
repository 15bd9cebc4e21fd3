package import KafkaClient
import KafkaMessages
import KafkaProtocol
package import Security

/// Checks of permissions for the requests that brokers cannot only validate (KIP-430).
extension KafkaClient {
    /// Throws what a request would, unless this client may do that with the cluster.
    package func require(onCluster operation: AclOperation) throws(ClientError) {
        guard try !mayOnCluster(operation) else { return }
        throw .refused(
            .clusterAuthorizationFailed, subject: "the cluster",
            message: "no ACL allows \(operation) on the cluster")
    }

    /// Throws unless the topics exist, and this client may do that with them.
    package func require(
        _ operation: AclOperation, onTopics names: [String], orOnCluster: Bool = false
    ) throws(ClientError) {
        var request: MetadataRequest = MetadataRequest()
        request.topics = names.map { name in
            MetadataRequest.Topics(name: name)
        }
        request.allowAutoTopicCreation = false
        request.includeTopicAuthorizedOperations = true
        for topic in try ask(request).topics {
            let name: String = topic.name ?? ""
            guard topic.errorCode != ErrorCode.unknownTopicOrPartition.rawValue else {
                throw .noSuchTopic(name)
            }
            try check(topic.errorCode, "topic \(name)", nil)
            guard !operation.isAmong(topic.topicAuthorizedOperations) else { continue }
            // No answer tells whether an ACL allows DELETE on the cluster, but those who administer it often may.
            if orOnCluster, try mayOnCluster(.alter) { return }
            throw .refused(
                .topicAuthorizationFailed, subject: "topic \(name)",
                message: "no ACL allows \(operation) on the topic")
        }
    }

    /// Throws unless this client may do that with a group, which need not exist.
    package func require(_ operation: AclOperation, onGroup id: String) throws(ClientError) {
        let request: DescribeGroupsRequest = .init(groups: [id], includeAuthorizedOperations: true)
        try withCoordinator(of: id) { broker throws(ClientError) in
            // Later versions tell nothing about a group of another type.
            for group in try ask(request, of: .broker(broker), atMost: 5).groups {
                try check(group.errorCode, "group \(id)", nil)
                guard !operation.isAmong(group.authorizedOperations) else { continue }
                throw .refused(
                    .groupAuthorizationFailed, subject: "group \(id)",
                    message: "no ACL allows \(operation) on the group")
            }
        }
    }

    private func mayOnCluster(_ operation: AclOperation) throws(ClientError) -> Bool {
        let request: DescribeClusterRequest = .init(
            includeClusterAuthorizedOperations: true, endpointType: try isAtControllers() ? 2 : 1)
        let bits: Int32 = try ask(request).clusterAuthorizedOperations
        // Brokers tell nothing to a user who may not describe the cluster, which only ALTER implies.
        return operation.isAmong(bits)
            || operation != .alter && !AclOperation.describe.isAmong(bits)
    }
}

extension AclOperation {
    fileprivate func isAmong(_ bits: Int32) -> Bool { bits >> rawValue & 1 == 1 }
}
