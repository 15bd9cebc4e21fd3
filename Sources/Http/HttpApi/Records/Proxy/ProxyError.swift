import Encoding
import KafkaClient
import KafkaProtocol
import SchemaClient

/// An error in the format of Confluent's REST Proxy.
///
/// Its code is an HTTP status, or a status followed by two more digits, such as 40401.
struct ProxyError: Error {
    let code: Int
    let message: String

    init(_ code: Int, _ message: String) {
        self.code = code
        self.message = message
    }

    init(_ error: any Error) {
        switch error {
        case let own as ProxyError: self = own
        case ClientError.noSuchTopic(let name): self.init(40401, "topic \(name) does not exist")
        case let error as ClientError where error.answeredCode == .invalidTopicException:
            self.init(40002, error.message)
        case let error as ClientError:
            let isDenied = error.answeredCode == .topicAuthorizationFailed
            self.init(
                isDenied ? 40301 : error.isRetriable || !error.isAnswer ? 50003 : 50002,
                error.message
            )
        case let error as RegistryError:
            self.init(
                error.status == 403 ? 40301 : error.status == 422 ? 42207 : 50003, error.description
            )
        default:
            let known = ApiError(error)
            self.init(known.status == 404 ? 40402 : known.status, known.message)
        }
    }

    var status: Int { code < 1000 ? code : code / 100 }

    var json: JSON { .object([("error_code", JSON(code)), ("message", .string(message))]) }
}
