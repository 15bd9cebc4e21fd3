import ClusterPeers
import Syscalls

/// Addresses at which nodes have recently been reported, which may differ from those in the metadata or the settings.
struct AddressHints: Sendable {
    private struct Hint {
        let address: PeerAddress
        let end: Instant
        /// Whether the node itself has named the address, or has answered there.
        let isFirstHand: Bool
    }

    private var hints: [Int32: Hint] = [:]

    /// A hint counts so long, unless it is renewed.
    static let lifetimeMs: Int64 = 10_000

    func address(of node: Int32, at now: Instant) -> PeerAddress? {
        hints[node].flatMap { now < $0.end ? $0.address : nil }
    }

    /// Notes an address; what a third node says replaces no hint.
    mutating func note(_ address: PeerAddress, of node: Int32, isFirstHand: Bool, at now: Instant) {
        hints = hints.filter { now < $0.value.end }
        guard isFirstHand || hints[node] == nil else { return }
        hints[node] = Hint(
            address: address, end: now.advanced(byMilliseconds: Self.lifetimeMs),
            isFirstHand: isFirstHand)
    }

    /// Forgets an address at which the node was not found.
    mutating func forget(_ address: PeerAddress, of node: Int32) {
        if hints[node]?.address == address { hints[node] = nil }
    }

    /// The hints that other nodes are told, by ascending id.
    ///
    /// What was only heard of is not passed on, so an old address does not circle for ever.
    func firstHand(at now: Instant) -> [(node: Int32, address: PeerAddress)] {
        hints.filter { $0.value.isFirstHand && now < $0.value.end }
            .sorted { $0.key < $1.key }.map { ($0.key, $0.value.address) }
    }
}
