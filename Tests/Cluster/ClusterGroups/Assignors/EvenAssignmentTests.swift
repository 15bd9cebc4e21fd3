import Bytes
import SimulationCore
import Testing

@testable import ClusterGroups

@Suite struct EvenAssignmentTests {
    @Test(arguments: 0..<50 as Range<UInt64>)
    func `everybody keeps what it can, as members and partitions come and go`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var targets: [String: PartitionSet] = [:]
        var topics: [Uuid: Int32] = [:]
        for _ in 0..<20 {
            let topic = Uuid(high: 1, low: UInt64.random(in: 0..<4, using: &random))
            topics[topic] = Int32.random(in: 1...9, using: &random)
            let count = Int.random(in: 1...7, using: &random)
            let members = (0..<count).map { number in
                PartitionAssignor.Subscriber(
                    name: "m\(number)", memberID: "m\(number)", topics: Set(topics.keys),
                    target: targets["m\(number)"] ?? PartitionSet())
            }
            let shares = evenAssignment(members, topics)
            let total = Int(topics.values.reduce(0, +))
            #expect(shares.values.reduce(PartitionSet()) { $0.union($1) }.count == total)
            #expect(shares.values.reduce(0) { $0 + $1.count } == total)
            for member in members {
                let share = shares[member.memberID] ?? PartitionSet()
                #expect((total / count...(total + count - 1) / count).contains(share.count))
                let there = member.target.intersection(
                    PartitionSet(topics.map { ($0.key, Array(0..<$0.value)) }))
                let kept = share.intersection(there).count
                #expect(kept >= min(there.count, total / count), "it had to give up too much")
            }
            targets = shares
        }
    }
}
