import ClusterMetadata

/// Chooses the brokers of new partitions, as Kafka's striped placement does.
///
/// The replicas of a partition go to one rack after the other, and within a rack to one broker after the other.
/// The next partition begins one rack further on. Once every broker could lead a partition, the order is drawn
/// anew, so that no two brokers share all their partitions. A fenced broker gets a replica only if all others of
/// its rack have one, and it never gets the first.
struct StripedPlacement {
    private struct Rack {
        var live: [Int32] = []
        var fenced: [Int32] = []

        /// All brokers, in the order in which they get replicas.
        func order(from turn: Int) -> ArraySlice<Int32> {
            (live.rotated(by: turn) + fenced.rotated(by: turn))[...]
        }
    }

    private var racks: [Rack]
    /// How many partitions were placed since the order was drawn.
    private var turn = 0
    private let liveCount: Int

    /// Prepares a placement; the `avoided` brokers count as fenced, unless no other broker can lead.
    ///
    /// - Precondition: at least one of the brokers is not fenced.
    init(
        over brokers: [BrokerImage], avoided: Set<Int32> = [],
        using random: inout some RandomNumberGenerator
    ) {
        let unfenced = Set(brokers.filter { !$0.isFenced }.map(\.id))
        let live = unfenced.isSubset(of: avoided) ? unfenced : unfenced.subtracting(avoided)
        let groups = Dictionary(grouping: brokers) { $0.rack }
        racks = groups.values.map { group in
            Rack(
                live: group.map(\.id).filter(live.contains),
                fenced: group.map(\.id).filter { !live.contains($0) })
        }
        liveCount = live.count
        precondition(liveCount > 0, "nobody can lead")
        draw(using: &random)
    }

    private mutating func draw(using random: inout some RandomNumberGenerator) {
        for index in racks.indices {
            racks[index].live.sort()
            racks[index].live.shuffle(using: &random)
            racks[index].fenced.sort()
            racks[index].fenced.shuffle(using: &random)
        }
        racks.sort { ($0.live + $0.fenced).min() ?? 0 < ($1.live + $1.fenced).min() ?? 0 }
        racks.shuffle(using: &random)
        turn = 0
    }

    /// The replicas of the next partition, the leader first.
    ///
    /// - Precondition: there are at least `factor` brokers.
    mutating func next(factor: Int, using random: inout some RandomNumberGenerator) -> [Int32] {
        if turn == liveCount { draw(using: &random) }
        defer { turn += 1 }
        let order = Array(racks.indices).rotated(by: turn)
        let round = turn / racks.count
        let first = order.first { !racks[$0].live.isEmpty } ?? order[0]
        var rest = racks.indices.map { rack in
            // Followers shift with each partition, so that leaders do not always have the same ones.
            racks[rack].order(from: rack == first ? round : round + turn % racks.count)
        }
        var replicas = [rest[first].removeFirst()]
        var mayRepeat = false
        while replicas.count < factor {
            for rack in order where replicas.count < factor && (mayRepeat || rack != first) {
                if let broker = rest[rack].popFirst() { replicas.append(broker) }
            }
            mayRepeat = true
        }
        return replicas
    }
}

extension Array {
    fileprivate func rotated(by count: Int) -> [Element] {
        guard !isEmpty else { return [] }
        let start = count % self.count
        return Array(self[start...] + self[..<start])
    }
}
