import Bytes
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// A transaction on one topic that spans several calls.
///
/// The API keeps nothing between them: the caller carries the producer's state as ``text``. The text gives no rights,
/// because each request with it is checked against the caller's ACLs.
struct ImportTransaction {
    let id: String
    private let producerID: Int64
    private let epoch: Int16
    /// The next sequence number of each partition that has records.
    private var sequences: [Int32: Int32] = [:]

    private static let prefix: String = "strom-import-"
    /// The memory that each word of ``text`` takes while it is read.
    private static let wordBytes: Int = 96
    /// An abandoned import holds up the readers of committed records for this long.
    private static let timeoutMs: Int32 = 300_000

    /// Begins a transaction.
    init(by client: KafkaClient) throws {
        var generator = SystemRandomNumberGenerator()
        let id = Self.prefix + Uuid.random(using: &generator).description
        var request = InitProducerIdRequest()
        request.transactionalId = id
        request.transactionTimeoutMs = Self.timeoutMs
        let response = try Self.ask(request, about: id, client) { $0.errorCode }
        self.id = id
        producerID = response.producerId
        epoch = response.producerEpoch
    }

    /// Reads ``text``, which can be as long as a body.
    init(_ text: String, for call: ApiCall) throws {
        try call.hold(Self.wordBytes * text.utf8.count { $0 == UInt8(ascii: ".") })
        let words = text.split(separator: ".")
        let numbers = words.dropFirst(3).compactMap { Int32($0) }
        guard text.hasPrefix(Self.prefix), words.count == 3 + numbers.count,
            numbers.count.isMultiple(of: 2),
            words[0].utf8.count <= BodyValue.maxTextBytes,
            let producerID = Int64(words[1]), let epoch = Int16(words[2])
        else {
            throw ApiError(
                400, "the transaction is not valid", advice: "Send it as the last answer gave it.")
        }
        id = String(words[0])
        self.producerID = producerID
        self.epoch = epoch
        for index in stride(from: 0, to: numbers.count, by: 2) {
            sequences[numbers[index]] = numbers[index + 1]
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

    /// Tells the coordinator of partitions before they get records.
    private func add(_ partitions: Set<Int32>, of topic: String, by client: KafkaClient) throws {
        var added = AddPartitionsToTxnRequest.V3AndBelowTopics()
        added.name = topic
        added.partitions = partitions.sorted()
        var request = AddPartitionsToTxnRequest()
        request.v3AndBelowTransactionalId = id
        request.v3AndBelowProducerId = producerID
        request.v3AndBelowProducerEpoch = epoch
        request.v3AndBelowTopics = [added]
        _ = try Self.ask(request, about: id, client) {
            $0.resultsByTopicV3AndBelow.flatMap(\.resultsByPartition).map(\.partitionErrorCode)
                .first { $0 != 0 } ?? 0
        }
    }

    /// Makes a batch the next one of a partition.
    func stamp(_ header: inout RecordBatchHeader, for partition: Int32) {
        header.attributes.isTransactional = true
        header.producerID = ProducerID(rawValue: producerID)
        header.producerEpoch = ProducerEpoch(rawValue: epoch)
        header.baseSequence = sequences[partition] ?? 0
    }

    mutating func count(_ written: Int, in partition: Int32) {
        sequences[partition, default: 0] &+= Int32(written)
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
        var request = EndTxnRequest()
        request.transactionalId = id
        request.producerId = producerID
        request.producerEpoch = epoch
        request.committed = true
        _ = try Self.ask(request, about: id, client) { $0.errorCode }
    }

    /// Asks the coordinator in version 3, the last one in which clients add partitions themselves (KIP-890).
    private static func ask<Request: RequestMessage>(
        _ request: Request, about id: String, _ client: KafkaClient,
        code: (Request.Response) -> Int16
    ) throws -> Request.Response {
        try client.ask(request, ofCoordinatorOf: id, atMost: 3, code: code)
    }
}
