import KafkaClient
import KafkaProtocol
import Syscalls

/// A transaction on one topic that spans several calls.
///
/// The API keeps nothing between them: the caller carries the producer's state as ``text``. The text gives no permissions,
/// because each request with it is checked against the caller's ACLs.
typealias ImportTransaction = ProducerTransaction

extension ImportTransaction {
    private static let prefix: String = "strom-import-"
    /// The memory that each word of ``text`` takes while it is read.
    private static let wordBytes: Int = 96
    /// How long a commit waits for its markers.
    private static let markersMs: Int64 = 5000

    /// Begins a transaction.
    init(timeoutMs: Int32?, by client: KafkaClient) throws {
        try self.init(prefix: Self.prefix, timeoutMs: timeoutMs, by: client)
    }

    /// Reads ``text``, which can be as long as a body; what follows a tilde belongs to ``RowCalls``.
    init(_ text: String, for call: ApiCall) throws {
        try call.hold(Self.wordBytes * text.utf8.count { $0 == UInt8(ascii: ".") })
        let words = text.prefix { $0 != "~" }.split(separator: ".")
        let numbers = words.dropFirst(3).compactMap { Int32($0) }
        guard text.hasPrefix(Self.prefix), words.count == 3 + numbers.count,
            numbers.count.isMultiple(of: 2),
            words[0].utf8.count <= BodyValue.maxTextBytes,
            let producerID = Int64(words[1]), let epoch = Int16(words[2])
        else {
            throw ApiError(
                400, "the transaction is not valid", advice: "Send it as the last answer gave it.")
        }
        self.init(id: String(words[0]), producerID: producerID, epoch: epoch)
        for index in stride(from: 0, to: numbers.count, by: 2) {
            count(Int(numbers[index + 1]), in: numbers[index])
        }
    }

    var text: String { "\(id).\(producerID).\(epoch)" + sequences.map { ".\($0).\($1)" }.joined() }

    /// Sends a delivery, which then has the transaction for the next call.
    ///
    /// With an outdated ``text``, a leader takes new records for a repeated batch: it drops them, and answers with the
    /// offset of the earlier ones. The transaction is then aborted, since it would lack records.
    func send(_ delivery: Delivery, to leaders: TopicLeaders) throws {
        let partitions = Set(delivery.entries.map(\.partition))
        try add(partitions, of: leaders.name, by: leaders.client)
        let ends = try leaders.ranges(of: Array(partitions), .readUncommitted).mapValues {
            try $0.get().upperBound
        }
        delivery.transaction = self
        delivery.send()
        for entry in delivery.entries {
            guard let offset = entry.outcome.offset, let end = ends[entry.partition], offset < end
            else { continue }
            try leaders.client.fence(transactionalID: id)
            throw ApiError(
                409, "an earlier call has used this value of transaction, so the import has ended",
                advice: "Send each call with the transaction of the answer before it.")
        }
    }

    func end(commits: Bool, by client: KafkaClient) throws {
        let known = try client.describeTransaction(id)
        guard commits else {
            guard !known.state.hasSuffix("Commit") else {
                throw ApiError(409, "the import is committed, and cannot be aborted")
            }
            // A new epoch also keeps out a batch that is still on its way.
            return try client.fence(transactionalID: id)
        }
        // The coordinator refuses to commit a transaction without records.
        guard known.state != "Empty" || known.producerEpoch.rawValue != epoch else { return }
        try commit(by: client)
    }

    /// Commits, and returns a warning unless readers see all records now.
    func commitVisibly(by client: KafkaClient) throws -> String? {
        let leaders: TopicLeaders? = try? client.describeTransaction(id).partitions.first.map {
            try TopicLeaders(of: $0.topic, by: client)
        }
        let written: [Int32] = sequences.map(\.0)
        let ends = leaders?.ranges(of: written, .readUncommitted) ?? [:]
        try end(commits: true, by: client)
        guard awaitMarkers(by: client) else {
            return "The records are committed, but readers do not see all of them yet."
        }
        let isHeldBack: Bool = (leaders?.ranges(of: written, .readCommitted) ?? [:]).contains {
            partition, stable in
            (try? stable.get().upperBound) ?? Offset(rawValue: .max)
                < (try? ends[partition]?.get().upperBound) ?? .zero
        }
        return isHeldBack
            ? "The records are committed, but consumers and streams get them only after an earlier transaction has ended. `strom txn list` shows it. If a killed load has left it, end it with `strom txn abort`."
            : nil
    }

    /// Waits a few seconds for the markers of a commit, which the caller's next query needs; false if some still lack.
    private func awaitMarkers(by client: KafkaClient) -> Bool {
        let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.markersMs)
        while (try? client.describeTransaction(id))?.state == "PrepareCommit" {
            guard Instant.now() < deadline else { return false }
            Thread.sleep(milliseconds: 5)
        }
        return true
    }
}
