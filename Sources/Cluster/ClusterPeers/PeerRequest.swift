import Bytes
import KafkaMessages

/// A request of any API, with what is to be done with its response.
struct PeerRequest: Sendable {
    let apiKey: Int16
    /// The versions in which it can be sent.
    let versions: ClosedRange<Int16>
    let timeoutMs: Int64
    /// Writes the frame: version, correlation id, client id.
    let frame: @Sendable (Int16, Int32, String) -> ByteBuffer
    private let finish: @Sendable (Result<(PeerFrame, Int16), PeerFailure>) -> Bool

    init<Request: RequestMessage>(
        _ request: Request, minimumVersion: Int16, timeoutMs: Int64,
        _ completion: @escaping @Sendable (Result<PeerReply<Request.Response>, PeerFailure>) -> Void
    ) {
        apiKey = Request.apiKey
        versions =
            max(minimumVersion, Request.versions.lowerBound)...Request.versions.upperBound
        self.timeoutMs = timeoutMs
        frame = { version, correlationID, clientID in
            PeerFrame.request(
                request, version: version, correlationID: correlationID, clientID: clientID)
        }
        finish = { result in
            switch result {
            case .success((let frame, let version)):
                guard let response: Request.Response = try? frame.response(version: version) else {
                    completion(.failure(.malformed))
                    return false
                }
                completion(.success(PeerReply(response, frame: frame.bytes)))
                return true
            case .failure(let failure):
                completion(.failure(failure))
                return true
            }
        }
    }

    /// Ends the request without a response.
    func fail(_ failure: PeerFailure) {
        _ = finish(.failure(failure))
    }

    /// Ends the request with the response in the frame.
    ///
    /// - Returns: whether the frame could be read.
    func succeed(_ frame: PeerFrame, version: Int16) -> Bool {
        finish(.success((frame, version)))
    }

    /// The newest version that both nodes know; nil if there is none.
    func version(offered: ClosedRange<Int16>?) -> Int16? {
        guard let offered, offered.overlaps(versions) else { return nil }
        return min(offered.upperBound, versions.upperBound)
    }
}
