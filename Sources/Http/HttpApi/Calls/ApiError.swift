import Administration
import ClusterBroker
import Encoding
import KafkaClient
import KafkaProtocol
import KeyLookups
import LakeService
import RowPages
import SchemaClient
import Syscalls
import TableReading
import TableWriting
import UserInput

/// Why a call fails, as an HTTP status with a message and advice.
///
/// Endpoints throw the errors of the code that they use. This type is the one place that maps those errors, and Kafka's
/// error codes, to statuses.
struct ApiError: Error {
    let status: Int
    var message: String
    let advice: String?
    /// The position of a syntax error in a filter or a list of fields.
    let position: Int?
    private var code: ErrorCode?
    private var progress: JSON?
    var headers: [(name: String, value: String)] = []

    init(_ status: Int, _ message: String, advice: String? = nil, position: Int? = nil) {
        self.status = status
        self.message = message
        self.advice = advice
        self.position = position
    }

    /// Converts any error that an endpoint has thrown.
    init(_ error: any Error) {
        switch error {
        case let own as ApiError: self = own
        case let error as TableReadError: self.init(refusing: error)
        case let error as TableWriteError:
            let status: Int =
                error.kind == .invalidRequest ? 400 : error.kind == .conflict ? 409 : 422
            self.init(status, error.message, advice: error.advice)
        case let failure as Failure: self.init(400, because: failure)
        case let mistake as InputError: self.init(400, mistake.description)
        case let costly as ColumnFilter.TooCostly:
            self.init(
                400, "a value of \(costly.column) is too large for this filter",
                advice: "Use a shorter pattern.")
        case let index as KeyReader.Unfinished:
            self.init(503, index.description, advice: "Try again later.")
            progress = .object([("indexed", JSON(index.indexed)), ("total", JSON(index.total))])
            headers = [("Retry-After", "1")]
        case let error as RegistryError: self.init(error.status, error.description)
        case let error as LakeError:
            self.init(503, "the lake table cannot be read: \(error.reason)", advice: Self.retry)
        case let error as ClientError:
            let (status, advice) = error.answeredCode.map(Self.meaning) ?? Self.meaning(of: error)
            self.init(status, error.message, advice: advice)
            code = error.answeredCode
        default: self.init(500, "\(error)")
        }
    }

    private init(refusing error: TableReadError) {
        var (advice, position): (String?, Int?) = (error.advice, nil)
        let status: Int
        switch error.kind {
        case .invalidRequest: status = 400
        case .invalidFilter(let index): (status, position) = (400, index)
        case .masked: status = 403
        case .conflict: status = 409
        case .topicChanged, .offsetsLost: status = 410
        case .tooLarge: status = 413
        case .badData: status = 422
        case .damagedIndex: status = 500
        case .unavailable, .unfinished: status = 503
        case .noRoom:
            status = 507
            advice = "Run fewer queries at a time, or make room in the data directory."
        }
        self.init(status, error.message, advice: advice, position: position)
        if error.kind == .unfinished { headers = [("Retry-After", "1")] }
    }

    static let stopping: ApiError = ApiError(
        503, "the broker is stopping", advice: "Ask another one.")

    static let abandoned: ApiError = ApiError(400, "the client has closed its side")

    /// Ends a call that would block on the listener's thread; it is never sent (see ``ApiCall/needsThread``).
    static let mustWait: ApiError = ApiError(503, "the call must wait")

    private static let retry: String =
        "Try again. The overview (GET /api/v1/cluster) shows what is wrong."

    private static func meaning(of error: ClientError) -> (status: Int, advice: String?) {
        switch error {
        case .noSuchTopic, .noSuchGroup, .noSuchTransaction: (404, nil)
        case .notSupported: (503, "Upgrade that broker.")
        case .damagedBatch(_, _, _, let next): (500, "Continue at offset \(next).")
        default: (503, retry)
        }
    }

    private static func meaning(of code: ErrorCode) -> (status: Int, advice: String?) {
        switch code {
        case .topicAuthorizationFailed, .groupAuthorizationFailed, .clusterAuthorizationFailed,
            .transactionalIdAuthorizationFailed:
            (403, "Ask an administrator for an ACL that allows this.")
        case .unknownTopicOrPartition, .unknownTopicId, .groupIdNotFound, .resourceNotFound,
            .transactionalIdNotFound:
            (404, nil)
        case .nonEmptyGroup, .groupSubscribedToTopic, .unknownMemberId:
            (409, "Stop the group's consumers first.")
        case .topicAlreadyExists: (409, "Choose another name.")
        case .reassignmentInProgress, .invalidTxnState, .topicDeletionDisabled,
            .invalidUpdateVersion:
            (409, nil)
        case .securityDisabled: (409, "Set authorizer.class.name on all nodes.")
        case .messageTooLarge, .recordListTooLarge:
            (413, "The topic's setting max.message.bytes allows larger records.")
        case .throttlingQuotaExceeded: (429, "Try again later.")
        case .unknownServerError: (500, "The broker's log has the details.")
        case _ where code.isRetriable || code == .brokerNotAvailable: (503, retry)
        default: (400, nil)
        }
    }

    var json: JSON {
        let members: [(String, JSON)] = [
            ("status", JSON(status)), ("message", .string(message)), ("advice", JSON(advice)),
            ("code", JSON(code?.description)), ("position", JSON(known: position.map(Int64.init))),
        ]
        guard let progress else { return .object([("error", .object(members))]) }
        return .object([("error", .object(members)), ("building", progress)])
    }
}

extension HttpAnswer {
    static func json(_ json: JSON, status: Int = 200) -> HttpAnswer {
        HttpAnswer(status, type: "application/json", Array(json.text.utf8) + [0x0a])
    }
}
