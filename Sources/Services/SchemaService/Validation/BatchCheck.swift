import Bytes
package import ClusterMetadata
package import Configuration
package import KafkaProtocol

/// A copy of a batch that waits for the ``SchemaValidator``.
///
/// Its request owns it. The validator forgets it when the request has gone.
package final class BatchCheck: Sendable {
    /// The result of the check.
    package enum Verdict: Sendable, Equatable {
        case passed
        /// Sending it again would not help.
        case refused(RecordBatchError)
        /// A created or a merged table cannot take these records; `reason` is that of the first, with nothing of its content.
        case unfit([RecordProblem], reason: String)
        /// The producer should send the batch again, for this reason.
        case undecided(String)
    }

    package let bytes: [UInt8]
    let topicID: Uuid
    /// The id of the topic, or that of its table if it is the input of a merged one.
    let tableID: Uuid
    let topicName: String
    /// The topic's definition, or that of its table if it is the input of a merged one.
    let definition: TopicDefinition
    let validation: SchemaValidation
    /// The merged table that checks the records as its changes.
    let table: TopicDefinition?
    /// The settings by which a created table decodes the records, if it checks that it can.
    let rows: LakeTableConfiguration?
    /// The created or merged table for whose primary key the records' keys stand; nil if it has none.
    let keyedTable: TopicDefinition?
    let maxExpandedBytes: Int
    /// The validator calls this at most once, on any thread.
    let done: @Sendable (Verdict) -> Void

    /// Copies a batch for a topic whose subjects are named after `owner`; its records may expand to `maxExpandedBytes` bytes.
    package init(
        _ batch: RawSpan, for topic: TopicImage, of owner: TopicImage,
        _ validation: SchemaValidation,
        mergedInto table: TopicDefinition? = nil, decodedBy rows: LakeTableConfiguration? = nil,
        keyedBy keyedTable: TopicDefinition? = nil, maxExpandedBytes: Int,
        done: @escaping @Sendable (Verdict) -> Void
    ) {
        bytes = unsafe batch.withUnsafeBytes { unsafe Array($0) }
        topicID = topic.id
        tableID = owner.id
        topicName = owner.name
        definition = keyedTable ?? topic.definition
        self.validation = validation
        self.table = table
        self.rows = rows
        self.keyedTable = keyedTable
        self.maxExpandedBytes = maxExpandedBytes
        self.done = done
    }
}
