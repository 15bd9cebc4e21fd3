import Bytes

/// The assignor of share groups: every member gets work, and every partition as many members as the others.
///
/// Topics with the same subscribers are spread together. Members keep what they have, as far as the balance allows.
///
/// Source: KIP-932; `SimpleAssignor` of Kafka 4.2.
struct SimpleAssignment {
    private struct Partition: Hashable {
        let topicID: Uuid
        let index: Int32
    }

    /// What each member is to have, in the order of `previous`.
    private(set) var targets: [PartitionSet]
    private let previous: [PartitionSet]

    /// `subscribers` gives the places in `previous` of the members that want a topic.
    init(of partitions: PartitionSet, previous: [PartitionSet], subscribers: (Uuid) -> [Int]) {
        self.previous = previous
        targets = previous.map { _ in PartitionSet() }
        var pools: [[Int]: [Partition]] = [:]
        for (topicID, indexes) in partitions.sorted {
            pools[subscribers(topicID), default: []] += indexes.map {
                Partition(topicID: topicID, index: $0)
            }
        }
        for (members, pool) in pools where !members.isEmpty { spread(pool, over: members) }
    }

    private mutating func spread(_ pool: [Partition], over members: [Int]) {
        let sharing = (members.count + pool.count - 1) / pool.count
        let least = sharing * pool.count / members.count
        // So many members get one partition more.
        var extras = sharing * pool.count % members.count
        var vacancies = Dictionary(uniqueKeysWithValues: pool.map { ($0, sharing) })
        var counts = members.map { _ in 0 }

        func offer(_ partition: Partition, to place: Int, upTo most: Int) {
            guard counts[place] < most, counts[place] < least || extras > 0,
                vacancies[partition, default: 0] > 0,
                !targets[members[place]].contains(partition.index, of: partition.topicID)
            else { return }
            if counts[place] == least { extras -= 1 }
            counts[place] += 1
            vacancies[partition]? -= 1
            targets[members[place]].insert(partition.index, of: partition.topicID)
        }

        let held = members.map { previous[$0].sorted }
        for most in least...least + 1 {
            for place in members.indices {
                for (topicID, indexes) in held[place] {
                    for index in indexes {
                        offer(Partition(topicID: topicID, index: index), to: place, upTo: most)
                    }
                }
            }
        }
        // Assign the rest round-robin, so that the partitions of a topic reach many members.
        for most in least...least + 1 {
            var queue = members.indices.filter { counts[$0] < most }[...]
            for partition in pool {
                for _ in 0..<queue.count {
                    guard vacancies[partition] != 0, let place = queue.popFirst() else { break }
                    offer(partition, to: place, upTo: most)
                    if counts[place] < most { queue.append(place) }
                }
            }
        }
    }
}
