package import Bytes
package import KafkaMessages
import KafkaProtocol

/// A request to a share coordinator: calls of one kind about partitions of one group.
package protocol ShareStateRequest: RequestMessage where Response: ShareStateResponse {
    associatedtype Topics: ShareStateTopic
    static var kind: ShareStateCall.Kind { get }
    var groupId: String { get set }
    var topics: [Topics] { get set }
}

/// The response to a ``ShareStateRequest``.
package protocol ShareStateResponse: ResponseMessage {
    associatedtype Results: ShareStateTopic
    var results: [Results] { get set }
}

/// A topic in such a request or response.
package protocol ShareStateTopic {
    associatedtype Partitions: ShareStateRow
    init()
    var topicId: Uuid { get set }
    var partitions: [Partitions] { get set }
}

/// A partition of such a topic.
package protocol ShareStateRow: ShareStateFields {
    var partition: Int32 { get set }
}

extension ShareStateRequest {
    package init(_ calls: [ShareStateCall]) {
        self.init()
        groupId = calls.first?.key.groupID ?? ""
        for call in calls {
            var row = Topics.Partitions(call.state, leaderEpoch: call.leaderEpoch)
            row.coordinatorEpoch = call.coordinatorEpoch
            row.rewindEpoch = call.rewindEpoch
            row.sequence = call.sequence
            topics.add(row, of: call.key)
        }
    }

    /// One call for each partition, in their order.
    package var calls: [ShareStateCall] {
        topics.flatMap { topic in
            topic.partitions.map { row in
                let key = SharePartitionKey(
                    groupID: groupId, topicID: topic.topicId, partition: row.partition)
                var call: ShareStateCall = ShareStateCall(
                    Self.kind, key, leaderEpoch: row.leaderEpoch,
                    coordinatorEpoch: row.coordinatorEpoch, state: row.state)
                call.rewindEpoch = row.rewindEpoch
                call.sequence = row.sequence
                return call
            }
        }
    }
}

extension ShareStateResponse {
    package init(_ answers: [ShareStateAnswer], of keys: [SharePartitionKey]) {
        self.init()
        for (answer, key) in zip(answers, keys) {
            var row = Results.Partitions(answer.state, leaderEpoch: answer.leaderEpoch)
            row.errorCode = answer.code.rawValue
            row.errorMessage = answer.message
            results.add(row, of: key)
        }
    }

    /// What it says of each partition.
    package func answers(of groupID: String) -> [SharePartitionKey: ShareStateAnswer] {
        var answers: [SharePartitionKey: ShareStateAnswer] = [:]
        for topic in results {
            for row in topic.partitions {
                var answer = ShareStateAnswer(ErrorCode(rawValue: row.errorCode), row.errorMessage)
                answer.state = row.state
                answer.leaderEpoch = row.leaderEpoch
                let key = SharePartitionKey(
                    groupID: groupID, topicID: topic.topicId, partition: row.partition)
                answers[key] = answer
            }
        }
        return answers
    }
}

extension Array where Element: ShareStateTopic {
    fileprivate mutating func add(_ row: Element.Partitions, of key: SharePartitionKey) {
        if last?.topicId != key.topicID {
            append(Element())
            self[count - 1].topicId = key.topicID
        }
        var row = row
        row.partition = key.partition
        self[count - 1].partitions.append(row)
    }
}

extension InitializeShareGroupStateRequest: ShareStateRequest {
    package static var kind: ShareStateCall.Kind { .initialize }
}
extension InitializeShareGroupStateRequest.Topics: ShareStateTopic {}
extension InitializeShareGroupStateRequest.Topics.Partitions: ShareStateRow {}
extension InitializeShareGroupStateResponse: ShareStateResponse {}
extension InitializeShareGroupStateResponse.Results: ShareStateTopic {}
extension InitializeShareGroupStateResponse.Results.Partitions: ShareStateRow {}

extension ReadShareGroupStateRequest: ShareStateRequest {
    package static var kind: ShareStateCall.Kind { .read }
}
extension ReadShareGroupStateRequest.Topics: ShareStateTopic {}
extension ReadShareGroupStateRequest.Topics.Partitions: ShareStateRow {}
extension ReadShareGroupStateResponse: ShareStateResponse {}
extension ReadShareGroupStateResponse.Results: ShareStateTopic {}
extension ReadShareGroupStateResponse.Results.Partitions: ShareStateRow {}

extension WriteShareGroupStateRequest: ShareStateRequest {
    package static var kind: ShareStateCall.Kind { .write }
}
extension WriteShareGroupStateRequest.Topics: ShareStateTopic {}
extension WriteShareGroupStateRequest.Topics.Partitions: ShareStateRow {}
extension WriteShareGroupStateResponse: ShareStateResponse {}
extension WriteShareGroupStateResponse.Results: ShareStateTopic {}
extension WriteShareGroupStateResponse.Results.Partitions: ShareStateRow {}

extension DeleteShareGroupStateRequest: ShareStateRequest {
    package static var kind: ShareStateCall.Kind { .delete }
}
extension DeleteShareGroupStateRequest.Topics: ShareStateTopic {}
extension DeleteShareGroupStateRequest.Topics.Partitions: ShareStateRow {}
extension DeleteShareGroupStateResponse: ShareStateResponse {}
extension DeleteShareGroupStateResponse.Results: ShareStateTopic {}
extension DeleteShareGroupStateResponse.Results.Partitions: ShareStateRow {}

extension ReadShareGroupStateSummaryRequest: ShareStateRequest {
    package static var kind: ShareStateCall.Kind { .summarize }
}
extension ReadShareGroupStateSummaryRequest.Topics: ShareStateTopic {}
extension ReadShareGroupStateSummaryRequest.Topics.Partitions: ShareStateRow {}
extension ReadShareGroupStateSummaryResponse: ShareStateResponse {}
extension ReadShareGroupStateSummaryResponse.Results: ShareStateTopic {}
extension ReadShareGroupStateSummaryResponse.Results.Partitions: ShareStateRow {}
