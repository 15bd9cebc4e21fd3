import Authorization
import ClusterBroker
import ClusterMetadata
import Configuration
import Syscalls

extension RequestContext {
    /// Forwards the request in `frame` to the active controller (KIP-590).
    ///
    /// The response is delayed until this loop's image contains the change. If it is unknown whether
    /// the controller has applied the request, the connection is closed.
    func forward(_ frame: RawSpan) -> Outcome {
        let answer = Answer<RequestForwarder.ForwardingResult>(to: loop)
        let deadline = loop.now.advanced(byMilliseconds: loop.configuration.requests.timeoutMs)
        broker.forwarder.forward(envelope(frame), until: deadline, answer.give)
        return .wait(ForwardedWait(answer, until: deadline, in: loop))
    }

    /// A request with the identity of this client.
    func envelope(_ frame: RawSpan) -> RequestForwarder.ForwardedRequest {
        RequestForwarder.ForwardedRequest(
            bytes: unsafe frame.withUnsafeBytes { unsafe Array($0) },
            principal: connection.principal, usesToken: connection.usesToken,
            host: connection.requester.address.bytes)
    }
}

/// A request that the active controller answers.
private struct ForwardedWait: Waiting {
    let deadline: Instant
    let watched: [ObjectIdentifier]
    private let answer: Answer<RequestForwarder.ForwardingResult>

    init(
        _ answer: Answer<RequestForwarder.ForwardingResult>, until deadline: Instant,
        in loop: LoopContext
    ) {
        self.answer = answer
        self.deadline = deadline
        watched = [ObjectIdentifier(answer), ObjectIdentifier(loop.imageWatch)]
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        // Another thread gives the answer, so it is read once.
        switch answer.current {
        case nil: loop.isDue(deadline) ? .endOfConnection : nil
        case .unknown: .endOfConnection
        case .answered(let bytes, let end):
            loop.image.end >= end || loop.isDue(deadline) ? Reply(contents: bytes) : nil
        }
    }
}
