package import Configuration
package import LogEngine

/// Which brokers hold which partitions, and how to spread them evenly.
///
/// It is a plan: nothing moves until the controller is asked for ``moves``.
package struct ClusterLayout: Sendable {
    /// A broker that can take replicas.
    package struct Broker: Sendable {
        package let id: Int32
        package let rack: String?
        /// The size of its disk; only the ratio to the others counts.
        package let capacity: Int64
        package var mode: NodeMode = .active
        /// Whether all of its data directories are cordoned, so that it gets no new replica.
        package var isCordoned: Bool = false
        /// What may still be copied to it, after the moves of this plan.
        package var room: DiskRoom = .unlimited
        /// The bytes of its replicas.
        package fileprivate(set) var bytes: Int64 = 0
        package fileprivate(set) var replicas = 0
        /// The partitions of which it is the preferred leader.
        package fileprivate(set) var leaders = 0

        package init(id: Int32, rack: String?, capacity: Int64 = 1) {
            self.id = id
            self.rack = rack
            self.capacity = max(1, capacity)
        }

        /// Whether it may get a new replica, if it has the room.
        package var takesReplicas: Bool { mode != .leaving && !isCordoned }

        /// How full its disk is, in a unit that all brokers share.
        var fullness: Double { Double(bytes) / Double(capacity) }
    }

    /// A partition and its place.
    package struct Partition: Sendable {
        package let name: TopicPartition
        /// The preferred leader first.
        package fileprivate(set) var replicas: [Int32]
        package let before: [Int32]
        package var bytes: Int64
        /// The bytes a second that its leader takes.
        package var traffic: Double = 0
        /// Whether balancing must leave it as it is.
        package var isFixed: Bool = false
        /// Brokers to which balancing must not give a replica back, and those to which it must not give the lead back.
        package var formerReplicas: [Int32] = []
        package var formerLeaders: [Int32] = []

        package init(_ name: TopicPartition, on replicas: [Int32], bytes: Int64 = 0) {
            self.name = name
            self.replicas = replicas
            before = replicas
            self.bytes = bytes
        }
    }

    package private(set) var brokers: [Int32: Broker]
    package private(set) var partitions: [Partition]

    /// A layout as it is now.
    ///
    /// Replicas on other brokers than these stay where they are.
    package init(brokers: [Broker], partitions: [Partition]) {
        self.brokers = Dictionary(brokers.map { ($0.id, $0) }) { first, _ in first }
        self.partitions = partitions
        for partition in partitions { count(partition, 1) }
    }

    /// The partitions that are to have other replicas, or another order of them.
    package var moves: [Partition] { partitions.filter { $0.replicas != $0.before } }

    private mutating func count(_ partition: Partition, _ sign: Int) {
        for broker in partition.replicas {
            brokers[broker]?.replicas += sign
            brokers[broker]?.bytes += Int64(sign) * partition.bytes
        }
        if let first = partition.replicas.first { brokers[first]?.leaders += sign }
    }

    /// Puts a partition on other brokers.
    package mutating func place(_ index: Int, on replicas: [Int32]) {
        let partition = partitions[index]
        for broker in replicas
        where !partition.replicas.contains(broker) && !partition.before.contains(broker) {
            brokers[broker]?.room.take(partition.bytes)
        }
        count(partition, -1)
        partitions[index].replicas = replicas
        count(partitions[index], 1)
    }

    /// The broker that should get another replica of a partition: in a rack that has the fewest, with the emptiest
    /// disk, with the fewest replicas.
    ///
    /// One in maintenance is the last resort in such racks, and one that is leaving, is cordoned or has no room gets none.
    func bestBroker(for partition: Partition, insteadOf leaving: Int32? = nil) -> Int32? {
        let racks = partition.replicas.filter { $0 != leaving }.compactMap { brokers[$0]?.rack }
        func rank(_ broker: Broker) -> (Int, Int, Double, Int, Int32) {
            let sharing = broker.rack.map { rack in racks.count { $0 == rack } } ?? 0
            return (
                sharing, broker.mode == .active ? 0 : 1, broker.fullness, broker.replicas, broker.id
            )
        }
        return candidates(for: partition).filter { $0.room.fits(partition.bytes) }
            .min { rank($0) < rank($1) }?.id
    }

    /// The brokers that could get another replica of a partition, if they have the room.
    package func candidates(for partition: Partition) -> [Broker] {
        brokers.values.filter { $0.takesReplicas && !partition.replicas.contains($0.id) }
    }
}

extension ClusterLayout {
    /// Gives partitions so many replicas, as far as there are brokers with room.
    ///
    /// Where these are others than before, the leaders are spread evenly. Of too many replicas the last ones go.
    package mutating func replicate(
        times factor: Int, where isChosen: (Partition) -> Bool = { _ in true }
    ) {
        let changing = partitions.indices.filter { index in
            partitions[index].replicas.count != factor && isChosen(partitions[index])
        }
        for index in changing {
            place(index, on: Array(partitions[index].replicas.prefix(factor)))
            while partitions[index].replicas.count < factor,
                let broker = bestBroker(for: partitions[index])
            {
                place(index, on: partitions[index].replicas + [broker])
            }
        }
        spreadLeaders(of: changing)
    }

    /// Takes all replicas from brokers, which get no others.
    ///
    /// - Returns: the partitions for which no other broker with room is left; they stay.
    package mutating func vacate(_ leaving: [Int32]) -> [TopicPartition] {
        for broker in leaving { brokers[broker] = nil }
        return Set(leaving.flatMap { move(from: $0) }).sorted()
    }

    private mutating func move(from leaving: Int32) -> [TopicPartition] {
        var stuck: [TopicPartition] = []
        let moving = partitions.indices.filter { partitions[$0].replicas.contains(leaving) }
        for index in moving.sorted(by: { partitions[$0].bytes > partitions[$1].bytes }) {
            guard let broker = bestBroker(for: partitions[index], insteadOf: leaving) else {
                stuck.append(partitions[index].name)
                continue
            }
            place(index, on: partitions[index].replicas.map { $0 == leaving ? broker : $0 })
        }
        spreadLeaders(of: moving)
        return stuck
    }

    /// Evens out how many partitions each broker leads, by the order of their replicas: no record moves.
    mutating func spreadLeaders(of indices: [Int]) {
        var isBetter = true
        while isBetter {
            isBetter = false
            for index in indices {
                let replicas = partitions[index].replicas
                guard let first = replicas.first, let present = brokers[first]?.leaders,
                    let next = replicas.filter({ brokers[$0]?.mode == .active })
                        .min(by: { leaders($0) < leaders($1) }),
                    present - leaders(next) > 1
                else { continue }
                place(index, on: [next] + replicas.filter { $0 != next })
                isBetter = true
            }
        }
    }

    private func leaders(_ broker: Int32) -> Int { brokers[broker]?.leaders ?? .max }
}
