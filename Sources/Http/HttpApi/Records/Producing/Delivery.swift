import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaProtocol
import RecordText
import Syscalls
import TableReading
import TableWriting

/// Writes the records of one call with acks=all, and reports the outcome of each.
///
/// Each partition has a queue of batches, which are sent one at a time to keep the order. A leader refuses a whole
/// batch for one invalid record, so such a batch is split in halves until the record is found. Any other error ends the
/// partition's queue.
///
/// Outside of a transaction it has no producer ID, because leaders would have to remember one for each call. A batch that
/// may have been written is therefore never sent again.
final class Delivery {
    /// What became of a record.
    enum Outcome {
        case written(Offset)
        case refused(ClientError)
        /// The record may be in the log.
        case unknown(ClientError)

        var offset: Offset? { if case .written(let offset) = self { offset } else { nil } }

        var error: ClientError? {
            switch self {
            case .written: nil
            case .refused(let error), .unknown(let error): error
            }
        }
    }

    /// A record to write, with its outcome so far.
    struct Entry {
        var record: RecordList.Item
        var partition: Int32
        let timestamp: Int64
        /// If the record was made from a stored row: its key must have no record from this offset on.
        var readAt: Offset?
        var outcome: Outcome = .refused(
            .refused(
                .requestTimedOut, subject: "the call",
                message: "its time was up, or the broker is stopping"))
    }

    /// The indices in ``entries`` of some records of one partition.
    private typealias Batch = ArraySlice<Int>

    private(set) var entries: [Entry] = []
    private var records: RecordList = RecordList()
    var transaction: ImportTransaction?
    /// Why a record may not have replaced the row of its key.
    private(set) var warning: String?
    /// For each of the last entries, which are further copies of a tombstone, the entry that it is a copy of.
    private var originals: [Int] = []
    private let call: ApiCall
    private let leaders: TopicLeaders
    /// The partition for all records without a key; using one keeps their order.
    private let partitionWithoutKey: Int32
    /// No request is begun after this time, which bounds how long the call occupies a thread.
    private let deadline: Instant = Instant.now().advanced(byMilliseconds: 30_000)

    /// The most records in one call, which bounds the size of its answer.
    static let maxRecords: Int = 10_000
    /// The size at which a request is full: half of the default of `max.message.bytes`.
    private static let requestBytes: Int = 512 << 10
    /// An allowance for the headers of each partition and its batch in a request.
    private static let partitionBytes: Int = 512
    /// The errors with which a leader refuses a batch because of one record, or because of its size.
    private static let faults: [ErrorCode] = [
        .messageTooLarge, .recordListTooLarge, .invalidRecord, .invalidTimestamp, .corruptMessage,
    ]

    init(to leaders: TopicLeaders, _ call: ApiCall) {
        self.leaders = leaders
        self.call = call
        let usual = call.streamNumber.map { $0 % leaders.leaders.count }
        partitionWithoutKey =
            usual.flatMap { leaders.leaders[$0] < 0 ? nil : Int32($0) } ?? leaders.randomPartition()
    }

    /// Adds a record, or throws 404 if it names a partition that does not exist.
    func add(_ record: ProducedRecord) throws {
        try call.hold(4 * record.byteCount)
        try add(
            records.append(record), at: record.timestamp ?? Timestamp.now().rawValue, readAt: nil)
    }

    /// Takes all records of the call; `readAt` gives ``Entry/readAt``.
    func take(_ list: consuming RecordList, readAt: (RecordList.Item) -> Offset?) throws {
        records = list
        try call.hold(4 * records.items.reduce(0) { $0 + $1.byteCount })
        let now: Int64 = Timestamp.now().rawValue
        entries.reserveCapacity(records.items.count)
        for item in records.items { try add(item, at: now, readAt: readAt(item)) }
    }

    private func add(_ item: RecordList.Item, at timestamp: Int64, readAt: Offset?) throws {
        let partition: Int32 =
            item.partition ?? item.key.map { _ in leaders.partition(ofKey: records[item].key ?? [])
            } ?? partitionWithoutKey
        try leaders.check(partition)
        entries.append(
            Entry(record: item, partition: partition, timestamp: timestamp, readAt: readAt))
    }

    /// The entries whose keys decide about their partitions.
    private var keyed: [Int] {
        entries.indices.filter {
            entries[$0].record.key != nil && entries[$0].record.partition == nil
        }
    }

    /// Places the keys of a topic that is not keyed by the hash that its other producers use.
    func followHash() {
        let chosen: [Int] = keyed
        guard !chosen.isEmpty, leaders.declaredHash == nil, leaders.partitions.count > 1,
            let topic = call.broker.image.topics[leaders.name],
            call.broker.image.mergedTable(of: topic.name) == nil,
            !call.broker.configuration(of: topic).isKeyed
        else { return }
        let memory: ReservedMemory = ReservedMemory { [call] in try call.hold($0) }
        let hash: KeyPartitioner? = call.hashes.hash(of: leaders.id) {
            guard (try? call.requireRead(of: topic.name)) != nil else { return nil }
            return leaders.hashOfKeys { (try? memory.need(2 * $0, for: .fetched)) != nil }
        }
        guard let hash else { return }
        for index in chosen {
            entries[index].partition = hash.partition(
                of: records[entries[index].record].key ?? [], count: leaders.partitions.count)
        }
    }

    /// Moves each record of a keyed topic to the partition that has its key's row, unless it names a partition.
    ///
    /// A caller who may not read the topic gets the hash that the topic declares, or else Java's.
    func placeKeys() {
        let chosen: [Int] = keyed
        let image: MetadataImage = call.broker.image
        guard !chosen.isEmpty,
            let topic = image.topics[image.mergedTable(of: leaders.name) ?? leaders.name],
            call.broker.configuration(of: topic).isKeyed,
            (try? call.requireRead(of: topic.name)) != nil
        else { return }
        do {
            let placed = try TableReader(of: topic.name, RowQuery(), for: call).destinations(
                ofKeysIn: chosen.map { records[entries[$0].record] })
            warning = placed.warning
            for (index, destinations) in zip(chosen, placed.all)
            where destinations.allSatisfy({ leaders.partitions ~= $0.partition }) {
                let copies: [ProducedRecord] = records[entries[index].record].copies(
                    for: destinations)
                entries[index].record = records.append(copies[0])
                entries[index].partition = destinations[0].partition
                for copy in copies.dropFirst() {
                    try call.hold(4 * copy.byteCount)
                    try add(records.append(copy), at: entries[index].timestamp, readAt: nil)
                    originals.append(index)
                }
            }
        } catch {
            warning = ClientKeyPlacer.warning(about: topic.name, because: ApiError(error).message)
        }
    }

    /// Sends all records; afterwards a tombstone counts as written only if all its copies are.
    func send() {
        sendAll()
        for (copy, index) in zip(entries.suffix(originals.count), originals)
        where copy.outcome.offset == nil {
            entries[index].outcome = copy.outcome
        }
        entries.removeLast(exchange(&originals, with: []).count)
    }

    private func sendAll() {
        let groups = Dictionary(grouping: entries.indices) { entries[$0].partition }
        // Check first that each leader answers: a batch sent to a dead one would have an unknown outcome.
        let ranges = leaders.ranges(of: Array(groups.keys), .readUncommitted)
        var queues: [Int32: [Batch]] = [:]
        for (partition, indices) in groups {
            if case .failure(let error)? = ranges[partition] {
                settle(indices[...], .refused(error))
            } else {
                queues[partition] = batches(of: indices[...])
            }
        }
        while !queues.isEmpty, Instant.now() < deadline, !call.isAbandoned {
            let partitions = nextPartitions(of: queues)
            let sent = partitions.compactMap { queues[$0]?.removeFirst() }
            for (partition, (batch, outcome)) in zip(partitions, zip(sent, attempt(sent))) {
                let rest = remainder(queues[partition] ?? [], after: batch, outcome)
                queues[partition] = rest.isEmpty ? nil : rest
            }
        }
    }

    private func size(of batch: Batch) -> Int {
        batch.reduce(0) { $0 + entries[$1].record.byteCount }
    }

    private func halves(of batch: Batch) -> [Batch] {
        [batch.prefix(batch.count / 2), batch.dropFirst(batch.count / 2)]
    }

    private func batches(of all: Batch) -> [Batch] {
        all.count == 1 || size(of: all) <= Self.requestBytes
            ? [all] : halves(of: all).flatMap(batches)
    }

    /// Chooses partitions of one leader whose next batches fit into one request.
    private func nextPartitions(of queues: [Int32: [Batch]]) -> [Int32] {
        var chosen: [Int32] = []
        var room = Self.requestBytes
        for (partition, queue) in queues
        where leaders.leaders[Int(partition)] == leaders.leaders[Int(chosen.first ?? partition)] {
            room -= size(of: queue[0]) + Self.partitionBytes
            guard room >= 0 || chosen.isEmpty else { break }
            chosen.append(partition)
        }
        return chosen
    }

    /// Records the outcome of a batch, and returns the batches that its partition still has to send.
    private func remainder(_ queue: [Batch], after batch: Batch, _ outcome: Outcome) -> [Batch] {
        // The leader has checked a part of its log for later records, and continues when the batch comes again.
        if outcome.error?.answeredCode == .offsetNotAvailable { return [batch] + queue }
        let isFaulty = outcome.error?.answeredCode.map(Self.faults.contains) ?? false
        if isFaulty, batch.count > 1 { return halves(of: batch) + queue }
        settle(batch, outcome)
        if outcome.offset != nil {
            transaction?.count(batch.count, in: entries[batch[batch.startIndex]].partition)
        }
        guard !isFaulty, let failure = outcome.error else { return queue }
        // Later records would overtake the failed ones, which the caller may send again.
        for later in queue { settle(later, .refused(failure)) }
        return []
    }

    private func settle(_ indices: Batch, _ outcome: Outcome) {
        for (step, index) in indices.enumerated() {
            entries[index].outcome =
                outcome.offset.map { .written($0.advanced(by: step)) } ?? outcome
        }
    }

    /// Sends batches of different partitions in one request.
    private func attempt(_ batches: [Batch]) -> [Outcome] {
        var bytes = ByteBuffer()
        var parts: [(partition: Int32, byteCount: Int)] = []
        var readAt: [Int32: Offset] = [:]
        for batch in batches {
            // A record takes about twelve bytes besides its own.
            var builder = RecordBatchBuilder(capacity: size(of: batch) + 12 * batch.count)
            for index in batch {
                records.append(entries[index].record, at: entries[index].timestamp, to: &builder)
            }
            let partition = entries[batch[batch.startIndex]].partition
            readAt[partition] = batch.lazy.compactMap { self.entries[$0].readAt }.min()
            transaction?.stamp(&builder.header, for: partition)
            let start: Int = bytes.count
            builder.finish(into: &bytes)
            parts.append((partition, bytes.count - start))
        }
        var failure = ClientError.malformedAnswer(address: "the leader", api: .produce)
        var results: [Int32: Result<Offset?, ClientError>] = [:]
        var isSent = false
        do {
            try leaders.ask(parts[0].partition) {
                isSent = true
                results = try leaders.client.produce(
                    bytes, topic: leaders.name, parts, transactionalID: transaction?.id,
                    readAt: readAt
                ) { partition, checkedEnd in
                    for (batch, part) in zip(batches, parts) where part.partition == partition {
                        for index in batch { entries[index].readAt = checkedEnd }
                    }
                }
            }
        } catch {
            failure = error as? ClientError ?? failure
        }
        return parts.map { part in
            switch results[part.partition] ?? .failure(failure) {
            case .success(let first): first.map(Outcome.written) ?? .unknown(failure)
            case .failure(let error):
                isSent && !Self.precedesAppend(error) ? .unknown(error) : .refused(error)
            }
        }
    }

    /// Whether an error proves that the batch was not appended.
    ///
    /// A timeout or a lost leadership does not: the leader may have appended the batch, and its successor may have it. So
    /// any error that is not listed leaves the outcome unknown.
    private static func precedesAppend(_ error: ClientError) -> Bool {
        switch error {
        case .noLeader, .notReachable, .noSuchAddress, .loginFailed, .refusedRecord: true
        case .refused(let code, _, _):
            faults.contains(code)
                || [
                    .topicAuthorizationFailed, .notEnoughReplicas, .invalidTopicException,
                    .policyViolation, .throttlingQuotaExceeded, .invalidUpdateVersion,
                ]
                .contains(code)
        default: false
        }
    }
}

extension ClientError {
    /// The error that a broker has answered with.
    var answeredCode: ErrorCode? {
        switch self {
        case .refused(let code, _, _), .refusedRecord(let code, _, _, _): code
        default: nil
        }
    }
}
