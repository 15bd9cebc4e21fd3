package import KafkaProtocol
package import TLS

/// Why a broker could not be asked, or did not do what it was asked.
package enum ClientError: Error, Equatable, Sendable {
    /// The address is not `host:port`, or the name cannot be resolved.
    case noSuchAddress(String, reason: String)
    /// Nothing answers at the address.
    case notReachable(address: String, reason: String)
    /// The broker rejected the login, or could not prove its own identity.
    case loginFailed(address: String, reason: String)
    /// The listener requires authentication by one of these mechanisms, and the client has none.
    case loginRequired(address: String, mechanisms: [String], usesTLS: Bool)
    /// The two sides do not agree on an encrypted connection.
    case notSecure(address: String, reason: String, TLSFailure.Advice?)
    /// The connection ended before the answer came.
    case connectionLost(address: String, reason: String)
    /// No answer came in time.
    case timedOut(address: String, api: ApiKey)
    /// The answer cannot be decoded.
    case malformedAnswer(address: String, api: ApiKey)
    /// The broker does not offer the API in a version that this client knows.
    case notSupported(address: String, api: ApiKey)
    /// The address is that of a controller, and only brokers answer the API.
    case notABroker(address: String, api: ApiKey)
    /// The broker answered with an error; `subject` is what the error is about, such as `topic orders`.
    case refused(ErrorCode, subject: String, message: String?)
    /// The broker rejected one record, and with it the batch; `number` is the record's place in what was sent.
    case refusedRecord(ErrorCode, number: Int, subject: String, message: String?)
    /// No topic has this name.
    case noSuchTopic(String)
    /// No group has this name.
    case noSuchGroup(String)
    /// No producer has used this transactional ID.
    case noSuchTransaction(String)
    /// The partition has no leader at the moment.
    case noLeader(topic: String, partition: Int32)
    /// A fetched batch is damaged, or of an unknown format; `next` is the offset after it.
    case damagedBatch(topic: String, partition: Int32, offset: Offset, next: Offset)

    /// One sentence, without a full stop.
    package var message: String {
        switch self {
        case .noSuchAddress(let address, let reason): "cannot use the address \(address): \(reason)"
        case .notReachable(let address, let reason): "cannot connect to \(address): \(reason)"
        case .loginFailed(let address, let reason): "cannot log in to \(address): \(reason)"
        case .loginRequired(let address, let mechanisms, _):
            "the listener requires authentication by \(mechanisms.joined(separator: ", ")) at \(address)"
        case .notSecure(let address, let reason, _): "cannot connect to \(address): \(reason)"
        case .connectionLost(let address, let reason):
            "the connection to \(address) was lost: \(reason)"
        case .timedOut(let address, let api): "\(address) did not answer the \(api) request in time"
        case .malformedAnswer(let address, let api):
            "\(address) sent an invalid answer to the \(api) request"
        case .notSupported(let address, let api):
            "the broker at \(address) does not support \(api) requests of this kind"
        case .notABroker(let address, let api):
            "\(address) is a controller, and only brokers answer \(api) requests"
        case .refused(let code, let subject, let message),
            .refusedRecord(let code, _, let subject, let message):
            "\(subject): \(message ?? code.reason) (\(code))"
        case .noSuchTopic(let name): "topic \(name) does not exist"
        case .noSuchGroup(let name): "group \(name) does not exist"
        case .noSuchTransaction(let name): "transactional ID \(name) does not exist"
        case .noLeader(let topic, let partition): "partition \(partition) of \(topic) has no leader"
        case .damagedBatch(let topic, let partition, let offset, _):
            "cannot read the batch at offset \(offset) of partition \(partition) of \(topic): it is damaged"
        }
    }

    /// Whether the same request may succeed a moment later.
    ///
    /// Only ``KafkaClient`` knows whether a broker that cannot be reached may come back.
    package var isRetriable: Bool {
        switch self {
        case .refused(let code, _, _), .refusedRecord(let code, _, _, _): code.isRetriable
        case .noLeader, .connectionLost, .timedOut: true
        case .notReachable, .notSecure, .loginFailed, .noSuchAddress, .noSuchTopic, .noSuchGroup,
            .noSuchTransaction, .malformedAnswer, .notSupported, .damagedBatch, .loginRequired,
            .notABroker:
            false
        }
    }

    /// Whether a broker answered: the connection works, and the next request may succeed.
    package var isAnswer: Bool {
        switch self {
        case .refused, .refusedRecord, .noSuchTopic, .noSuchGroup, .noSuchTransaction, .notABroker:
            true
        default: false
        }
    }
}
