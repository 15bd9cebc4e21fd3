import Bytes

/// Assigns partitions evenly and moves as few as possible, if all members subscribe to the same topics.
///
/// This is the common case. The work grows with the sum of partitions and members, not with their product.
func evenAssignment(
    _ subscribers: [PartitionAssignor.Subscriber], _ partitionCounts: [Uuid: Int32]
) -> [String: PartitionSet] {
    var shares = EvenShares(subscribers.sorted { $0.name < $1.name }, partitionCounts)
    shares.keep()
    shares.handOutFree()
    return shares.byMember
}

private struct EvenShares {
    private let subscribers: [PartitionAssignor.Subscriber]
    private let topics: [(id: Uuid, count: Int32)]
    private var held: [PartitionSet]
    private var counts: [Int]
    /// The partitions that a member keeps, by topic.
    private var kept: [Uuid: Set<Int32>] = [:]
    /// What each member gets at least.
    private let least: Int
    /// How many members get one partition more.
    private var longer: Int

    init(_ subscribers: [PartitionAssignor.Subscriber], _ partitionCounts: [Uuid: Int32]) {
        self.subscribers = subscribers
        topics = partitionCounts.filter { subscribers[0].topics.contains($0.key) }
            .sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
        held = Array(repeating: PartitionSet(), count: subscribers.count)
        counts = Array(repeating: 0, count: subscribers.count)
        let total = topics.reduce(0) { $0 + Int($1.count) }
        (least, longer) = total.quotientAndRemainder(dividingBy: subscribers.count)
    }

    var byMember: [String: PartitionSet] {
        Dictionary(uniqueKeysWithValues: zip(subscribers.map(\.memberID), held))
    }

    /// Lets each member keep the partitions of its previous target, up to its share.
    mutating func keep() {
        let sizes = Dictionary(uniqueKeysWithValues: topics.map { ($0.id, $0.count) })
        for place in subscribers.indices {
            for (topicID, partitions) in subscribers[place].target.sorted {
                for partition in partitions where partition < sizes[topicID] ?? 0 {
                    guard hasRoom(place) else { break }
                    guard kept[topicID, default: []].insert(partition).inserted else { continue }
                    give(partition, of: topicID, to: place)
                }
            }
        }
    }

    /// What nobody keeps goes to the members whose shares are not full, one after the other.
    mutating func handOutFree() {
        var place = 0
        for (topicID, count) in topics {
            let kept = kept[topicID] ?? []
            for partition in 0..<count where !kept.contains(partition) {
                while !hasRoom(place) { place += 1 }
                give(partition, of: topicID, to: place)
            }
        }
    }

    private func hasRoom(_ place: Int) -> Bool {
        counts[place] < least || counts[place] == least && longer > 0
    }

    private mutating func give(_ partition: Int32, of topicID: Uuid, to place: Int) {
        held[place].insert(partition, of: topicID)
        counts[place] += 1
        if counts[place] > least { longer -= 1 }
    }
}
