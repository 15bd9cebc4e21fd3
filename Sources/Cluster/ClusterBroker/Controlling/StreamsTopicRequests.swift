package import ClusterController
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// Asks another node's controller for the internal topics of streams groups, in the name of a member.
///
/// A heartbeat does not wait for the controller: a later one hears why topics were refused.
package final class StreamsTopicRequests: Sendable {
    private let core: BrokerCore
    private let forwarder: RequestForwarder
    /// The last attempt of each group.
    private let attempts: Lock<[String: Attempt]> = Lock([:])

    private struct Attempt {
        var isRunning: Bool
        var failure: String?
    }

    /// Bounds the requests in flight; another group tries again with a later heartbeat.
    private static let maxRunning: Int = 16
    /// Bounds the memory for failed attempts, which are forgotten at this number.
    private static let maxRemembered: Int = 128

    init(_ core: BrokerCore, _ forwarder: RequestForwarder) {
        self.core = core
        self.forwarder = forwarder
    }

    /// Asks for a group's topics, unless that is under way; `envelope` adds the member's identity to the request.
    ///
    /// - Returns: why the last attempt failed, if it did.
    package func request(
        _ topics: [NewTopic], of groupID: String,
        envelope: (CreateTopicsRequest) -> RequestForwarder.ForwardedRequest
    ) -> String? {
        let (begins, failure) = attempts.withLock { all -> (Bool, String?) in
            let last = all[groupID]
            guard last?.isRunning != true, all.values.count(where: \.isRunning) < Self.maxRunning
            else { return (false, last?.failure) }
            if all.count >= Self.maxRemembered { all = all.filter(\.value.isRunning) }
            all[groupID] = Attempt(isRunning: true, failure: last?.failure)
            return (true, last?.failure)
        }
        guard begins else { return failure }
        let deadline = core.clock().advanced(byMilliseconds: core.configuration.requests.timeoutMs)
        forwarder.forward(envelope(CreateTopicsRequest(topics)), until: deadline) {
            [weak self] result in
            let attempt = Self.failure(in: result).map { Attempt(isRunning: false, failure: $0) }
            self?.attempts.withLock { $0[groupID] = attempt }
        }
        return failure
    }

    private static func failure(in result: RequestForwarder.ForwardingResult) -> String? {
        guard let response = CreateTopicsResponse(forwarded: result)
        else { return "Auto topic creation timed out." }
        return failure(
            of: response.topics.map {
                ($0.name, ErrorCode(rawValue: $0.errorCode), $0.errorMessage)
            })
    }

    /// Kafka's sentence about the topics that were refused; nil if all exist now.
    package static func failure(
        of results: [(topic: String, code: ErrorCode, message: String?)]
    ) -> String? {
        let refused = results.filter { $0.code != .none && $0.code != .topicAlreadyExists }
        guard !refused.isEmpty else { return nil }
        let list = refused.prefix(3).map {
            "\($0.topic) (\($0.message?.prefix(1024) ?? "\($0.code)"))"
        }
        let more = refused.count > 3 ? " and \(refused.count - 3) more" : ""
        return "Creation failed: \(list.joined(separator: ", "))\(more)."
    }
}
