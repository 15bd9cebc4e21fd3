import Bytes
import KafkaClient
import KafkaProtocol
import RecordText
import Syscalls

/// Writes the records of one call with acks=all, and learns what became of each.
///
/// It has no producer ID, because leaders would remember one for each call. So a batch that may have been written is
/// never sent again.
final class Delivery {
    /// What became of a record.
    enum Fate {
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

    /// A record on its way.
    struct Entry {
        let record: ProducedRecord
        let partition: Int32
        let timestamp: Int64
        let byteCount: Int
        var fate: Fate = .refused(
            .refused(
                .requestTimedOut, subject: "the call",
                message: "its time was up, or the broker is stopping"))
    }

    /// The places in ``entries`` of records of one partition.
    private typealias Batch = ArraySlice<Int>

    private(set) var entries: [Entry] = []
    private let call: ApiCall
    private let leaders: TopicLeaders
    /// Records without a key stay together, and so in their order.
    private let partitionWithoutKey: Int32
    private let deadline: Instant = Instant.now().advanced(byMilliseconds: 30_000)

    static let mostRecords: Int = 10_000
    private static let requestBytes: Int = 512 << 10
    /// What a partition counts in a request beside its records.
    private static let partitionBytes: Int = 512
    /// What a leader says of a batch because of one record, or of its size.
    private static let faults: [ErrorCode] = [
        .messageTooLarge, .recordListTooLarge, .invalidRecord, .invalidTimestamp, .corruptMessage,
    ]

    init(to leaders: TopicLeaders, _ call: ApiCall) {
        (self.leaders, self.call, partitionWithoutKey) = (leaders, call, leaders.randomPartition())
    }

    /// Throws 404 if the record names a partition that does not exist.
    func add(_ record: ProducedRecord) throws {
        let partition =
            record.partition ?? record.key.map(leaders.partition(ofKey:)) ?? partitionWithoutKey
        try leaders.check(partition)
        var size = (record.key?.count ?? 0) + (record.value?.count ?? 0)
        for header in record.headers { size += header.name.utf8.count + (header.value?.count ?? 0) }
        try call.hold(4 * size)
        entries.append(
            Entry(
                record: record, partition: partition,
                timestamp: record.timestamp ?? Timestamp.now().rawValue, byteCount: size))
    }

    func send() {
        let groups = Dictionary(grouping: entries.indices) { entries[$0].partition }
        // A leader that has just answered will hardly leave the fate of a batch open.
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
            for (partition, (batch, fate)) in zip(partitions, zip(sent, attempt(sent))) {
                let rest = remainder(queues[partition] ?? [], after: batch, fate)
                queues[partition] = rest.isEmpty ? nil : rest
            }
        }
    }

    private func size(of batch: Batch) -> Int { batch.reduce(0) { $0 + entries[$1].byteCount } }

    private func halves(of batch: Batch) -> [Batch] {
        [batch.prefix(batch.count / 2), batch.dropFirst(batch.count / 2)]
    }

    private func batches(of all: Batch) -> [Batch] {
        all.count == 1 || size(of: all) <= Self.requestBytes
            ? [all] : halves(of: all).flatMap(batches)
    }

    /// Partitions of one leader whose next batches fill a request.
    private func nextPartitions(of queues: [Int32: [Batch]]) -> [Int32] {
        var (chosen, room) = ([Int32](), Self.requestBytes)
        for (partition, queue) in queues
        where leaders.leaders[Int(partition)] == leaders.leaders[Int(chosen.first ?? partition)] {
            room -= size(of: queue[0]) + Self.partitionBytes
            guard room >= 0 || chosen.isEmpty else { break }
            chosen.append(partition)
        }
        return chosen
    }

    /// What a partition has still to send: a batch with a faulty record goes again in halves, and other trouble ends all.
    private func remainder(_ queue: [Batch], after batch: Batch, _ fate: Fate) -> [Batch] {
        let isFaulty = fate.error?.answeredCode.map(Self.faults.contains) ?? false
        if isFaulty, batch.count > 1 { return halves(of: batch) + queue }
        settle(batch, fate)
        guard !isFaulty, let trouble = fate.error else { return queue }
        for later in queue { settle(later, .refused(trouble)) }
        return []
    }

    private func settle(_ indices: Batch, _ fate: Fate) {
        for (step, index) in indices.enumerated() {
            entries[index].fate = fate.offset.map { .written($0.advanced(by: step)) } ?? fate
        }
    }

    /// Sends batches of different partitions in one request.
    private func attempt(_ batches: [Batch]) -> [Fate] {
        var bytes = ByteBuffer()
        var parts: [(partition: Int32, byteCount: Int)] = []
        for batch in batches {
            var builder = RecordBatchBuilder()
            for entry in batch.map({ entries[$0] }) {
                builder.append(
                    timestamp: entry.timestamp, key: entry.record.key, value: entry.record.value,
                    headers: entry.record.headers)
            }
            let built = builder.finish()
            bytes.append(built.bytes)
            parts.append((entries[batch[batch.startIndex]].partition, built.count))
        }
        var failure = ClientError.malformedAnswer(address: "the leader", api: .produce)
        var (results, isSent) = ([Int32: Result<Offset?, ClientError>](), false)
        do {
            try leaders.ask(parts[0].partition) {
                isSent = true
                results = try leaders.client.produce(bytes, topic: leaders.name, parts)
            }
        } catch {
            failure = error as? ClientError ?? failure
        }
        return parts.map { part in
            switch results[part.partition] ?? .failure(failure) {
            case .success(let first): first.map(Fate.written) ?? .unknown(failure)
            case .failure(let error):
                isSent && !Self.precedesAppend(error) ? .unknown(error) : .refused(error)
            }
        }
    }

    private static func precedesAppend(_ error: ClientError) -> Bool {
        switch error {
        case .noLeader, .notReachable, .noSuchAddress, .loginFailed, .refusedRecord: true
        case .refused(let code, _, _):
            faults.contains(code)
                || [
                    .topicAuthorizationFailed, .notEnoughReplicas, .invalidTopicException,
                    .policyViolation, .throttlingQuotaExceeded,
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
