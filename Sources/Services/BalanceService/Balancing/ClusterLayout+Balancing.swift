package import ClusterMetadata

extension ClusterLayout {
    /// Separates replicas that share a rack, then evens out disk use, traffic, and the numbers of replicas and leaders.
    ///
    /// Brokers within `tolerance` of their share are left alone. No partition changes its number of replicas or shares
    /// a rack more than before. Only active brokers receive anything, and only as much as they have room for. With
    /// `countsExactly`, the tolerance applies only to disk use and traffic.
    ///
    /// - Returns: the brokers that would get more if they had the room, by ascending id.
    @discardableResult
    package mutating func balance(tolerance: Double = 0.1, countsExactly: Bool = false) -> [Int32] {
        plan(by: { Planner($0, tolerance: tolerance, countsExactly: countsExactly) }) { planner in
            planner.separateRacks()
            planner.even()
        }
    }

    /// Replaces the replicas of brokers that are not in the layout, where another replica is left and there is room.
    ///
    /// - Returns: the brokers that would get more if they had the room, by ascending id.
    @discardableResult
    package mutating func replace(dead: [Int32]) -> [Int32] {
        plan(by: { Planner($0, tolerance: 0, dead: dead) }) { $0.replace(dead) }
    }

    /// Runs a search and adopts its result.
    ///
    /// If some broker is short of room, a second search without disk limits shows which brokers would have got more.
    private mutating func plan(
        by makePlanner: (ClusterLayout) -> Planner, _ search: (inout Planner) -> Void
    ) -> [Int32] {
        var planner = makePlanner(self)
        search(&planner)
        adopt(planner)
        let largest = partitions.map(\.bytes).max() ?? 0
        guard brokers.values.contains(where: { !$0.room.fits(largest) }) else { return [] }
        var unlimited = makePlanner(self)
        unlimited.ignoreRoom()
        search(&unlimited)
        var short: Set<Int32> = []
        for (partition, places) in zip(partitions, unlimited.places) {
            for id in places.map({ unlimited.ids[$0] })
            where !partition.replicas.contains(id)
                && brokers[id]?.room.fits(partition.bytes) == false
            {
                short.insert(id)
            }
        }
        return short.sorted()
    }

    private mutating func adopt(_ planner: Planner) {
        for index in partitions.indices {
            let old = partitions[index].replicas
            let new = planner.places[index].map { planner.ids[$0] }
            if old.first != new.first || !new.allSatisfy(old.contains) { place(index, on: new) }
        }
    }
}
