import Bytes
import ClusterMetadata
import Configuration
package import KafkaMessages
import KafkaProtocol
import Security

extension Metadata {
    package static func authorize(
        _ request: inout MetadataRequest, _ access: Access
    ) -> Refusal<MetadataResponse>? {
        guard var topics = request.topics, access.version > 0 || !topics.isEmpty else {
            // Only topics that the client may describe are listed (``RequestContext/visibleTopics``).
            return nil
        }
        let creates =
            access.loop.configuration.topics.isAutoCreationEnabled
            && request.allowAutoTopicCreation
        let image = access.loop.image
        defer { request.topics = topics }
        let refusal: Refusal<MetadataResponse>? = access.sort(&topics, into: \.topics) { topic in
            guard let name = topic.name, topic.topicId.isZero else {
                // An unknown identifier is answered as such.
                return image.topics[topic.topicId].flatMap { access.refusal(.topic, $0.name) }
            }
            if let refusal = access.refusal(.topic, name) { return refusal }
            guard creates, image.topics[name] == nil else { return nil }
            return access.mayCreate(name) ? nil : .topicAuthorizationFailed
        } answer: { topic, code in
            var entry = MetadataResponse.Topics()
            entry.errorCode = code.rawValue
            entry.name = topic.topicId.isZero ? topic.name : nil
            entry.topicId = topic.topicId
            return entry
        }
        guard case .whole(let refused) = refusal else { return refusal }
        // The brokers are told in any case.
        return .partial { $0.topics = refused.topics }
    }
}

extension DescribeTopicPartitions {
    package static func authorize(
        _ request: inout DescribeTopicPartitionsRequest, _ access: Access
    ) -> Refusal<DescribeTopicPartitionsResponse>? {
        access.sort(&request.topics, into: \.topics) { topic in
            access.refusal(.topic, topic.name)
        } answer: { topic, code in
            var entry = Entry()
            entry.name = topic.name
            entry.errorCode = code.rawValue
            return entry
        }
    }
}

extension CreateTopics {
    /// The answer has the settings of a topic only if the client may describe them (KIP-525).
    package static func authorize(
        _ request: inout CreateTopicsRequest, _ access: Access
    ) -> Refusal<CreateTopicsResponse>? {
        let createsAll = access.allows(.create(.cluster), isAudited: false)
        let refusal: Refusal<CreateTopicsResponse>? = access.sort(
            &request.topics, into: \.topics
        ) { topic in
            if let code = access.refusal(of: topic.configs.map { ($0.name, $0.value) }) {
                return code
            }
            guard createsAll else { return access.refusal(.topic, topic.name) }
            access.noteUse(of: .create(.topic), topic.name)
            return nil
        } answer: { topic, code in
            var entry = Entry()
            entry.name = topic.name
            entry.errorCode = code.rawValue
            entry.errorMessage =
                access.objection(to: topic.configs.map { ($0.name, $0.value) })
                ?? "Authorization failed."
            entry.configs = []
            return entry
        }
        return refusal.amending { response in
            for index in response.topics.indices
            where response.topics[index].errorCode == 0 && access.version >= 5 {
                let name = response.topics[index].name
                guard !access.allows(.describeConfigs(.topic), name, isAudited: false) else {
                    continue
                }
                response.topics[index].numPartitions = -1
                response.topics[index].replicationFactor = -1
                response.topics[index].configs = []
                response.topics[index].topicConfigErrorCode =
                    ErrorCode.topicAuthorizationFailed.rawValue
            }
        }
    }
}

extension CreatePartitions {
    package static func authorize(
        _ request: inout CreatePartitionsRequest, _ access: Access
    ) -> Refusal<CreatePartitionsResponse>? {
        access.sort(&request.topics, into: \.results) { topic in
            access.refusal(.topic, topic.name)
        } answer: { topic, code in
            var entry = Entry()
            entry.name = topic.name
            entry.errorCode = code.rawValue
            entry.errorMessage = nil
            return entry
        }
    }
}

extension DeleteTopics {
    package static func authorize(
        _ request: inout DeleteTopicsRequest, _ access: Access
    ) -> Refusal<DeleteTopicsResponse>? {
        guard !access.allows(.delete(.cluster), isAudited: false) else {
            for topic in request.topics {
                access.noteUse(of: .delete(.topic), topic.name ?? "\(topic.topicId)")
            }
            for name in request.topicNames { access.noteUse(of: .delete(.topic), name) }
            return nil
        }
        guard access.version >= 6 else {
            return access.sort(&request.topicNames, into: \.responses) { name in
                refusal(of: name, access)
            } answer: { name, code in
                answer(code, name: name, id: .zero)
            }
        }
        let topics = access.loop.image.topics
        return access.sort(&request.topics, into: \.responses) { topic in
            guard let name = topic.name else {
                guard let known = topics[topic.topicId] else {
                    return topic.topicId.isZero ? nil : ErrorCode.unknownTopicId
                }
                return access.refusal(.topic, known.name)
            }
            return refusal(of: name, access)
        } answer: { topic, code in
            let known = topics[topic.topicId].flatMap { known in
                access.allows(.describe(.topic), known.name, isAudited: false) ? known.name : nil
            }
            return answer(code, name: topic.name ?? known, id: topic.topicId)
        }
    }

    /// A client that may describe a topic learns that it does not exist.
    ///
    /// The controller may know the topic already, so only a client that may delete it gets through.
    private static func refusal(of name: String, _ access: Access) -> ErrorCode? {
        guard access.allows(.describe(.topic), name) else { return .topicAuthorizationFailed }
        guard access.loop.image.topics[name] == nil else { return access.refusal(.topic, name) }
        guard access.allows(.delete(.topic), name, isAudited: false) else {
            return .unknownTopicOrPartition
        }
        access.noteUse(of: .delete(.topic), name)
        return nil
    }

    private static func answer(_ code: ErrorCode, name: String?, id: Uuid) -> Entry {
        var entry = Entry()
        entry.name = name
        entry.topicId = id
        entry.errorCode = code.rawValue
        return entry
    }
}

extension Access {
    /// Whether a topic may be created because the client wants to use it.
    fileprivate func mayCreate(_ topic: String) -> Bool {
        allows(.create(.cluster), isAudited: false) || allows(.create(.topic), topic)
    }
}
