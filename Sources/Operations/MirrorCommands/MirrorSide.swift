import KafkaClient
import KafkaProtocol

/// One of the two clusters of `strom mirror`, to name it where its user lacks a permission.
enum MirrorSide: String {
    case old, new

    /// Makes requests that need a permission, such as `DESCRIBE on topic orders`; a refusal names it.
    func needing<Value>(
        _ right: @autoclosure () -> String, _ body: () throws(ClientError) -> Value
    ) throws(ClientError) -> Value {
        do {
            return try body()
        } catch {
            guard case .refused(let code, _, _) = error, Self.refusals.contains(code) else {
                throw error
            }
            throw .refused(
                code, subject: "the \(rawValue) cluster", message: "the user needs \(right())")
        }
    }

    /// Returns the gaps that `body` finds, or `failure` with the reason if a request fails.
    static func gaps(or failure: String, _ body: () throws(ClientError) -> [String]) -> [String] {
        do {
            return try body()
        } catch {
            return ["\(failure): \(error.message)"]
        }
    }

    private static let refusals: [ErrorCode] = [
        .topicAuthorizationFailed, .groupAuthorizationFailed, .clusterAuthorizationFailed,
    ]

    /// Checks that a topic which the cluster does not list is missing, and not hidden from this user.
    func checkMissing(_ topic: String, in client: KafkaClient) throws(ClientError) {
        do {
            _ = try needing("DESCRIBE on topic \(topic)") { () throws(ClientError) in
                try client.topic(topic, fresh: true)
            }
        } catch {
            if case .refused(.topicAuthorizationFailed, _, _) = error { throw error }
        }
    }
}
