import ClusterBroker
import ClusterMetadata
package import KafkaMessages
import KafkaProtocol
import Security

extension Access {
    /// Why the client may not see or change the configs of a resource; nil where it may.
    ///
    /// The configs of brokers, their logs, subscriptions to metrics and the entries of mirrors belong to the cluster.
    fileprivate func refusal(ofConfigsOf type: Int8, _ name: String) -> ErrorCode? {
        switch ConfigResource.Kind(rawValue: type) {
        case .topic: refusal(.topic, name)
        case .group: refusal(.group, name)
        case .broker, .brokerLogger, .clientMetrics, .mirror: refusal(.cluster)
        // The API's handler rejects an unknown resource type.
        case nil: nil
        }
    }
}

extension DescribeConfigs {
    package static func authorize(
        _ request: inout DescribeConfigsRequest, _ access: Access
    ) -> Refusal<DescribeConfigsResponse>? {
        access.sort(&request.resources, into: \.results) { resource in
            access.refusal(ofConfigsOf: resource.resourceType, resource.resourceName)
        } answer: { resource, code in
            var entry = Entry()
            entry.resourceType = resource.resourceType
            entry.resourceName = resource.resourceName
            entry.errorCode = code.rawValue
            entry.errorMessage = nil
            return entry
        }
    }
}

extension AlterConfigs {
    package static func authorize(
        _ request: inout AlterConfigsRequest, _ access: Access
    ) -> Refusal<AlterConfigsResponse>? {
        access.sort(&request.resources, into: \.responses) { resource in
            access.refusal(ofConfigsOf: resource.resourceType, resource.resourceName)
                ?? access.refusal(of: resource.configs.map { ($0.name, $0.value) })
        } answer: { resource, code in
            AlterConfigsResponse.Responses(
                errorCode: code.rawValue,
                errorMessage: access.objection(to: resource.configs.map { ($0.name, $0.value) }),
                resourceType: resource.resourceType, resourceName: resource.resourceName)
        }
    }
}

extension IncrementalAlterConfigs {
    package static func authorize(
        _ request: inout IncrementalAlterConfigsRequest, _ access: Access
    ) -> Refusal<IncrementalAlterConfigsResponse>? {
        let isReport: Bool = request.logout != nil || request.topicReport != nil
        return access.sort(&request.resources, into: \.responses) { resource -> ErrorCode? in
            if isReport || resource.resourceType == ConfigResource.Kind.mirror.rawValue {
                let isBroker = access.has(.clusterAction, ResourceType.clusterName)
                return isBroker ? nil : .clusterAuthorizationFailed
            }
            return access.refusal(ofConfigsOf: resource.resourceType, resource.resourceName)
                ?? access.refusal(of: resource.configs.map { ($0.name, $0.value) })
        } answer: { resource, code in
            IncrementalAlterConfigsResponse.Responses(
                errorCode: code.rawValue,
                errorMessage: access.objection(to: resource.configs.map { ($0.name, $0.value) }),
                resourceType: resource.resourceType, resourceName: resource.resourceName)
        }
    }
}

extension AlterClientQuotas {
    package static func authorize(
        _ request: inout AlterClientQuotasRequest, _ access: Access
    ) -> Refusal<AlterClientQuotasResponse>? {
        guard let code = access.refusal(.cluster) else {
            for entry in request.entries where !request.validateOnly {
                let words: [String] =
                    entry.entity.map { "\($0.entityType)=\($0.entityName ?? "<default>")" }
                    + entry.ops.map { $0.remove ? "no \($0.key)" : "\($0.key)=\($0.value)" }
                access.noteChange("change of a quota requested", words.joined(separator: " "))
            }
            return nil
        }
        var response = AlterClientQuotasResponse()
        response.entries = request.entries.map { entry in
            var answer: AlterClientQuotasResponse.Entries = .init(
                errorCode: code.rawValue, errorMessage: nil)
            answer.entity = entry.entity.map { part in
                AlterClientQuotasResponse.Entries.Entity(
                    entityType: part.entityType, entityName: part.entityName)
            }
            return answer
        }
        return .whole(response)
    }
}

extension AlterReplicaLogDirs {
    package static func authorize(
        _ request: inout AlterReplicaLogDirsRequest, _ access: Access
    ) -> Refusal<AlterReplicaLogDirsResponse>? {
        guard let code = access.refusal(.cluster) else { return nil }
        var response = AlterReplicaLogDirsResponse()
        response.results = request.dirs.flatMap(\.topics).map { topic in
            var answer: AlterReplicaLogDirsResponse.Results = .init(topicName: topic.name)
            answer.partitions = topic.partitions.map { index in
                var entry = AlterReplicaLogDirsResponse.Results.Partitions()
                entry.partitionIndex = index
                entry.errorCode = code.rawValue
                return entry
            }
            return answer
        }
        return .whole(response)
    }
}

extension CreateAcls {
    package static func authorize(
        _ request: inout CreateAclsRequest, _ access: Access
    ) -> Refusal<CreateAclsResponse>? {
        guard let code = access.refusal(.cluster) else { return nil }
        let response: CreateAclsResponse = .init(
            results: request.creations.map { _ in entry(code.rawValue, nil) })
        return .whole(response)
    }
}

extension DeleteAcls {
    package static func authorize(
        _ request: inout DeleteAclsRequest, _ access: Access
    ) -> Refusal<DeleteAclsResponse>? {
        guard let code = access.refusal(.cluster) else { return nil }
        let response: DeleteAclsResponse = .init(
            filterResults: request.filters.map { _ in refusal(code.rawValue, nil) })
        return .whole(response)
    }
}
