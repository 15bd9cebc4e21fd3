import Bytes
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText

/// A range of offsets that a member of a share group has acquired, and has not acknowledged yet.
struct HeldRecords {
    typealias Batch = ShareAcknowledgeRequest.Topics.Partitions.AcknowledgementBatches

    /// How a member acknowledges an offset, numbered as on the wire (KIP-932).
    enum AcknowledgeType: Int8 {
        /// It has no record, as after compaction or for the marker of a transaction.
        case gap = 0
        case accept = 1
        case release = 2
        case renew = 4
    }

    let topicID: Uuid
    let partition: Int32
    var offsets: Range<Int64>
    /// The end of what was read from the fetch; offsets from here on may have records, so they are not gaps.
    var readEnd: Int64
    /// By ascending offsets.
    var records: [PrintedRecord] = []
    /// How many of them are written out.
    var printedCount: Int = 0

    /// The record to print next.
    var next: PrintedRecord? { printedCount < records.count ? records[printedCount] : nil }

    /// Accepts and drops the printed records, and acknowledges the offsets after them as `rest`.
    mutating func settle(rest: AcknowledgeType) -> [Batch] {
        var batches: [Batch] = []
        var first = offsets.lowerBound
        func add(_ type: AcknowledgeType, before end: Int64) {
            guard first < end else { return }
            if batches.last?.acknowledgeTypes != [type.rawValue] {
                batches.append(Batch(firstOffset: first, acknowledgeTypes: [type.rawValue]))
            }
            batches[batches.count - 1].lastOffset = end - 1
            first = end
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
