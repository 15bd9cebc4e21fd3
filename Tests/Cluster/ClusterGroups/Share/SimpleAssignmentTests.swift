import Bytes
import Testing
@testable import ClusterGroups

@Suite struct SimpleAssignmentTests {
    private let topic = Uuid(high: 1, low: 1)

    private func assign(_ count: Int32, to previous: [PartitionSet]) -> [PartitionSet] {
        SimpleAssignment(of: PartitionSet([(topic, Array(0..<count))]), previous: previous) { _ in
            Array(previous.indices)
        }.targets
    }

    @Test(arguments: [Int32(1), 2, 3, 7, 24])
    func `members and partitions stay balanced while a group grows and shrinks`(count: Int32) {
        var targets: [PartitionSet] = []
        for step in 0..<59 {
            if step < 30 {
                targets.append(PartitionSet())
            } else {
                targets.remove(at: step % targets.count)
            }
            targets = assign(count, to: targets)
            let sharing = (targets.count + Int(count) - 1) / Int(count)
            for index in 0..<count {
                #expect(targets.count { $0.contains(index, of: topic) } == sharing)
            }
            let least = sharing * Int(count) / targets.count
            #expect(targets.allSatisfy { $0.count == least || $0.count == least + 1 })
            #expect(assign(count, to: targets) == targets)
        }
    }

    @Test func `only the partitions of a new member move`() {
        let before = assign(12, to: [PartitionSet(), PartitionSet()])
        let after = assign(12, to: before + [PartitionSet()])
        #expect(zip(after, before).allSatisfy { $0.isSubset(of: $1) })
    }

    @Test func `a member loses a topic that it does not want`() {
        let all = PartitionSet([(topic, [0, 1])])
        #expect(
            SimpleAssignment(of: all, previous: [all, PartitionSet()]) { _ in [1] }.targets == [
                PartitionSet(), all,
            ])
    }
}
