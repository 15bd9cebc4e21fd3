import Bytes

/// Cuts each topic's partitions into as many runs as it has subscribers, the first ones longer by one.
///
/// All topics are cut in the same order of members, so that members with the same topics get the same
/// partition numbers of each.
func rangeAssignment(
    _ subscribers: [PartitionAssignor.Subscriber], _ partitionCounts: [Uuid: Int32]
) -> [String: PartitionSet] {
    let inOrder = subscribers.sorted { $0.name < $1.name }
    var shares = [PartitionSet](repeating: PartitionSet(), count: inOrder.count)
    let all = Array(inOrder.indices)
    let wantTheSame = inOrder.wantTheSameTopics
    for (topicID, count) in partitionCounts {
        let takers = wantTheSame ? all : all.filter { inOrder[$0].topics.contains(topicID) }
        guard !takers.isEmpty else { continue }
        let (least, longer) = Int(count).quotientAndRemainder(dividingBy: takers.count)
        var next: Int32 = 0
        for (place, taker) in takers.enumerated() where next < count {
            let end = next + Int32(place < longer ? least + 1 : least)
            shares[taker].insert(contentsOf: Set(next..<end), of: topicID)
            next = end
        }
    }
    return Dictionary(uniqueKeysWithValues: zip(inOrder.map(\.memberID), shares))
}
