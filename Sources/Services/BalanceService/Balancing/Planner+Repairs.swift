import ClusterMetadata

/// Moves for the sake of safety, which are made whatever they do to the balance.
extension Planner {
    /// Replaces the replicas on dead brokers, the largest first.
    mutating func replace(_ dead: [Int32]) {
        for index in places.indices.sorted(by: { partitions[$0].bytes > partitions[$1].bytes })
        where isFree[index] {
            let lost = places[index].filter { dead.contains(ids[$0]) }
            // A move needs a replica to copy. It does not end while a dead one stays, but makes its copies all the same.
            guard lost.count < places[index].count else { continue }
            for broker in lost {
                if let change = replacement(of: broker, in: index, fewerNeighboursThan: .max) {
                    make(change)
                }
            }
        }
    }

    /// Moves replicas that share a rack to racks with fewer.
    mutating func separateRacks() {
        for index in places.indices where isFree[index] {
            for broker in places[index].reversed() {
                let present = neighbours(of: broker, in: index, without: broker)
                guard present > 0,
                    let change = replacement(of: broker, in: index, fewerNeighboursThan: present)
                else { continue }
                make(change)
            }
        }
    }

    /// Returns the best new place for a replica: in the rack with the fewest other replicas, and then by gain.
    private func replacement(of broker: Int, in index: Int, fewerNeighboursThan limit: Int)
        -> Change?
    {
        var best: Change?
        var bestRank = (limit, -Double.infinity)
        for target in active where canTake(target, index) {
            let leader = places[index][0]
            let change = Change(
                partition: index, from: broker, to: target,
                leader: leader == broker ? target : leader)
            let rank = (neighbours(of: target, in: index, without: broker), -gain(of: change))
            if rank < bestRank {
                best = change
                bestRank = rank
            }
        }
        return best
    }
}
