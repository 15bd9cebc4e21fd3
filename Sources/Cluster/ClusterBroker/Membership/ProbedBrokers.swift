import ClusterMetadata
import ClusterRaft
import Syscalls

/// What probes have shown of other brokers' processes, and how long answers to clients wait because of it.
///
/// A broker that has answered its last probe has no entry.
struct ProbedBrokers: Sendable {
    /// How long an answer waits for a probe.
    static let probeWaitMs: Int64 = 100
    /// How long answers wait for the controller to fence a broker whose process has ended.
    static let fencingWaitMs: Int64 = 500
    /// Longer than a session by default, within which the controller fences a silent broker.
    private static let unreachableMs: Int64 = 10_000
    /// An exiting process may close an old connection and one in its backlog before its port refuses a third.
    private static let attempts = 3

    private struct Probe {
        let number: Int
        var waitEnd: Instant
        /// Whether a connection to the broker has broken: then all answers wait, not only those that asked.
        var isSuspected: Bool
        var attempt = 1
    }

    private struct Entry {
        let epoch: Int64
        var probe: Probe?
        /// When its process was first found to have ended.
        var endedAt: Instant?
        /// After a probe without an answer, nobody waits for another one until then.
        var unreachableUntil: Instant?
    }

    private var entries: [Int32: Entry] = [:]
    private var lastNumber = 0

    /// Begins a probe of a broker, or joins the one that is under way.
    ///
    /// - Returns: the number of the probe, and whether the caller has to send it.
    mutating func begin(
        _ broker: BrokerImage, isSuspected: Bool, at now: Instant
    ) -> (number: Int, isNew: Bool) {
        var entry = entry(of: broker) ?? Entry(epoch: broker.epoch)
        defer { entries[broker.id] = entry }
        if let probe = entry.probe {
            entry.probe?.isSuspected = probe.isSuspected || isSuspected
            return (probe.number, false)
        }
        lastNumber += 1
        entry.probe = Probe(
            number: lastNumber, waitEnd: now.advanced(byMilliseconds: Self.probeWaitMs),
            isSuspected: isSuspected)
        return (lastNumber, true)
    }

    /// Takes the answer to a probe.
    ///
    /// - Returns: whether the caller has to send it again.
    mutating func note(_ answer: ProbeAnswer, of broker: BrokerImage, at now: Instant) -> Bool {
        guard var entry = entry(of: broker), var probe = entry.probe.take() else { return false }
        switch answer {
        case .runs(broker.incarnation), .unnamed:
            entries[broker.id] = nil
            return false
        case .absent, .runs:
            entry.endedAt = entry.endedAt ?? now
        case .disconnected where probe.attempt < Self.attempts:
            probe.attempt += 1
            probe.isSuspected = true
            probe.waitEnd = now.advanced(byMilliseconds: Self.probeWaitMs)
            entry.probe = probe
        case .disconnected, .silent:
            entry.unreachableUntil = now.advanced(byMilliseconds: Self.unreachableMs)
        }
        entries[broker.id] = entry
        return entry.probe != nil
    }

    /// Returns until when a response based on `image` must wait for these probes; nil if it can be sent now.
    func waitEnd(for numbers: [Int], in image: MetadataImage, at now: Instant) -> Instant? {
        var last = now
        for (id, entry) in entries {
            guard let broker = image.brokers[id], broker.epoch == entry.epoch, broker.isUsable
            else { continue }
            if let endedAt = entry.endedAt {
                last = max(last, endedAt.advanced(byMilliseconds: Self.fencingWaitMs))
            } else if let probe = entry.probe, entry.unreachableUntil ?? now <= now,
                probe.isSuspected || numbers.contains(probe.number)
            {
                last = max(last, probe.waitEnd)
            }
        }
        return last > now ? last : nil
    }

    private func entry(of broker: BrokerImage) -> Entry? {
        entries[broker.id].flatMap { $0.epoch == broker.epoch ? $0 : nil }
    }
}
