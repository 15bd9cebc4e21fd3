import Bytes
import ClusterPeers
import ClusterRaft
import KafkaMessages
package import KafkaProtocol
package import Security
package import Syscalls

/// Forwards admin requests of clients to the active controller, in Envelope requests (KIP-590).
///
/// Each response comes with the committed end of the metadata log. The broker holds the response until it has applied
/// the metadata up to there, so that a client can at once use the topic that it has just created.
package final class RequestForwarder: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// A client's request as it is passed on.
    package struct ForwardedRequest: Sendable {
        /// Header and body, as the client sent them.
        package let bytes: [UInt8]
        package let principal: Principal
        /// Whether the client has logged in with a delegation token.
        package let usesToken: Bool
        /// The client's address: 4 or 16 bytes.
        package let host: [UInt8]

        package init(bytes: [UInt8], principal: Principal, usesToken: Bool, host: [UInt8]) {
            self.bytes = bytes
            self.principal = principal
            self.usesToken = usesToken
            self.host = host
        }
    }

    /// What became of a request that was passed on.
    package enum ForwardingResult: Sendable {
        /// The response with its header; send it only once this broker has applied all metadata before `end`.
        case answered([UInt8], end: Offset)
        /// The controller may have done what was asked for, or not.
        case unknown
    }

    /// Forwards a request to the active controller.
    ///
    /// The request is retried until `deadline` while there is no controller, or if the controller is lost before it
    /// answers. As in Kafka, the first attempt may have succeeded, and the client then gets the answer to a repeated
    /// request. `done` is called once, on any thread.
    package func forward(
        _ request: ForwardedRequest, until deadline: Instant,
        _ done: @escaping @Sendable (ForwardingResult) -> Void
    ) {
        let now = core.clock()
        forward(request, during: now..<max(deadline, now), done)
    }

    private func forward(
        _ request: ForwardedRequest, during time: Range<Instant>,
        _ done: @escaping @Sendable (ForwardingResult) -> Void
    ) {
        let timeoutMs = time.upperBound.milliseconds(since: core.clock())
        guard timeoutMs > 0 else { return done(.unknown) }
        let again: @Sendable () -> Void = { [weak self] in
            guard let self else { return done(.unknown) }
            forward(request, during: time, done)
        }
        let isOpen = Lock(true)
        let leader = core.quorum.leaderID
        core.member.ask(
            EnvelopeRequest(request), of: core.quorum, for: .forwarding, timeoutMs: timeoutMs
        ) {
            [weak self] result in
            guard isOpen.take() else { return }
            guard let self else { return done(.unknown) }
            switch result {
            case .success(let response) where response.errorCode == 0:
                core.readMetadataEnd(during: time) { end in
                    done(end.map { .answered(response.responseData ?? [], end: $0) } ?? .unknown)
                }
            case .success(let response)
            where ErrorCode(rawValue: response.errorCode) != .notController:
                done(.unknown)
            case .success, .failure(.refused), .failure(.unsupported), .failure(.disconnected):
                // Another node is about to lead.
                core.retry(since: time.lowerBound) { _ in again() }
            case .failure: done(.unknown)
            }
        }
        watch(leader, while: isOpen, again)
    }

    /// Calls `again` if the quorum's leader changes before the response arrives, since the old leader may be hung.
    private func watch(
        _ leader: Int32?, while isOpen: Lock<Bool>, _ again: @escaping @Sendable () -> Void
    ) {
        core.member.later { [weak self] in
            guard let self, isOpen.withLock({ $0 }) else { return }
            guard let now = core.quorum.leaderID, now != leader else {
                return watch(leader, while: isOpen, again)
            }
            if isOpen.take() { again() }
        }
    }
}

extension EnvelopeRequest {
    fileprivate init(_ request: RequestForwarder.ForwardedRequest) {
        self.init()
        let principal: DefaultPrincipalData = .init(
            type: request.principal.type, name: request.principal.name,
            tokenAuthenticated: request.usesToken, groups: request.principal.groups.encoded)
        var writer = ByteWriter(capacity: 64)
        writer.write(0 as Int16)
        principal.encode(to: &writer, version: 0)
        requestData = request.bytes
        requestPrincipal = unsafe writer.buffer.bytes.withUnsafeBytes { unsafe Array($0) }
        clientHostAddress = request.host
    }
}
