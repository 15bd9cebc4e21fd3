import Administration
import ClusterBroker
import ClusterMetadata
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Transactions, and those that hang.
enum TransactionCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("GET", "/transactions", query: ["state"]) { .json(try list($0)) },
            Endpoint("GET", "/transactions/{id}", query: ["name"]) { .json(try describe($0)) },
            Endpoint("POST", "/transactions/{id}/abort", query: ["name"]) { .json(try abort($0)) },
            Endpoint("POST", "/transactions/{id}/abort/preview", query: ["name"], changes: false) {
                .json(try previewAbort($0))
            },
            Endpoint("POST", "/transactions/{id}/prepare", query: ["name"], pool: .writes) {
                .json(try prepare($0))
            },
            Endpoint("POST", "/transactions/{id}/commit", query: ["name"], pool: .writes) {
                .json(try commit($0))
            },
            Endpoint("GET", "/hanging-transactions", query: ["topic", "maxTimeoutMs"]) {
                .json(try hanging($0))
            },
            Endpoint("POST", "/hanging-transactions/abort") { .json(try abortInPartition($0)) },
            Endpoint("POST", "/hanging-transactions/abort/preview", changes: false) {
                .json(try previewAbortInPartition($0))
            },
        ]
    }

    private static func list(_ call: ApiCall) throws -> JSON {
        var filter = TransactionFilter()
        if let state = try call.query.choice("state", of: TransactionState.allCases, \.name) {
            filter.states = [state]
        }
        let poll = try BrokerPoll(call.client, topics: [])
        var found: [TransactionListing] = []
        poll.visit { found += try call.client.transactions(filter, at: [$0]) }
        try call.hold(rows: found.count)
        return poll.list("transactions", found.sorted { $0.id < $1.id }.map(\.json))
    }

    private static func describe(_ call: ApiCall) throws -> JSON {
        try call.client.describeTransaction(call.subject()).json
    }

    private static func abort(_ call: ApiCall) throws -> JSON {
        let id = try call.subject()
        let state = try ApiError.failing(with: 409) { try call.client.abortTransaction(of: id) }
        return .object([("aborted", state == nil ? .null : .string(id))])
    }

    private static func previewAbort(_ call: ApiCall) throws -> JSON {
        let transaction: TransactionDescription = try call.client.describeTransaction(
            call.subject())
        return try call.preview(
            transaction.state == TransactionState.ongoing.name ? [.abort(transaction)] : [])
    }

    private static func prepare(_ call: ApiCall) throws -> JSON {
        guard call.broker.image.usesOwnRecords else {
            throw ApiError(409, "a transaction can be prepared only after `strom cluster upgrade`")
        }
        var request: PrepareTxnRequest = .init(transactionalId: try call.subject())
        (request.producerId, request.producerEpoch) = try producer(of: call)
        try ask(request, about: request.transactionalId, call) { $0.errorCode }
        return .object([("prepared", .string(request.transactionalId))])
    }

    private static func producer(of call: ApiCall) throws -> (id: Int64, epoch: Int16) {
        let body = try call.object("producer", "producerEpoch")
        return try (
            body["producer"].integer(from: 0),
            Int16(body["producerEpoch"].integer(from: 0, to: Int64(Int16.max)))
        )
    }

    private static func commit(_ call: ApiCall) throws -> JSON {
        var request: EndTxnRequest = .init(transactionalId: try call.subject())
        (request.producerId, request.producerEpoch) = try producer(of: call)
        request.committed = true
        try ask(request, about: request.transactionalId, call) { $0.errorCode }
        return .object([("committed", .string(request.transactionalId))])
    }

    /// Asks the coordinator about a transaction that must still be there.
    private static func ask<Request: RequestMessage>(
        _ request: Request, about id: String, _ call: ApiCall, code: (Request.Response) -> Int16
    ) throws {
        let gone: [ErrorCode?] = [
            .invalidTxnState, .producerFenced, .invalidProducerEpoch, .invalidProducerIdMapping,
        ]
        do { _ = try call.client.ask(request, ofCoordinatorOf: id, code: code) } catch {
            guard error.answeredCode != .policyViolation else {
                throw ApiError(
                    409,
                    "the transaction of \(id) cannot be prepared: its coordinator has transaction.two.phase.commit.enable=false",
                    advice: "Remove that setting from the brokers, and restart them.")
            }
            guard gone.contains(error.answeredCode) else { throw error }
            throw ApiError(
                410,
                "the transaction of \(id) is gone: it was never begun or was aborted, or its ID has expired or was used again"
            )
        }
    }

    private static func hanging(_ call: ApiCall) throws -> JSON {
        let timeoutMs = try call.query.integer("maxTimeoutMs", in: 0...Int64(Int32.max)) ?? 900_000
        let late = Timestamp.now().rawValue - timeoutMs
        if let topic = try call.name("topic") { try call.requireRead(of: topic) }
        let (poll, partitions) = try call.pollOfTopics()
        var open: [ActiveProducer] = []
        var unsearched = Set(partitions)
        poll.visitLeaders(of: partitions) { leader, batch in
            open += try call.client.openTransactions(in: batch, at: leader).filter {
                $0.lastTimestampMs <= late
            }
            unsearched.subtract(batch)
        }
        // An unreachable broker may be the coordinator of any of them.
        if !open.isEmpty { poll.visit { _ in } }
        let silent = poll.unreachable.min().map { "broker \($0)" }
        if let silent = silent ?? unsearched.min().map({ "the leader of \($0)" }) {
            throw ApiError(
                503, "hanging transactions cannot be found while \(silent) does not answer",
                advice: "GET /api/v1/cluster says why.")
        }
        let hanging = try ApiError.failing(with: 503) { try call.client.withoutCoordinator(open) }
        return poll.list(
            "transactions",
            hanging.sorted { ($0.topic, $0.partition) < ($1.topic, $1.partition) }.map(\.json))
    }

    /// Reads where a transaction begins.
    private static func place(in call: ApiCall) throws -> (partition: PartitionName, start: Int64) {
        let body: BodyValue = try call.object("topic", "partition", "openSince")
        return try (
            PartitionName(body["topic"].name(), body["partition"].id()),
            body["openSince"].integer(from: 0)
        )
    }

    private static func previewAbortInPartition(_ call: ApiCall) throws -> JSON {
        let (partition, start): (PartitionName, Int64) = try place(in: call)
        let producer: ActiveProducer = try ApiError.failing(with: 404) {
            try call.client.producer(withTransactionAt: start, of: partition)
        }
        return try call.preview([.abortInPartition(producer)])
    }

    private static func abortInPartition(_ call: ApiCall) throws -> JSON {
        let (partition, start): (PartitionName, Int64) = try place(in: call)
        _ = try ApiError.failing(with: 404) {
            try call.client.abortTransaction(at: start, of: partition) { producer in
                guard let prepared = try preparedTransaction(of: producer, call) else { return }
                throw ApiError(
                    409,
                    "the transaction of \(prepared.id) is prepared, and its commit would succeed without the records of this partition",
                    advice: "POST /api/v1/transactions/{id}/abort aborts all of it.")
            }
        }
        return .object([("aborted", .string("\(start)"))])
    }

    private static func preparedTransaction(of producer: ActiveProducer, _ call: ApiCall) throws
        -> TransactionDescription?
    {
        // The caller's own metadata lacks this topic, unless an ACL shows it.
        let states: TopicImage? = call.broker.image.topics[TopicName.transactionState]
        guard states?.partitions.allSatisfy({ $0.leader >= 0 }) != false else {
            throw ApiError(
                503,
                "nobody knows whether the transaction is prepared while a coordinator is offline",
                advice: "Start its node. If that is lost, use `strom txn abort --partition`.")
        }
        return try ApiError.failing(with: 503) { try call.client.preparedTransaction(of: producer) }
    }
}
