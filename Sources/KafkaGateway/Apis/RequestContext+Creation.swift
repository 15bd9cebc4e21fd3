import ClusterBroker
import ClusterController
import ClusterMetadata
import KafkaMessages
import KafkaProtocol

extension RequestContext {
    /// Creates a topic that the client wants to use, with the broker's defaults (M-2, M-3).
    ///
    /// - Returns: nil where it cannot be created. Clients are not told why, so the log says it.
    func createAutomatically(
        _ name: String, within allowance: MutationAllowance = .unbounded
    ) -> Controller.Decision<Void>? {
        do throws(ClusterError) {
            return try broker.topicCreator.createAutomatically(
                name, within: allowance, now: loop.wallTime, envelope: envelope(creating:))
        } catch {
            loop.warnings.warn(
                about: "topic \(name)", now: loop.now, "auto topic creation failed",
                ["topic": name, "error": "\(error.code)", "reason": error.message])
            return nil
        }
    }

    /// A request for topics, as if this client had sent it.
    func envelope(creating request: CreateTopicsRequest) -> RequestForwarder.ForwardedRequest {
        let frame: [UInt8] = request.frame(clientID: header.clientID ?? "")
        return envelope(unsafe frame.span.bytes)
    }
}
