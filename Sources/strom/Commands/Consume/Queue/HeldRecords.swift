import Bytes
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText

/// A range of offsets that a member of a share group has acquired, and has not acknowledged yet.
struct HeldRecords {
    typealias Batch = ShareAcknowledgeRequest.Topics.Partitions.AcknowledgementBatches

    /// What a member says of an offset, numbered as on the wire.
    enum Verdict: Int8 {
        /// It has no record, as after compaction or for the marker of a transaction.
        case gap = 0
        case accept = 1
        case release = 2
        case renew = 4
    }

    let topicID: Uuid
    let partition: Int32
    var offsets: Range<Int64>
    /// Nothing is known of the offsets from here on, so they are no gaps.
    var readEnd: Int64
    /// By ascending offsets.
    var records: [PrintedRecord] = []
    /// How many of them are written out.
    var printedCount: Int = 0

    /// The record to print next.
    var next: PrintedRecord? { printedCount < records.count ? records[printedCount] : nil }

    /// Accepts and forgets the printed records; the offsets after them get the verdict `rest`.
    mutating func settle(rest: Verdict) -> [Batch] {
        var batches: [Batch] = []
        var first = offsets.lowerBound
        func add(_ verdict: Verdict, before end: Int64) {
            guard first < end else { return }
            if batches.last?.acknowledgeTypes != [verdict.rawValue] {
                var batch = Batch()
                (batch.firstOffset, batch.acknowledgeTypes) = (first, [verdict.rawValue])
                batches.append(batch)
            }
            (batches[batches.count - 1].lastOffset, first) = (end - 1, end)
        }
        for record in records[..<printedCount] {
            add(.gap, before: record.place.offset.rawValue)
            add(.accept, before: record.place.offset.rawValue + 1)
        }
        add(.gap, before: next?.place.offset.rawValue ?? readEnd)
        offsets = first..<offsets.upperBound
        add(rest, before: offsets.upperBound)
        records.removeFirst(printedCount)
        printedCount = 0
        return batches
    }
}
