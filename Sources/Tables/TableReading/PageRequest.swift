package import KafkaClient
package import KafkaProtocol

/// What a reader wants of a partition, and what it brings back from its last page.
package struct PageRequest {
    package let partition: Int32
    /// Nil for the first offset that can be read.
    package var from: Offset?
    /// The offset before which the reader stops.
    package var end: Offset = Offset(rawValue: .max)
    /// Below this offset, the reader wants only the rows that were current at it.
    package var snapshot: Offset?
    /// Whether an update or a delete comes with the row that it replaces.
    package var wantsChanges: Bool = false
    /// Whether the reader goes on at the nearest offset, instead of failing, if its own is lost.
    package var skipsLostOffsets: Bool = false
    /// How long to wait for records if there are none yet.
    package var maxWaitMs: Int32 = 0
    /// The revision of the deleted rows at which a bounded read was planned.
    package var deletionsRevision: Int64?
    package var version: LogVersion?
    package var origin: ReadOrigin?
    package var passed: PassedTransactions?

    package init(partition: Int32) { self.partition = partition }
}

/// Some rows of a partition, and what the request for the next page needs.
package struct PartitionPage {
    package let rows: EncodedRows
    /// Where the next page begins; a page can be empty before the end.
    package let next: Offset
    /// The end of the log.
    package let end: Offset
    package let leader: Int32
    package let version: LogVersion
    package let origin: ReadOrigin?
    package let passed: PassedTransactions?
    /// How many offsets were skipped because they are lost; nil if the reader's offset was not lost.
    package let missedOffsetCount: Int64?
    /// How many offsets were not read, because the lake table shows that none of their rows meets the filter.
    package let prunedOffsetCount: Int64
    /// Why a snapshot may have several rows for a key.
    package let warningOfKeys: String?
}

extension LogVersion {
    /// The value of `Strom-Log-Version`, which has all that a reader brings back.
    package func text(_ origin: ReadOrigin?, _ passed: PassedTransactions?) -> String {
        "\(epoch.rawValue).\(lossCount)" + (origin.map { ".\($0.text)" } ?? "")
            + (passed.map { "_\($0.text)" } ?? "")
    }
}
