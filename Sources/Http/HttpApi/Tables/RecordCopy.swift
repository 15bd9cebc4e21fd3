import Bytes
import ClusterBroker
import Configuration
import Encoding
import KafkaClient
import KafkaProtocol
import KeyedTables
import RecordText
import Syscalls

/// Copies the committed records of a topic to the same partitions of a new one, over several calls.
///
/// The API keeps nothing between them: the caller carries ``next``. A merged table is copied by its changes.
struct RecordCopy {
    /// The topic that gets the records; the copy fails if another one has its name.
    var targetID: Uuid = .zero
    private let source: TopicLeaders
    private let logs: [Range<Offset>]
    private let target: String
    private let call: ApiCall
    private var transaction: ImportTransaction?
    private var partition: Int = 0
    private var offset: Offset = .zero

    /// A call begins no further page after this time, so that it ends well within its caller's timeout.
    private static let stepMs: Int64 = 1000
    private static let pageBytes: Int32 = 1 << 20

    /// Begins a copy, unless the source has an open transaction or has lost records.
    init(from name: String, to target: String, inTransaction: Bool, _ call: ApiCall) throws {
        source = try TopicLeaders(forWritingTo: name, by: call.client)
        logs = try source.stableRanges()
        self.target = target
        self.call = call
        let written = source.ranges(of: Array(source.partitions), .readUncommitted)
        guard try logs == source.partitions.map({ try written[$0]?.get() }) else {
            throw ApiError(503, "\(name) has an open transaction", advice: "End it first.")
        }
        guard logs.allSatisfy({ $0.lowerBound == .zero }) else {
            throw ApiError(409, "\(name) has lost its first records")
        }
        guard inTransaction else { return }
        transaction = try ImportTransaction(
            timeoutMs: Int32(clamping: call.broker.configuration.transactions.maxTimeoutMs),
            by: call.client)
    }

    /// Goes on where an earlier call has ended.
    init(_ next: String, from name: String, to target: String, _ call: ApiCall) throws {
        try self.init(from: name, to: target, inTransaction: false, call)
        let words: [String] = next.split(separator: ":").map(String.init)
        guard 3...4 ~= words.count, let id = Uuid(words[0]), let partition = Int(words[1]),
            logs.indices ~= partition, let offset = Int64(words[2])
        else {
            throw ApiError(400, "next is not valid", advice: "Send it as the last answer gave it.")
        }
        targetID = id
        self.partition = partition
        self.offset = Offset(rawValue: offset)
        transaction = try words.dropFirst(3).first.map { try ImportTransaction($0, for: call) }
    }

    /// Where the copy goes on; nil if it is done.
    var next: String? {
        partition == logs.count
            ? nil : "\(targetID):\(partition):\(offset.rawValue):\(transaction?.text ?? "")"
    }

    /// Copies for a while, commits behind the last record, and returns a warning; an error aborts the transaction.
    mutating func proceed() throws -> String? {
        let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.stepMs)
        do {
            while partition < logs.count, Instant.now() < deadline {
                if offset < logs[partition].upperBound {
                    try copyPage()
                } else {
                    partition += 1
                    offset = .zero
                }
            }
            return try next == nil ? transaction?.commitVisibly(by: call.client) : nil
        } catch {
            try? transaction?.end(commits: false, by: call.client)
            throw error
        }
    }

    private mutating func copyPage() throws {
        let heldBytes: Int = call.heldBytes
        defer { try? call.hold(heldBytes - call.heldBytes) }
        guard try call.idOfTopic(target) == targetID else {
            throw ApiError(410, "topic \(target) was deleted meanwhile")
        }
        let leaders: TopicLeaders = try TopicLeaders(forWritingTo: target, by: call.client)
        let delivery: Delivery = Delivery(to: leaders, call)
        let index: Int32 = Int32(partition)
        let fetched: FetchedRecords = try call.client.fetch(
            topic: source.name, partition: index, from: offset, maxWaitMs: 500,
            maxBytes: Self.pageBytes, isolation: .readCommitted)
        var last: Offset?
        let end: Offset = try fetched.read(
            offset..<logs[partition].upperBound,
            reserving: ReservedMemory { [call] in try call.hold($0) }
        ) { place, record in
            var copy: ProducedRecord = ProducedRecord(
                key: record.key?.array, value: record.value?.array, headers: [])
            record.forEachHeader { copy.headers.append(($0.name.string, $0.value?.array)) }
            copy.partition = index
            try delivery.add(copy)
            if delivery.entries.count == Delivery.maxRecords { last = place.offset }
            return last == nil
        }
        offset = last?.advanced(by: 1) ?? end
        guard !delivery.entries.isEmpty else { return }
        try transaction?.send(delivery, to: leaders) ?? delivery.send()
        transaction = delivery.transaction
        if let error = delivery.entries.lazy.compactMap(\.outcome.error).first { throw error }
    }
}
