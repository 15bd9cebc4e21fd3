import Bytes
import KafkaMessages
import Syscalls

/// A request of any API, with what is to be done with its response.
struct PeerRequest: Sendable {
    enum Body {
        /// A follower's fetch is on the way of a record, so it does without the box of an existential.
        case fetch(FetchRequest)
        case other(any RequestMessage)
    }

    /// What is kept of a request while its response is awaited; the caller can reuse the storage of the body.
    struct Sent: Sendable {
        let completion: PeerCompletion
        let correlationID: Int32
        let version: Int16
        let deadline: Instant
    }

    let body: Body
    /// The oldest version that can express the request.
    let minimumVersion: Int16
    let timeoutMs: Int64
    let completion: PeerCompletion

    /// The newest version that both nodes know; nil if there is none.
    func version(among offered: PeerVersions) -> Int16? {
        switch body {
        case .fetch(let request): offered.newest(for: request, from: minimumVersion)
        case .other(let request): offered.newest(for: request, from: minimumVersion)
        }
    }

    /// Appends the frame of the request to the buffer.
    func write(as sent: Sent, clientID: String, to buffer: inout ByteBuffer) {
        switch body {
        case .fetch(let request):
            PeerFrame.append(
                request, version: sent.version, correlationID: sent.correlationID,
                clientID: clientID, to: &buffer)
        case .other(let request):
            PeerFrame.append(
                request, version: sent.version, correlationID: sent.correlationID,
                clientID: clientID, to: &buffer)
        }
    }
}
