import Bytes
import KafkaMessages
import KafkaProtocol
import Security

/// A login to another node, request by request.
struct PeerLogin {
    private let mechanism: SaslMechanism
    private var client: SaslClient
    /// The token that is sent next; nil while the mechanism is chosen.
    private var token: [UInt8]?
    private let versions: ClosedRange<Int16>?

    /// What follows a response.
    enum Step {
        /// Another request.
        case next
        /// The login counts for so many milliseconds; 0 for ever.
        case complete(lifetimeMs: Int64)
        case failed(String)
    }

    init(_ mechanism: SaslMechanism, _ client: SaslClient, _ versions: PeerVersions) {
        self.mechanism = mechanism
        self.client = client
        self.versions = versions[SaslAuthenticateRequest.apiKey]
    }

    private var tokenVersion: Int16 {
        min(versions?.upperBound ?? 0, SaslAuthenticateRequest.versions.upperBound)
    }

    /// The next request.
    func frame(correlationID: Int32, clientID: String) -> ByteBuffer {
        guard let token else {
            let request: SaslHandshakeRequest = .init(mechanism: mechanism.rawValue)
            return PeerFrame.request(
                request, version: 1, correlationID: correlationID, clientID: clientID)
        }
        let request: SaslAuthenticateRequest = .init(authBytes: token)
        return PeerFrame.request(
            request, version: tokenVersion, correlationID: correlationID, clientID: clientID)
    }

    /// Reads the response to the last request.
    mutating func read(_ frame: PeerFrame) -> Step {
        guard token != nil else {
            guard let response: SaslHandshakeResponse = try? frame.response(version: 1) else {
                return .failed("its response is malformed")
            }
            guard response.errorCode == 0 else {
                return .failed("\(ErrorCode(rawValue: response.errorCode))")
            }
            token = client.first
            return .next
        }
        guard let response: SaslAuthenticateResponse = try? frame.response(version: tokenVersion)
        else { return .failed("its response is malformed") }
        guard response.errorCode == 0 else {
            return .failed(response.errorMessage ?? "\(ErrorCode(rawValue: response.errorCode))")
        }
        do throws(ScramClient.ServerProofError) {
            token = try client.answer(response.authBytes)
        } catch {
            return .failed(error.reason)
        }
        return token == nil ? .complete(lifetimeMs: response.sessionLifetimeMs) : .next
    }
}
