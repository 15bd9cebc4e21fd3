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
            .refused(.requestTimedOut, subject: "the call", message: "its time was up"))
    }

    private(set) var entries: [Entry] = []
    private let call: ApiCall
    private let leaders: TopicLeaders
    /// Records without a key stay together, and so in their order.
    private let partitionWithoutKey: Int32
    private let deadline: Instant = Instant.now().advanced(byMilliseconds: 30_000)

    static let mostRecords: Int = 10_000
    private static let batchBytes: Int = 512 << 10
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
        try call.hold(3 * size)
        entries.append(
            Entry(
                record: record, partition: partition,
                timestamp: record.timestamp ?? Timestamp.now().rawValue, byteCount: size))
    }

    func send() {
        let groups = Dictionary(grouping: entries.indices) { entries[$0].partition }
        // A leader that has just answered will hardly leave the fate of a batch open.
        let ranges = leaders.ranges(of: Array(groups.keys), .readUncommitted)
        for (partition, indices) in groups {
            var trouble: ClientError?
            if case .failure(let error)? = ranges[partition] { trouble = error }
            send(indices[...], to: partition, &trouble)
        }
    }

    /// Sends in halves what is too large, or has a faulty record in it.
    ///
    /// Other `trouble` ends the partition's turn.
    private func send(
        _ indices: ArraySlice<Int>, to partition: Int32, _ trouble: inout ClientError?
    ) {
        if let trouble { return settle(indices, .refused(trouble)) }
        guard Instant.now() < deadline, !call.isAbandoned else { return }
        if indices.count == 1
            || indices.reduce(0, { $0 + entries[$1].byteCount }) <= Self.batchBytes
        {
            let fate = attempt(indices, to: partition)
            guard let code = fate.error?.answeredCode, Self.faults.contains(code) else {
                trouble = fate.error
                return settle(indices, fate)
            }
            guard indices.count > 1 else { return settle(indices, fate) }
        }
        send(indices.prefix(indices.count / 2), to: partition, &trouble)
        send(indices.dropFirst(indices.count / 2), to: partition, &trouble)
    }

    private func settle(_ indices: ArraySlice<Int>, _ fate: Fate) {
        for (step, index) in indices.enumerated() {
            entries[index].fate = fate.offset.map { .written($0.advanced(by: step)) } ?? fate
        }
    }

    private func attempt(_ indices: ArraySlice<Int>, to partition: Int32) -> Fate {
        var builder = RecordBatchBuilder()
        for index in indices {
            let record = entries[index].record
            builder.append(
                timestamp: entries[index].timestamp, key: record.key, value: record.value,
                headers: record.headers)
        }
        let batch = builder.finish()
        let unanswered = ClientError.malformedAnswer(address: "the leader", api: .produce)
        var (first, isSent) = (Offset?.none, false)
        do {
            try leaders.ask(partition) {
                isSent = true
                first = try leaders.client.produce(
                    batch, topic: leaders.name, partition: partition, acknowledged: .all)
            }
            return first.map(Fate.written) ?? .unknown(unanswered)
        } catch {
            let error = error as? ClientError ?? unanswered
            return isSent && !Self.precedesAppend(error) ? .unknown(error) : .refused(error)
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
