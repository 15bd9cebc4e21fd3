import ClusterBroker
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import ServiceToolkit

/// The operation of an AskRegistry request; the raw values are on the wire.
enum RegistryOperation: Int8 {
    /// Asks the leader of `_schemas` for the committed records after a position.
    case page
    /// Asks that leader to decide a change.
    case change
    /// Asks a coordinator whether the group of other registries has members.
    case members
}

extension ServiceRunner {
    /// Sends a request to the registry of another broker.
    ///
    /// The default time limit leaves a read, which may take five seconds, time for another attempt.
    func ask(_ node: Int32, _ request: AskRegistryRequest, timeoutMs: Int64 = 2000) async throws
        -> Result<AskRegistryResponse, PeerFailure>
    {
        let isChange = request.question == RegistryOperation.change.rawValue
        return try await result { done in
            broker.askBroker(
                node, request, over: isChange ? .schemaChanges : .schemaQuestions,
                timeoutMs: timeoutMs, done)
        }
    }
}

extension AskRegistryRequest {
    init(_ operation: RegistryOperation) {
        self.init()
        question = operation.rawValue
    }
}

extension AskRegistryResponse {
    init(refusing code: ErrorCode) {
        self.init()
        errorCode = code.rawValue
    }
}
