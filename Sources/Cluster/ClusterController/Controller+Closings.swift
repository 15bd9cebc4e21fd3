package import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
package import Syscalls

/// Deletes a topic with a table in two steps, so that the table gets every record.
///
/// The controller first closes the topic, and its leaders take no more records. The table's committer then reports
/// whether the table has reached the ends of the logs, and the controller removes the topic or opens it again. Each
/// closing has a number of its own, so a late report cannot remove a topic that has taken records since.
extension Controller {
    /// How long a topic stays closed without a report; the command line and the HTTP API wait 15 seconds.
    package static let maxClosedMs: Int64 = 12_000

    /// Gives up a deletion, unless it has ended.
    package func reopen(after closing: Int64, now: Timestamp) throws(ClusterError) {
        _ = try decide(now: now) { $0.end(closing, deletes: false) }
    }
}

extension Draft {
    /// Removes a topic and returns nil, or closes it for its table and returns the number of the closing.
    mutating func removeOrClose(_ topic: TopicImage) -> Int64? {
        guard topic.definition.lake != nil else {
            remove(topic)
            return nil
        }
        if image.closings[topic.name] == nil {
            set(.closing(offsetOfNextRecord.rawValue), of: topic)
        }
        return image.closings[topic.name]
    }

    /// Removes the topic of a closing, or opens it again; a topic that has been protected meanwhile stays.
    mutating func end(_ closing: Int64, deletes: Bool) {
        guard let name = image.closings.first(where: { $0.value == closing })?.key,
            let topic = image.topics[name]
        else { return }
        guard deletes, image.protection(ofTopic: name) == nil else {
            return set(.closing(nil), of: topic)
        }
        remove(topic)
    }

    private mutating func remove(_ topic: TopicImage) {
        let record: RemoveTopicRecord = .init(topicId: topic.id)
        add(.removeTopic(record))
        guard let input = image.input(of: topic.name) else { return }
        remove(input)
        noteDeletion(ofInput: input.name)
    }

}
