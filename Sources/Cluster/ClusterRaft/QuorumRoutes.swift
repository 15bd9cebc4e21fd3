package import ClusterPeers
package import KafkaProtocol
import Syscalls

/// What came of the last request of the quorum to a node.
package struct QuorumContact: Equatable, Sendable {
    package enum Outcome: Equatable {
        case answered
        case failed(PeerFailure)
        /// The node has refused the request for another reason than the epoch or the leader.
        case refused(ErrorCode)
        /// The node knows a leader with the id of this one, which does not lead.
        case namesOwnID
    }

    package let addresses: [PeerAddress]
    /// Nil until the first request has ended.
    package let outcome: Outcome?

    /// Whether the node may be somewhere else.
    var isLost: Bool {
        switch outcome {
        case .failed(.unsupported), .answered, .refused, .namesOwnID, nil: false
        case .failed: true
        }
    }
}

/// Chooses the address of each request of the quorum.
///
/// The recorded address, that of the metadata log or of the settings, comes first. A hint is used only after that
/// one has failed, so a second process with a node's id does not draw requests away from the first. When the hint
/// fails too, the recorded address has its turn again.
struct QuorumRoutes: Sendable {
    /// A request that is under way.
    struct Attempt: Sendable {
        let end: ConnectionKey.End
        let addresses: [PeerAddress]
        let isAtHint: Bool
        fileprivate let number: Int
    }

    private struct Route {
        var recorded: [PeerAddress] = []
        var hasRecordedFailed = false
        /// The newest request, and the time since which no request to its addresses has completed.
        var open: (attempt: Attempt, since: Instant)?
        var contact: QuorumContact?
    }

    var hints = AddressHints()
    private var routes: [ConnectionKey.End: Route] = [:]
    private var attempts = 0
    private let timeoutMs: Int64

    /// Addresses that are silent for `timeoutMs` have failed.
    init(timeoutMs: Int64) { self.timeoutMs = timeoutMs }

    func contact(with end: ConnectionKey.End) -> QuorumContact? { routes[end]?.contact }

    /// All recorded addresses.
    var addresses: [PeerAddress] { routes.values.flatMap(\.recorded) }

    /// Begins a request; it cancels the previous one to the same end.
    mutating func begin(to end: ConnectionKey.End, at recorded: [PeerAddress], now: Instant)
        -> Attempt
    {
        // Elections can cancel each request before it times out.
        if let open = routes[end]?.open, now.milliseconds(since: open.since) >= timeoutMs {
            finish(open.attempt, .failed(.timedOut), now: now)
        }
        var route = routes[end] ?? Route()
        if route.recorded != recorded { route = Route(recorded: recorded) }
        let hint = hint(for: end, on: route, now: now)
        attempts += 1
        let attempt = Attempt(
            end: end, addresses: hint.map { [$0] } ?? recorded, isAtHint: hint != nil,
            number: attempts)
        let earlier = route.open.flatMap { $0.attempt.addresses == attempt.addresses ? $0 : nil }
        route.open = (attempt, earlier?.since ?? now)
        route.contact = route.contact ?? QuorumContact(addresses: attempt.addresses, outcome: nil)
        routes[end] = route
        return attempt
    }

    /// Notes the end of a request; that of a cancelled one says nothing.
    mutating func finish(_ attempt: Attempt, _ outcome: QuorumContact.Outcome, now: Instant) {
        guard var route = routes[attempt.end], route.open?.attempt.number == attempt.number
        else { return }
        let contact = QuorumContact(addresses: attempt.addresses, outcome: outcome)
        route.open = nil
        route.contact = contact
        route.hasRecordedFailed = attempt.isAtHint != contact.isLost
        routes[attempt.end] = route
        guard attempt.isAtHint, case .node(let node) = attempt.end else { return }
        if contact.isLost {
            hints.forget(attempt.addresses[0], of: node)
        } else {
            hints.note(attempt.addresses[0], of: node, isFirstHand: true, at: now)
        }
    }

    /// Whether the next request to this end goes to a hint.
    func usesHint(for end: ConnectionKey.End, now: Instant) -> Bool {
        routes[end].flatMap { hint(for: end, on: $0, now: now) } != nil
    }

    private func hint(for end: ConnectionKey.End, on route: Route, now: Instant) -> PeerAddress? {
        guard route.hasRecordedFailed, case .node(let node) = end,
            let hint = hints.address(of: node, at: now), !route.recorded.contains(hint)
        else { return nil }
        return hint
    }
}
