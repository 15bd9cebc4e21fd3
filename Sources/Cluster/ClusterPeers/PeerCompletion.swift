package import KafkaMessages

/// Takes the responses to fetches, which it tells apart by their numbers.
package protocol FetchReceiver: AnyObject, Sendable {
    /// Is called once for each fetch, like the completion of any other request.
    func take(_ result: Result<PeerReply<FetchResponse>, PeerFailure>, of number: Int)
}

/// What is to be done with the response to a request.
enum PeerCompletion: Sendable {
    /// The frame of a response, and its version.
    typealias Outcome = Result<(frame: PeerFrame, version: Int16), PeerFailure>

    /// A follower's fetch is on the way of a record, so it does without a closure, which would be allocated.
    case fetch(any FetchReceiver, number: Int)
    case other(@Sendable (Outcome) -> Bool)

    init<Response: ResponseMessage>(
        _ completion: @escaping @Sendable (Result<PeerReply<Response>, PeerFailure>) -> Void
    ) {
        self = .other { Self.decode($0, for: completion) }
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

    private func finish(_ outcome: Outcome) -> Bool {
        switch self {
        case .fetch(let receiver, let number):
            Self.decode(outcome) { receiver.take($0, of: number) }
        case .other(let finish): finish(outcome)
        }
    }

    private static func decode<Response: ResponseMessage>(
        _ outcome: Outcome, for completion: (Result<PeerReply<Response>, PeerFailure>) -> Void
    ) -> Bool {
        switch outcome {
        case .success((let frame, let version)):
            guard let response: Response = try? frame.response(version: version) else {
                completion(.failure(.malformed))
                return false
            }
            completion(.success(PeerReply(response, frame: frame.bytes)))
        case .failure(let failure):
            completion(.failure(failure))
        }
        return true
    }
}
