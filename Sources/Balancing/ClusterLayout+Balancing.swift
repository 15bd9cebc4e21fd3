package import ClusterMetadata

extension ClusterLayout {
    /// Parts replicas that share a rack, and evens out disks, the traffic of leaders, and the numbers of both.
    ///
    /// Brokers within `tolerance` of their share are left alone. No partition changes its number of replicas or
    /// shares a rack more than before, only active brokers get anything, and none gets more than its room.
    /// With `countsExactly`, the tolerance is only for disks and traffic.
    package mutating func balance(tolerance: Double = 0.1, countsExactly: Bool = false) {
        var planner = Planner(self, tolerance: tolerance, countsExactly: countsExactly)
        planner.separateRacks()
        planner.even()
        adopt(planner)
    }

    /// Replaces the replicas of brokers that are not in the layout, where another replica is left and there is room.
    package mutating func replace(dead: [Int32]) {
        var planner = Planner(self, tolerance: 0, dead: dead)
        planner.replace(dead)
        adopt(planner)
    }

    private mutating func adopt(_ planner: Planner) {
        for index in partitions.indices {
            let (old, new) = (
                partitions[index].replicas, planner.places[index].map { planner.ids[$0] }
            )
            if old.first != new.first || !new.allSatisfy(old.contains) { place(index, on: new) }
        }
    }
}
