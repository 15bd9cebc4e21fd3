import Bytes
import ClusterMetadata
package import KafkaMessages
import KafkaProtocol
import Security

extension Produce {
    package static func authorize(
        _ request: inout ProduceRequest, _ access: Access
    ) -> Refusal<ProduceResponse>? {
        // Clients that have a transactional id write nothing outside of transactions.
        let ofProducer = request.transactionalId.flatMap { access.refusal(.transactionalID, $0) }
        let namesIDs = access.version >= 13
        let refusal: Refusal<ProduceResponse>? = access.sort(
            &request.topicData, into: \.responses
        ) { topic in
            let named: RequestedTopic = namesIDs ? .id(topic.topicId) : .name(topic.name)
            if let code = ofProducer ?? access.refusal(named) { return code }
            // The answer to a condition tells which keys have records.
            guard topic.partitionData.contains(where: { $0.readAt >= 0 }),
                let name = try? access.loop.find(named).get().name
            else { return nil }
            let table: String = access.loop.image.mergedTable(of: name) ?? name
            return access.has(.read(.topic), table) ? nil : .topicAuthorizationFailed
        } answer: { topic, code in
            var answer: ProduceResponse.Responses = .init(name: topic.name, topicId: topic.topicId)
            answer.partitionResponses = topic.partitionData.map { partition in
                ProduceResponse.Responses.PartitionResponses(
                    index: partition.index, errorCode: code.rawValue, baseOffset: -1)
            }
            return answer
        }
        // A producer with acks=0 must get no response, even if all its topics are refused.
        guard request.acks == 0, case .whole = refusal else { return refusal }
        return .partial { _ in }
    }
}

extension Fetch {
    /// Checks clients that claim to be brokers.
    ///
    /// ``FetchReading`` checks the topics of consumers, because a session has topics that the request does not name.
    package static func authorize(
        _ request: inout FetchRequest, _ access: Access
    ) -> Refusal<FetchResponse>? {
        let isOfQuorum = request.clusterId != nil || access.client.isForControllers
        guard isOfQuorum || replicaID(request, version: access.version) >= 0,
            !access.allows(.clusterAction)
        else { return nil }
        guard !isOfQuorum else { return .whole(FetchResponse(.clusterAuthorizationFailed)) }
        var response = FetchResponse()
        response.responses = request.topics.map { topic in
            var answer: FetchResponse.Responses = .init(topic: topic.topic, topicId: topic.topicId)
            answer.partitions = topic.partitions.map { partition in
                FetchResponse.Responses.Partitions(
                    partitionIndex: partition.partition,
                    errorCode: ErrorCode.topicAuthorizationFailed.rawValue, highWatermark: -1,
                    records: .empty)
            }
            return answer
        }
        return .whole(response)
    }
}

extension FetchResponse: CodedResponse {}

extension ListOffsets {
    /// Checks each topic even if the request has a replica id, as in Kafka; that id reveals later
    /// offsets, but no records.
    package static func authorize(
        _ request: inout ListOffsetsRequest, _ access: Access
    ) -> Refusal<ListOffsetsResponse>? {
        access.sort(&request.topics, into: \.topics) { topic in
            access.refusal(.topic, topic.name)
        } answer: { topic, code in
            var answer: ListOffsetsResponse.Topics = .init(name: topic.name)
            answer.partitions = topic.partitions.map { partition in
                var entry = ListOffsetsResponse.Topics.Partitions()
                entry.partitionIndex = partition.partitionIndex
                entry.errorCode = code.rawValue
                return entry
            }
            return answer
        }
    }
}

extension DeleteRecords {
    package static func authorize(
        _ request: inout DeleteRecordsRequest, _ access: Access
    ) -> Refusal<DeleteRecordsResponse>? {
        access.sort(&request.topics, into: \.topics) { topic in
            access.refusal(.topic, topic.name)
        } answer: { topic, code in
            var answer: DeleteRecordsResponse.Topics = .init(name: topic.name)
            answer.partitions = topic.partitions.map { partition in
                DeleteRecordsResponse.Topics.Partitions(
                    partitionIndex: partition.partitionIndex, lowWatermark: -1,
                    errorCode: code.rawValue)
            }
            return answer
        }
    }
}

extension OffsetForLeaderEpoch {
    package static func authorize(
        _ request: inout OffsetForLeaderEpochRequest, _ access: Access
    ) -> Refusal<OffsetForLeaderEpochResponse>? {
        guard !access.allows(.clusterAction, isAudited: false) else { return nil }
        return access.sort(&request.topics, into: \.topics) { topic in
            access.refusal(.topic, topic.topic)
        } answer: { topic, code in
            var answer: OffsetForLeaderEpochResponse.Topics = .init(topic: topic.topic)
            answer.partitions = topic.partitions.map { partition in
                var entry = OffsetForLeaderEpochResponse.Topics.Partitions()
                entry.partition = partition.partition
                entry.errorCode = code.rawValue
                return entry
            }
            return answer
        }
    }
}

extension DescribeProducers {
    package static func authorize(
        _ request: inout DescribeProducersRequest, _ access: Access
    ) -> Refusal<DescribeProducersResponse>? {
        if !request.mirror.id.isZero, let code = access.refusal(.cluster) {
            var response = DescribeProducersResponse()
            response.mirror.errorCode = code.rawValue
            return .whole(response)
        }
        return access.sort(&request.topics, into: \.topics) { topic in
            access.refusal(.topic, topic.name)
        } answer: { topic, code in
            var answer: DescribeProducersResponse.Topics = .init(name: topic.name)
            answer.partitions = topic.partitionIndexes.map { index in
                var entry = DescribeProducersResponse.Topics.Partitions()
                entry.partitionIndex = index
                entry.errorCode = code.rawValue
                return entry
            }
            return answer
        }
    }
}
