package import KafkaMessages

/// The operation of an AskLake request.
///
/// The raw values are on the wire, so new cases go last.
package enum LakeOperation: Int8, Sendable {
    /// Lists the tables of the cluster, or describes the one that the request names.
    case status
    /// Commits every record of a topic that is stable now to its table.
    case flush
    /// Compares a table's rows with its pointer and with the log.
    case verify
    /// Deletes a table and its files.
    case drop
    /// Asks a leader where its partitions begin, where the table resumes, and where they end.
    case listOffsets
    /// Asks a leader to write the files of a round.
    case write
    /// Asks a leader which offsets of a partition have committed records.
    case offsets
    /// Asks a broker whether its settings allow a table without an external catalog.
    case precheck
    /// Like `write`, for an upsert table, so that a broker without upserts refuses it.
    case upsert
    /// Like `offsets`, without tombstones.
    case values
    /// Asks a leader for the committed records of a partition that have keys.
    case keys
    /// Like `flush`, and accepts the table as it is after the losses that it has recorded.
    case settle
    /// Erases the rows that meet a condition; the client repeats it until the response has the result.
    case delete
    /// Lists the keys of an upsert table's rows in a range of offsets, each as a ``LakeOnlyKey``.
    case retiredKeys
    /// Asks a leader for the rows of the first records in a range of offsets, as it would write them now.
    case sample
    /// Takes records whose rows were erased from the readers of rows, who also read the log.
    case hide
    /// Asks a leader which committed records of a partition meet the condition of an erasure.
    case matches

    /// Whether only brokers may request it.
    package var isOfBrokers: Bool {
        switch self {
        case .status, .flush, .verify, .drop, .settle, .delete, .retiredKeys, .hide, .matches: false
        case .listOffsets, .write, .offsets, .precheck, .upsert, .values, .keys, .sample: true
        }
    }
}

extension AskLakeRequest {
    /// Creates a request about a table, which the broker must answer within `timeoutMs`.
    package init(_ operation: LakeOperation, table: String = "", timeoutMs: Int32) {
        self.init()
        question = operation.rawValue
        self.table = table
        self.timeoutMs = timeoutMs
    }
}
