import Syscalls
import Testing

@testable import ClusterPeers
@testable import ClusterRaft

@Suite struct QuorumRoutesTests {
    private let old = PeerAddress(host: "old", port: 1)
    private let new = PeerAddress(host: "new", port: 1)

    private func time(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    /// Routes that have heard of a new address of node 2.
    private func routes() -> QuorumRoutes {
        var routes = QuorumRoutes(timeoutMs: 2_000)
        routes.hints.note(new, of: 2, isFirstHand: true, at: time(0))
        return routes
    }

    /// Makes a request that ends in this way, and returns where it went.
    private func ask(
        _ routes: inout QuorumRoutes, _ outcome: QuorumContact.Outcome, at milliseconds: Int64 = 0
    ) -> PeerAddress? {
        let attempt = routes.begin(to: .node(2), at: [old], now: time(milliseconds))
        routes.finish(attempt, outcome, now: time(milliseconds))
        return attempt.addresses.first
    }

    @Test func `a hint is used only after the recorded address has failed`() {
        var routes = routes()
        #expect(ask(&routes, .answered) == old)
        #expect(ask(&routes, .failed(.otherNode(3))) == old)
        for seconds in 0..<30 as Range<Int64> {
            #expect(ask(&routes, .answered, at: seconds * 1_000) == new)
        }
    }

    @Test func `a hint that fails cannot keep the recorded address from its turn`() {
        var routes = routes()
        for _ in 0..<3 {
            #expect(ask(&routes, .failed(.refused)) == old)
            #expect(ask(&routes, .failed(.timedOut)) == new)
            routes.hints.note(new, of: 2, isFirstHand: true, at: time(0))
        }
    }

    @Test func `a cancelled request is no failure, but silence for a whole timeout is`() {
        var routes = routes()
        let first = routes.begin(to: .node(2), at: [old], now: time(0))
        #expect(routes.begin(to: .node(2), at: [old], now: time(1_000)).addresses == [old])
        routes.finish(first, .failed(.disconnected), now: time(1_000))
        #expect(routes.begin(to: .node(2), at: [old], now: time(1_500)).addresses == [old])
        #expect(routes.begin(to: .node(2), at: [old], now: time(2_000)).addresses == [new])
    }

    @Test func `a newly recorded address is tried before the hint`() {
        var routes = routes()
        _ = ask(&routes, .failed(.refused))
        let newer = PeerAddress(host: "newer", port: 1)
        #expect(routes.begin(to: .node(2), at: [newer], now: time(0)).addresses == [newer])
    }

    @Test func `what a third node says replaces no hint, is not passed on, and expires`() {
        var hints = routes().hints
        hints.note(old, of: 2, isFirstHand: false, at: time(0))
        hints.note(old, of: 3, isFirstHand: false, at: time(0))
        #expect(hints.address(of: 2, at: time(0)) == new)
        #expect(hints.address(of: 3, at: time(0)) == old)
        #expect(hints.firstHand(at: time(0)).map(\.node) == [2])
        #expect(hints.address(of: 3, at: time(AddressHints.lifetimeMs)) == nil)
    }
}
