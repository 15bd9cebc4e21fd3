package import KafkaMessages
import KafkaProtocol
import Security

extension InitProducerId {
    /// A client that may write to any topic may also write idempotently (KIP-679).
    package static func authorize(
        _ request: inout InitProducerIdRequest, _ access: Access
    ) -> Refusal<InitProducerIdResponse>? {
        guard let id = request.transactionalId else {
            let mayWrite =
                access.allows(.idempotentWrite, isAudited: false)
                || access.allowsAny(.write(.topic)) || access.allows(.idempotentWrite)
            return mayWrite ? nil : refusal(.clusterAuthorizationFailed)
        }
        if let code = access.refusal(.transactionalID, id) { return refusal(code) }
        guard request.enable2Pc, !access.allows(.twoPhaseCommit, id) else { return nil }
        return refusal(.transactionalIdAuthorizationFailed)
    }

    private static func refusal(_ code: ErrorCode) -> Refusal<InitProducerIdResponse> {
        .whole(refused(code))
    }
}

extension InitProducerIdResponse: CodedResponse {}

extension AddPartitionsToTxn {
    /// Versions from 4 on are sent by brokers, and need a permission on the cluster; see ``TransactionalProducer``.
    package static func authorize(
        _ request: inout AddPartitionsToTxnRequest, _ access: Access
    ) -> Refusal<AddPartitionsToTxnResponse>? {
        guard access.version < 4 else { return Refusal(access.refusal(.cluster)) }
        let ofAll = access.refusal(.transactionalID, request.v3AndBelowTransactionalId)
        let codes = request.v3AndBelowTopics.map { ofAll ?? access.refusal(.topic, $0.name) }
        guard codes.contains(where: { $0 != nil }) else { return nil }
        var response = AddPartitionsToTxnResponse()
        response.resultsByTopicV3AndBelow = zip(request.v3AndBelowTopics, codes).map {
            topic, code in
            var answer: AddPartitionsToTxnResponse.ResultsByTopicV3AndBelow = .init(
                name: topic.name)
            answer.resultsByPartition = topic.partitions.map { index in
                AddPartitionsToTxnResponse.ResultsByTopicV3AndBelow.ResultsByPartition(
                    partitionIndex: index,
                    partitionErrorCode: (code ?? .operationNotAttempted).rawValue)
            }
            return answer
        }
        return .whole(response)
    }
}

extension AddPartitionsToTxnResponse: CodedResponse {}

extension AddOffsetsToTxn {
    package static func authorize(
        _ request: inout AddOffsetsToTxnRequest, _ access: Access
    ) -> Refusal<AddOffsetsToTxnResponse>? {
        Refusal(
            access.refusal(.transactionalID, request.transactionalId)
                ?? access.refusal(.group, request.groupId))
    }
}

extension AddOffsetsToTxnResponse: CodedResponse {}

extension EndTxn {
    package static func authorize(
        _ request: inout EndTxnRequest, _ access: Access
    ) -> Refusal<EndTxnResponse>? {
        Refusal(access.refusal(.transactionalID, request.transactionalId))
    }
}

extension EndTxnResponse: CodedResponse {}

extension PrepareTxn {
    static func authorize(_ request: inout PrepareTxnRequest, _ access: Access) -> Refusal<
        PrepareTxnResponse
    >? {
        let id: String = request.transactionalId
        let isAllowed: Bool =
            access.allows(.write(.transactionalID), id) && access.allows(.twoPhaseCommit, id)
        return Refusal(isAllowed ? nil : .transactionalIdAuthorizationFailed)
    }
}

extension PrepareTxnResponse: CodedResponse {}

extension WriteTxnMarkers {
    /// Coordinators write markers, and so do operators that end a hanging transaction.
    package static func authorize(
        _ request: inout WriteTxnMarkersRequest, _ access: Access
    ) -> Refusal<WriteTxnMarkersResponse>? {
        guard !access.allows(.alter(.cluster), isAudited: false), !access.allows(.clusterAction)
        else { return nil }
        var response = WriteTxnMarkersResponse()
        response.markers = request.markers.map { marker in
            var answer: WriteTxnMarkersResponse.Markers = .init(producerId: marker.producerId)
            answer.topics = marker.topics.map { topic in
                var entry: WriteTxnMarkersResponse.Markers.Topics = .init(name: topic.name)
                entry.partitions = topic.partitionIndexes.map { index in
                    var partition = WriteTxnMarkersResponse.Markers.Topics.Partitions()
                    partition.partitionIndex = index
                    partition.errorCode = ErrorCode.clusterAuthorizationFailed.rawValue
                    return partition
                }
                return entry
            }
            return answer
        }
        return .whole(response)
    }
}

extension DescribeTransactions {
    package static func authorize(
        _ request: inout DescribeTransactionsRequest, _ access: Access
    ) -> Refusal<DescribeTransactionsResponse>? {
        let refusal: Refusal<DescribeTransactionsResponse>? = access.sort(
            &request.transactionalIds, into: \.transactionStates
        ) {
            access.refusal(.transactionalID, $0)
        } answer: { id, code in
            var answer = Row()
            answer.transactionalId = id
            answer.errorCode = code.rawValue
            return answer
        }
        return refusal.amending { response in
            for index in response.transactionStates.indices {
                response.transactionStates[index].topics.removeAll {
                    !access.allows(.describe(.topic), $0.topic, isAudited: false)
                }
            }
        }
    }
}

extension ListTransactions {
    package static func authorize(
        _ request: inout ListTransactionsRequest, _ access: Access
    ) -> Refusal<ListTransactionsResponse>? {
        if !request.endingIn.isEmpty, access.has(.clusterAction, ResourceType.clusterName) {
            return nil
        }
        return .partial { response in
            response.transactionStates.removeAll {
                !access.allows(.describe(.transactionalID), $0.transactionalId, isAudited: false)
            }
        }
    }
}
