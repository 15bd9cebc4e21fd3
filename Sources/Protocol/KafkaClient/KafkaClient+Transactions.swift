package import KafkaMessages
package import KafkaProtocol

/// A transactional id as its coordinator lists it (KIP-664).
package struct TransactionListing: Equatable, Sendable {
    package let id: String
    package let producerID: ProducerID
    package let state: String
    /// The broker that coordinates it.
    package let coordinator: Int32
    /// When its open transaction was prepared, in milliseconds since 1970; nil if it is not prepared.
    package let preparedTimeMs: Int64?
}

/// A transactional id and its open transaction, as DescribeTransactions returns them.
package struct TransactionDescription: Equatable, Sendable {
    package let id: String
    package let coordinator: Int32
    package let state: String
    package let producerID: ProducerID
    package let producerEpoch: ProducerEpoch
    package let timeoutMs: Int32
    /// When the open or the most recent transaction began, in milliseconds since 1970; nil if none is reported.
    package let startTimeMs: Int64?
    /// When the open transaction was prepared; nil if it is not prepared.
    package let preparedTimeMs: Int64?
    /// The partitions of the open transaction or, while it ends, those that still lack their marker.
    package let partitions: [GroupPartitions]
}

/// The filters of a ListTransactions request; one that is empty or nil matches everything.
package struct TransactionFilter: Equatable, Sendable {
    package var states: [TransactionState] = []
    package var producerIDs: [ProducerID] = []
    /// Only transactions that have been open for longer (KIP-994).
    package var longerThanMs: Int64?
    /// Only ids that match this regular expression of RE2 as a whole (KIP-1152).
    package var pattern: String?

    package init() {}
}

extension KafkaClient {
    /// Lists the transactional ids of the given brokers, or of all if `brokers` is nil, sorted by name.
    ///
    /// - Throws: `refused` with UNSUPPORTED_VERSION where a broker is too old for the filter.
    package func transactions(
        _ filter: TransactionFilter = TransactionFilter(), at brokers: [Int32]? = nil
    ) throws(ClientError) -> [TransactionListing] {
        let request: ListTransactionsRequest = .init(
            stateFilters: filter.states.map(\.name),
            producerIdFilters: filter.producerIDs.map(\.rawValue),
            durationFilter: filter.longerThanMs ?? -1, transactionalIdPattern: filter.pattern)
        let needed: Int16 = filter.pattern != nil ? 2 : filter.longerThanMs != nil ? 1 : 0
        func listed(at broker: Int32) throws(ClientError) -> [TransactionListing] {
            try list(request, version: needed, at: broker)
        }
        let found: [TransactionListing] =
            if let brokers {
                try Array(brokers.map(listed).joined())
            } else {
                try lists(ofCoordinatorsIn: "__transaction_state", listed)
            }
        return found.sorted { $0.id < $1.id }
    }

    private func list(
        _ request: ListTransactionsRequest, version needed: Int16, at broker: Int32
    ) throws(ClientError) -> [TransactionListing] {
        let subject = "transactions of broker \(broker)"
        return try retrying { () throws(ClientError) in
            let version = try connection(to: .broker(broker)).version(
                of: ListTransactionsRequest.self)
            guard version ?? needed >= needed else {
                throw .refused(
                    .unsupportedVersion, subject: subject,
                    message: "the broker does not support this filter")
            }
            let response = try ask(request, of: .broker(broker))
            let isPatternBad = response.errorCode == ErrorCode.invalidRegularExpression.rawValue
            try check(
                response.errorCode, subject,
                isPatternBad ? "invalid regular expression; the syntax is RE2's" : nil)
            if let state = response.unknownStateFilters.first {
                throw .refused(
                    .invalidRequest, subject: subject, message: "unknown state \(state)"
                )
            }
            return response.transactionStates.map { listed in
                TransactionListing(
                    id: listed.transactionalId,
                    producerID: ProducerID(rawValue: listed.producerId),
                    state: listed.transactionState, coordinator: broker,
                    preparedTimeMs: listed.preparedTimeMs < 0 ? nil : listed.preparedTimeMs)
            }
        }
    }

    /// Describes a transactional id by a request to its coordinator.
    ///
    /// - Throws: `noSuchTransaction` where it is not known.
    package func describeTransaction(
        _ id: String
    ) throws(ClientError) -> TransactionDescription {
        let request: DescribeTransactionsRequest = .init(transactionalIds: [id])
        return try withCoordinator(ofTransaction: id) { broker throws(ClientError) in
            guard let told = try ask(request, of: .broker(broker)).transactionStates.first else {
                throw .noSuchTransaction(id)
            }
            try checkTransaction(told.errorCode, id)
            return TransactionDescription(
                id: told.transactionalId, coordinator: broker, state: told.transactionState,
                producerID: ProducerID(rawValue: told.producerId),
                producerEpoch: ProducerEpoch(rawValue: told.producerEpoch),
                timeoutMs: told.transactionTimeoutMs,
                startTimeMs: told.transactionStartTimeMs < 0 ? nil : told.transactionStartTimeMs,
                preparedTimeMs: told.preparedTimeMs < 0 ? nil : told.preparedTimeMs,
                partitions: told.topics.map { topic in
                    GroupPartitions(topic: topic.topic, partitions: topic.partitions)
                })
        }
    }

    /// Takes a transactional id away from its producer: what it has open is aborted, and what it
    /// sends from now on is refused (KIP-664's forced termination).
    ///
    /// On return the abort is decided, and a new producer may begin.
    package func fence(transactionalID id: String) throws(ClientError) {
        var request: InitProducerIdRequest = .init(transactionalId: id)
        // The timeout does not matter, because nothing is produced with the new epoch.
        request.transactionTimeoutMs = 1
        try withCoordinator(ofTransaction: id) { broker throws(ClientError) in
            try checkTransaction(try ask(request, of: .broker(broker)).errorCode, id)
        }
    }

    /// Runs requests with the id of a transaction's coordinator, and repeats them after a retriable error.
    package func withCoordinator<Result>(
        ofTransaction id: String, _ body: (Int32) throws(ClientError) -> Result
    ) throws(ClientError) -> Result {
        try retrying { () throws(ClientError) in
            try body(try coordinator(of: .transaction, id))
        }
    }

    /// Sends a request to the coordinator of a transactional id, and throws the error whose `code` the answer has.
    package func ask<Request: RequestMessage>(
        _ request: Request, ofCoordinatorOf id: String, atMost version: Int16 = .max,
        code: (Request.Response) -> Int16
    ) throws(ClientError) -> Request.Response {
        try withCoordinator(ofTransaction: id) { broker throws(ClientError) in
            let response = try ask(request, of: .broker(broker), atMost: version)
            try check(code(response), "transactional ID \(id)", nil)
            return response
        }
    }

    private func checkTransaction(_ code: Int16, _ id: String) throws(ClientError) {
        if ErrorCode(rawValue: code) == .transactionalIdNotFound { throw .noSuchTransaction(id) }
        try check(code, "transactional ID \(id)", nil)
    }
}
