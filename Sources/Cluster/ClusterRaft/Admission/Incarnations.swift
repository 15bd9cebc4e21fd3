package import Bytes
package import ClusterMetadata
package import Syscalls

/// Admits only one process for each node id to the quorum.
///
/// A copy of a data directory has the node's id, directory id, log and vote. Two such processes could vote twice in an
/// epoch, and one could acknowledge records that the other lacks. So a new incarnation is accepted only after a probe
/// of the node's address has shown that the earlier one has ended, or after that one has been silent for long enough.
package struct Incarnations: Sendable {
    package enum Verdict: Equatable {
        case accept
        /// The earlier incarnation may be alive; the sender asks again.
        case wait
        /// Another process is this node.
        case refuse
    }

    private struct Peer {
        /// Nil before the first request was taken.
        var accepted: (incarnation: Uuid, lastHeard: Instant)?
        /// Whether a probe has shown that no other process is at the node's address.
        var isSuccessor = false
        /// Another incarnation that has asked, and since when.
        var newcomer: (incarnation: Uuid, since: Instant)?
        /// The probes under way.
        var probes = 0
    }

    private var peers: [Int32: Peer] = [:]
    /// A process that was heard of so recently counts as alive.
    private let silenceMs: Int64

    /// The limit on concurrent probes of one node.
    ///
    /// One is not enough: a node that changes its role sends a new request before it has a response, and must not lose
    /// an election by waiting.
    static let maxProbes = 8

    init(silenceMs: Int64) {
        self.silenceMs = silenceMs
    }

    /// Judges a request by what is known; `registered` are the node's incarnations in the metadata.
    ///
    /// - Returns: nil if the caller must probe the node's address, and then call ``judge(_:of:after:session:at:)``.
    package mutating func screen(
        _ incarnation: Uuid, of node: Int32, registered: [Uuid], at now: Instant
    ) -> Verdict? {
        var peer = peers[node] ?? Peer()
        defer { peers[node] = peer }
        let isKnown = peer.accepted?.incarnation == incarnation
        if isKnown || registered.contains(incarnation) {
            peer.accepted = (incarnation, now)
            peer.isSuccessor = peer.isSuccessor && isKnown
            return .accept
        }
        guard peer.probes < Self.maxProbes else { return .wait }
        if peer.newcomer?.incarnation != incarnation { peer.newcomer = (incarnation, now) }
        peer.probes += 1
        return nil
    }

    /// Judges a new incarnation by the answer to the probe.
    ///
    /// `session` is that of the registered broker, if this node is the controller.
    package mutating func judge(
        _ incarnation: Uuid, of node: Int32, after answer: ProbeAnswer,
        session: SessionState, at now: Instant
    ) -> Verdict {
        var peer = peers[node] ?? Peer()
        defer { peers[node] = peer }
        peer.probes -= 1
        guard peer.accepted?.incarnation != incarnation else { return .accept }
        let lastHeard = peer.accepted?.lastHeard
        // The node's host name may resolve to the copy, which misleads the probe. If requests of the accepted process
        // still arrive this long after the newcomer's first, that process is alive.
        if let lastHeard, let since = peer.newcomer?.since,
            lastHeard.milliseconds(since: since) > silenceMs,
            now.milliseconds(since: lastHeard) <= silenceMs
        {
            return .refuse
        }
        switch answer {
        case .runs(let other) where other != incarnation: return .refuse
        case .unnamed where session == .connected: return .refuse
        case .runs, .absent:
            guard session != .connected else { return .wait }
        case .unnamed, .silent, .disconnected:
            let isRecent = lastHeard.map { now.milliseconds(since: $0) <= silenceMs } ?? false
            guard session == .ended, !isRecent else { return .wait }
        }
        peer.accepted = (incarnation, now)
        peer.newcomer = nil
        peer.isSuccessor = answer == .absent || answer == .runs(incarnation)
        return .accept
    }

    /// Whether the incarnation was accepted because the earlier one had left the node's address.
    package func isSuccessor(_ incarnation: Uuid, of node: Int32) -> Bool {
        peers[node].map { $0.isSuccessor && $0.accepted?.incarnation == incarnation } ?? false
    }
}
