package import KafkaMessages

/// What an AskLake request asks for.
package enum LakeQuestion: Int8, Sendable {
    /// The tables of the cluster; or all that is known of the one that the request names.
    case status
    /// That the table of a topic gets every record that is stable now.
    case flush
    /// That a table's rows are compared with its pointer and with the log.
    case verify
    /// That a table and its files are deleted.
    case drop
    /// Of a leader: where its partitions begin, go on for the table, and end.
    case survey
    /// Of a leader: that it writes the files of a round.
    case write
    /// Of a leader: which offsets of a partition have committed records.
    case offsets
    /// Of any broker: that a table may be made without an outside catalog.
    case consent
    /// Like `write`, for an upsert table; a broker that does not know those refuses it.
    case upsert
    /// Like `offsets`, without tombstones.
    case values
    /// Of a leader: the committed records of a partition that have keys.
    case keys

    /// Whether only brokers may ask it.
    package var isOfBrokers: Bool { rawValue >= Self.survey.rawValue }
}

extension AskLakeRequest {
    /// A question about a table, to be answered within a time.
    package init(_ question: LakeQuestion, table: String = "", timeoutMs: Int32) {
        self.init()
        (self.question, self.table, self.timeoutMs) = (question.rawValue, table, timeoutMs)
    }
}

/// A partition in a question for its leader: the table's position, and the offset at which to stop.
typealias PartitionOrder = AskLakeRequest.Partitions
/// What a leader tells of a partition.
typealias PartitionReport = AskLakeResponse.Partitions
/// Gets an answer, once.
typealias Reply = @Sendable (AskLakeResponse) -> Void
