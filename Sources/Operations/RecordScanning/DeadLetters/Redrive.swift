import Bytes
import ClusterMetadata
package import Encoding
package import KafkaClient
import KafkaMessages
package import KafkaProtocol
import RecordText
import Syscalls

/// Sends dead letters back to the partitions that they came from, for the API and the command line.
///
/// A record keeps the bytes of its key, value and headers, and gets the present time. Letters are sent one by one and
/// never repeated, so the cursor tells exactly how far a run has come, and one refused record holds up no other. A letter
/// that an earlier run has sent is left out.
package final class Redrive {
    /// The letters for one topic that had the same fate.
    package struct Outcome {
        /// Nil for records that name none.
        package let topic: String?
        /// Why they are not sent; nil if they are.
        package let reason: String?
        package var records: Int
        /// The partition and the offset of the first one, as `0:17`.
        package let first: String
    }

    /// Tells whether a letter in a partition is chosen.
    package typealias Choice = (borrowing Record, RecordPosition, Int32) throws -> Bool

    /// If set, only the records of this share group are chosen.
    package var group: String?
    /// The topic of the records whose headers name none, such as those that an ordinary consumer has written.
    package var origin: String?
    /// Tells why a topic must not get letters.
    package var objection: (_ topic: String) -> String? = { _ in nil }
    /// Whether it also sends the records that an earlier run has sent.
    package var repeats: Bool = false
    package private(set) var outcomes: [Outcome] = []
    /// How many chosen records it has left out for that reason.
    package private(set) var sentBefore: Int = 0
    private var sent: SentLetters
    private var previews: [String: RedriveTarget] = [:]
    private let source: RecordSource
    private let sends: Bool
    private let start: String
    private var position: RedriveCursor
    /// The hash of the keys in ``origin``, once it was looked for.
    private var originHash: KeyPartitioner??
    private var targets: [String: TopicLeaders] = [:]

    /// Letters are read until they take this much memory, and then sent.
    private static let stepBytes: Int = 256 << 10
    /// How far the clock of a record's producer may be ahead of the broker that has given the record up.
    private static let maxSkewMs: Int64 = 60_000

    /// Creates a run over all letters that exist, or over those of a cursor; without `sends` it is a dry run.
    package init(from source: RecordSource, cursor: String?, sends: Bool) throws {
        self.source = RecordSource(source.leaders, .readCommitted, source.memory)
        self.sends = sends
        position =
            try cursor.map { try RedriveCursor($0, source.leaders) }
            ?? RedriveCursor(source.leaders)
        start = position.text
        sent = try SentLetters(of: source.leaders)
    }

    /// What the report cannot promise.
    package var warnings: [String] {
        [sent.warning].compactMap(\.self)
            + previews.compactMap { topic, target in
                target.doubt.map { "\(topic) may still refuse records: \($0)" }
            }.sorted()
    }

    /// Continues the run; nil at its end.
    package var cursor: String? { position.partition == nil ? nil : position.text }

    /// The report; `error` is why the run has stopped early.
    package func json(error: String?) -> JSON {
        func text(_ value: String?) -> JSON { value.map(JSON.string) ?? .null }
        let rows = outcomes.map {
            JSON.object([
                ("topic", text($0.topic)), ("records", .int(Int64($0.records))),
                ("first", .string($0.first)), ("skipped", text($0.reason)),
            ])
        }
        return .object([
            ("dryRun", .bool(!sends)), ("outcomes", .array(rows)), ("start", .string(start)),
            ("cursor", text(cursor)), ("error", text(error)), ("sentBefore", JSON(sentBefore)),
            ("warnings", .array(warnings.map(JSON.string))),
        ])
    }

    /// Goes on until the end, or until `pauses`.
    ///
    /// After an error, the first chosen letter at the cursor may have been sent.
    package func run(choosing isChosen: Choice, pauses: () -> Bool) throws {
        while let partition = position.partition {
            let (letters, next) = try read(Int32(partition), isChosen)
            defer { if sends { sent.store() } }
            for letter in letters {
                let offset = letter.record.place.offset
                if !repeats, sent.contains(letter.record.place, in: Int32(partition)) {
                    sentBefore += 1
                } else {
                    let refusal: String? = try attempt(letter)
                    note(letter, refusal)
                    if sends, refusal == nil {
                        sent.insert(letter.record.place, in: Int32(partition))
                    }
                }
                position.advance(partition, to: offset.advanced(by: 1))
                if pauses() { return }
            }
            position.advance(partition, to: next)
            if pauses() { return }
        }
    }

    private func read(_ partition: Int32, _ isChosen: Choice) throws -> ([DeadLetter], next: Offset)
    {
        let range = position.left[Int(partition)]
        var letters: [DeadLetter] = []
        var next = range.lowerBound
        var byteCount = 0
        do {
            try source.fetch(partition, from: range.lowerBound, maxBytes: Self.stepBytes) {
                fetched in
                next = try source.read(fetched, range) { place, record in
                    guard try isChosen(record, place, partition) else { return true }
                    byteCount += Self.byteCount(of: record)
                    try source.memory.need(3 * byteCount, for: .page)
                    let letter = DeadLetter(
                        record: PrintedRecord(record, at: place, of: source.leaders.name, partition)
                    )
                    if group == nil || letter["group"] == group { letters.append(letter) }
                    return byteCount < Self.stepBytes
                }
            }
        } catch ClientError.refused(.offsetOutOfRange, let subject, _) {
            guard
                let log = try source.leaders.ranges(of: [partition], .readCommitted)[partition]?
                    .get(), log.lowerBound > next
            else { throw ClientError.refused(.offsetOutOfRange, subject: subject, message: nil) }
            next = min(log.lowerBound, range.upperBound)
            outcomes.append(
                Outcome(
                    topic: nil, reason: "deleted before they were read",
                    records: range.lowerBound.distance(to: next),
                    first: "\(partition):\(range.lowerBound)"))
        }
        return (letters, next)
    }

    /// About the memory of a copy.
    private static func byteCount(of record: borrowing Record) -> Int {
        var count = 256 + (record.key?.byteCount ?? 0) + (record.value?.byteCount ?? 0)
        record.forEachHeader { count += 64 + $0.name.byteCount + ($0.value?.byteCount ?? 0) }
        return count
    }

    private func note(_ letter: DeadLetter, _ reason: String?) {
        let topic = letter.origin?.topic ?? origin
        if let index = outcomes.firstIndex(where: { $0.topic == topic && $0.reason == reason }) {
            return outcomes[index].records += 1
        }
        outcomes.append(
            Outcome(
                topic: topic, reason: reason, records: 1,
                first: "\(letter.record.partition):\(letter.record.place.offset)"))
    }

    /// Sends a letter, or returns why it never can be; throws where a later attempt may work.
    private func attempt(_ letter: DeadLetter) throws -> String? {
        do { return try send(letter) } catch let error as ClientError {
            switch error {
            case .noSuchTopic: return "the topic does not exist"
            case .damagedBatch: return "the letter has no copy, and the original is damaged"
            // The broker's message may quote the record, whose fields may be masked.
            case .refusedRecord(let code, _, _, _): return "refused with \(code)"
            case .refused(let code, _, _) where !code.isRetriable && code != .unknownServerError:
                return "refused with \(code)"
            default: throw error
            }
        }
    }

    /// The partition of a letter that names none: that of its key, by the hash of the topic's other keys.
    private func place(of record: PrintedRecord, in target: TopicLeaders) -> Int32 {
        guard let key = record.key else { return target.randomPartition() }
        if originHash == nil { originHash = .some(target.hashOfKeys()) }
        guard case let hash?? = originHash else { return target.partition(ofKey: key) }
        return hash.partition(of: key, count: target.partitions.count)
    }

    private func send(_ letter: DeadLetter) throws -> String? {
        guard let topic = letter.origin?.topic ?? origin else {
            return "the headers name no topic, partition and offset"
        }
        guard !topic.hasPrefix("__"), topic != SchemasTopic.name else {
            return "the topic is internal"
        }
        guard topic != source.leaders.name || letter.origin != nil else {
            return "the source is the dead-letter topic itself"
        }
        if let reason = objection(topic) { return reason }
        let target = try targets[topic] ?? TopicLeaders(of: topic, by: source.leaders.client)
        targets[topic] = target
        guard try !target.client.topic(topic).isMerged else {
            return "the topic is a merged table, whose input would count the row as another change"
        }
        let partition: Int32 = letter.origin?.partition ?? place(of: letter.record, in: target)
        guard target.partitions.contains(partition) else { return "the partition does not exist" }
        var copy = letter.isCopy || letter.origin == nil ? letter : nil
        if copy == nil, let offset = letter.origin?.offset {
            try RecordSource(target, .readCommitted, source.memory).find(offset, in: partition) {
                place, record in
                try source.memory.need(3 * Self.byteCount(of: record), for: .record)
                copy = DeadLetter(record: PrintedRecord(record, at: place, of: topic, partition))
            }
        }
        guard let copy else {
            return "the letter has no copy, and the original is deleted or not committed"
        }
        let givenUp = letter.record.place.timestamp
        guard givenUp < 0 || max(0, copy.record.place.timestamp) - givenUp <= Self.maxSkewMs else {
            return "the letter has no copy, and is older than the record at its offset"
        }
        var builder = RecordBatchBuilder()
        builder.append(
            timestamp: Timestamp.now().rawValue, key: copy.record.key, value: copy.record.value,
            headers: copy.ownHeaders)
        let batch = builder.finish()
        guard sends else {
            let preview: RedriveTarget =
                try previews[topic] ?? RedriveTarget(topic, by: target.client)
            previews[topic] = preview
            return preview.refusal(ofBatch: batch.count, hasKey: copy.record.key != nil).map {
                "refused with \($0)"
            }
        }
        // A rescaling may have moved the key since.
        let place: Int32 =
            target.isRescaled ? target.partition(ofKey: copy.record.key ?? []) : partition
        try target.ask(place) {
            _ = try target.client.produce(batch, topic: topic, partition: place, acknowledged: .all)
        }
        return nil
    }
}
