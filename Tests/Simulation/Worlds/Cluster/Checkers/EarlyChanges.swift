internal import ClusterMetadata
internal import KafkaProtocol
internal import SimulationCore

/// PA1 to PA3, PA6: what may change for silence or slowness, from the start of one fault until a session has ended.
struct EarlyChanges {
    /// What a fault allows.
    enum Allowance {
        /// No partition and no broker changes.
        case nothing
        /// Leaders drop followers.
        case drops
        /// The controller also holds brokers out.
        case withdrawals
        /// A node is stopped, so anything may change.
        case everything
    }

    var allowance: Allowance
    /// Whether a broker was fenced, has begun to shut down, or has been out of reach for about a session.
    var hasSessionEnded: Bool = false
    /// How many images have had a new leader.
    private(set) var moveCount: Int = 0
    private var image: MetadataImage
    private let start: Int64
    /// How often each broker has left the in-sync set of each partition.
    private var departures: [String: Int] = [:]

    /// No session ends sooner after a fault, by a fast clock and after a heartbeat that was about to be due.
    private static let minSessionUs: Int64 = 6_500_000

    init(allowing allowance: Allowance, after image: MetadataImage, at now: Int64) {
        self.allowance = allowance
        self.image = image
        start = now
    }

    mutating func check(_ new: MetadataImage, at now: Int64) throws(Breach) {
        guard new.offset > image.offset else { return }
        let old: MetadataImage = exchange(&image, with: new)
        if !hasSessionEnded, let fenced = new.brokers.values.first(where: { !$0.isUsable }) {
            hasSessionEnded = true
            try hold(
                "PA1", allowance == .everything || now - start >= Self.minSessionUs,
                "broker \(fenced.id) is fenced after \((now - start) / 1_000) ms")
        }
        let mayWithdraw: Bool = new.clusterVersion >= 5 && allowance == .withdrawals
        let isEarly: Bool = !hasSessionEnded && allowance != .everything
        for broker in new.brokers.values where broker.heldOut != nil && isEarly {
            try hold("PA3", mayWithdraw, "broker \(broker.id) is held out at \(new.offset)")
        }
        var hasMoved: Bool = false
        for topic in new.topics.all {
            let minimum: Int =
                new.overrides(of: .topic(topic.name))["min.insync.replicas"].flatMap { Int($0) }
                ?? 1
            for (index, after) in topic.allPartitions.enumerated() {
                guard let before = old.topics[topic.id]?.anyPartition(Int32(index)), before != after
                else { continue }
                let name: String = "\(topic.name)-\(index)"
                try hold(
                    "PA2", new.clusterVersion >= 5 || !after.hasLeaderAcks,
                    "\(name) has a mark that version 0.5.0 would drop")
                hasMoved = hasMoved || after.leader != before.leader
                guard isEarly else { continue }
                try check(name, from: before, to: after, minimum: minimum, mayWithdraw: mayWithdraw)
            }
        }
        if hasMoved { moveCount += 1 }
    }

    private mutating func check(
        _ name: String, from before: PartitionImage, to after: PartitionImage, minimum: Int,
        mayWithdraw: Bool
    ) throws(Breach) {
        let change: String =
            "\(name) goes from \(before.leader) of \(before.isr) to \(after.leader) of \(after.isr)"
        let floor: Int = max(minimum, after.replicas.count / 2 + 1)
        try hold("PA1", after.isr.count >= min(floor, before.isr.count), change)
        try hold("PA1", after.hasLeader && after.uncleanEpoch == before.uncleanEpoch, change)
        if after.leader != before.leader {
            try hold("PA1", before.isr.contains(after.leader), change)
            try hold(
                "PA2", !after.hasLeaderAcks || !before.hasLeaderAcks, "with its mark, \(change)")
            try hold("PA3", mayWithdraw, change)
        }
        for id in before.isr where !after.isr.contains(id) {
            try hold("PA3", allowance != .nothing, change)
            let key: String = "broker \(id) has left \(name)"
            departures[key, default: 0] += 1
            try hold("PA6", departures[key, default: 0] <= 8, "\(key) nine times")
        }
    }
}
