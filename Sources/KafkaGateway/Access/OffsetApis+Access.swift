import Bytes
import ClusterMetadata
package import KafkaMessages
import KafkaProtocol
import Security

extension OffsetCommit {
    package static func authorize(
        _ request: inout OffsetCommitRequest, _ access: Access
    ) -> Refusal<OffsetCommitResponse>? {
        let ofGroup = access.refusal(.group, request.groupId)
        let image = access.loop.image
        return access.sort(&request.topics, into: \.topics) { topic in
            if let ofGroup { return ofGroup }
            guard access.version >= 10 else { return access.refusal(.topic, topic.name) }
            return image.topics[topic.topicId].flatMap { access.refusal(.topic, $0.name) }
        } answer: { topic, code in
            refusal(of: topic, code)
        }
    }

    static func refusal(of topic: OffsetCommitRequest.Topics, _ code: ErrorCode)
        -> OffsetCommitResponse.Topics
    {
        var answer = OffsetCommitResponse.Topics()
        answer.name = topic.name
        answer.topicId = topic.topicId
        answer.partitions = topic.partitions.map { partition in
            var entry = OffsetCommitResponse.Topics.Partitions()
            entry.partitionIndex = partition.partitionIndex
            entry.errorCode = code.rawValue
            return entry
        }
        return answer
    }
}

extension TxnOffsetCommit {
    package static func authorize(
        _ request: inout TxnOffsetCommitRequest, _ access: Access
    ) -> Refusal<TxnOffsetCommitResponse>? {
        let ofAll =
            access.refusal(.transactionalID, request.transactionalId)
            ?? access.refusal(.group, request.groupId)
        return access.sort(&request.topics, into: \.topics) { topic in
            if let ofAll { return ofAll }
            guard access.version >= 6 else { return access.refusal(.topic, topic.name) }
            return access.loop.image.topics[topic.topicId].flatMap {
                access.refusal(.topic, $0.name)
            }
        } answer: { topic, code in
            refusal(of: topic, code)
        }
    }

    static func refusal(of topic: TxnOffsetCommitRequest.Topics, _ code: ErrorCode)
        -> TxnOffsetCommitResponse.Topics
    {
        var answer = TxnOffsetCommitResponse.Topics()
        answer.name = topic.name
        answer.topicId = topic.topicId
        answer.partitions = topic.partitions.map { partition in
            var entry = TxnOffsetCommitResponse.Topics.Partitions()
            entry.partitionIndex = partition.partitionIndex
            entry.errorCode = code.rawValue
            return entry
        }
        return answer
    }
}

extension OffsetDelete {
    package static func authorize(
        _ request: inout OffsetDeleteRequest, _ access: Access
    ) -> Refusal<OffsetDeleteResponse>? {
        if let code = access.refusal(.group, request.groupId) {
            return .whole(OffsetDeleteResponse(code))
        }
        return access.sort(&request.topics, into: \.topics) { topic in
            access.refusal(.topic, topic.name)
        } answer: { topic, code in
            var answer: OffsetDeleteResponse.Topics = .init(name: topic.name)
            answer.partitions = topic.partitions.map { partition in
                var entry = OffsetDeleteResponse.Topics.Partitions()
                entry.partitionIndex = partition.partitionIndex
                entry.errorCode = code.rawValue
                return entry
            }
            return answer
        }
    }
}

extension OffsetDeleteResponse: CodedResponse {}

extension OffsetFetch {
    /// Refuses groups, and removes the offsets of topics that the client may not describe from the answer.
    package static func authorize(
        _ request: inout OffsetFetchRequest, _ access: Access
    ) -> Refusal<OffsetFetchResponse>? {
        // A broker that forwards the request has checked the permissions of its client.
        if access.client.isFromPeer,
            access.has(.clusterAction, ResourceType.clusterName, isAudited: false)
        {
            return nil
        }
        guard access.version < 8 else {
            let all = Set(request.groups.filter { $0.topics == nil }.map(\.groupId))
            let refusal: Refusal<OffsetFetchResponse>? = access.sort(
                &request.groups, into: \.groups
            ) {
                access.refusal(.group, $0.groupId)
            } answer: { group, code in
                var answer = GroupResponse()
                answer.groupId = group.groupId
                answer.errorCode = code.rawValue
                return answer
            }
            return refusal.amending { response in
                for index in response.groups.indices {
                    let isAll = all.contains(response.groups[index].groupId)
                    response.groups[index].topics.hide(unnamed: isAll, access)
                }
            }
        }
        let isAll = request.topics == nil
        guard let code = access.refusal(.group, request.groupId) else {
            return .partial { $0.topics.hide(unnamed: isAll, access) }
        }
        var response: OffsetFetchResponse = .init(errorCode: code.rawValue)
        if access.version < 2 { response.topics = refused(request, code.rawValue) }
        return .whole(response)
    }
}

/// The offsets of a topic, in the answers of one group and of several.
private protocol FetchedTopic {
    associatedtype Row: FetchedRow
    var name: String { get }
    var topicId: Uuid { get }
    var partitions: [Row] { get set }
}

private protocol FetchedRow {
    init()
    var partitionIndex: Int32 { get set }
    var committedOffset: Int64 { get set }
    var errorCode: Int16 { get set }
}

extension FetchedTopic {
    var topicId: Uuid { .zero }
}

extension OffsetFetchResponse.Topics: FetchedTopic {}
extension OffsetFetchResponse.Topics.Partitions: FetchedRow {}
extension OffsetFetchResponse.Groups.Topics: FetchedTopic {}
extension OffsetFetchResponse.Groups.Topics.Partitions: FetchedRow {}

extension Array where Element: FetchedTopic {
    /// Hides the offsets of topics that the client may not describe.
    ///
    /// A topic that the client did not name is left out.
    fileprivate mutating func hide(unnamed: Bool, _ access: Access) {
        func mayDescribe(_ topic: Element) -> Bool {
            let name =
                topic.topicId.isZero ? topic.name : access.loop.image.topics[topic.topicId]?.name
            return name.map { access.allows(.describe(.topic), $0, isAudited: !unnamed) } ?? true
        }
        guard !unnamed else { return removeAll { !mayDescribe($0) } }
        for index in indices where !mayDescribe(self[index]) {
            self[index].partitions = self[index].partitions.map { row in
                var hidden = Element.Row()
                hidden.partitionIndex = row.partitionIndex
                hidden.committedOffset = -1
                hidden.errorCode = ErrorCode.topicAuthorizationFailed.rawValue
                return hidden
            }
        }
    }
}
