import SimulationCore
import Testing
@testable import ClusterShares

@Suite struct ShareStateMergingTests {
    @Test(arguments: UInt64(0)..<50)
    func `changes in any order leave each record in its furthest state`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let stages: [(DeliveryState, Int16)] = [
            (.available, 1), (.available, 3), (.archiving, 2), (.acknowledged, 1), (.archived, 1),
            (.acknowledged, 2),
        ]
        var furthest = [Int](repeating: -1, count: 60)
        var state = ShareState()
        var start: Int64 = 0
        for _ in 0..<4 {
            var change = ShareState(startOffset: .random(in: -1...15, using: &random))
            start = max(start, change.startOffset)
            for _ in 0..<3 {
                let first = Int.random(in: 0..<50, using: &random)
                let last = first + Int.random(in: 0..<10, using: &random)
                let stage = Int.random(in: stages.indices, using: &random)
                for offset in first...last { furthest[offset] = max(furthest[offset], stage) }
                change.batches.append(
                    StateBatch(
                        firstOffset: Int64(first), lastOffset: Int64(last), state: stages[stage].0,
                        deliveryCount: stages[stage].1))
            }
            state.merge(change)
        }
        var expected: [StateBatch] = []
        for offset in Int(start)..<60 where furthest[offset] >= 0 {
            let (stage, count) = stages[furthest[offset]]
            if offset > start, furthest[offset - 1] == furthest[offset] {
                expected[expected.count - 1].lastOffset += 1
            } else {
                expected.append(
                    StateBatch(
                        firstOffset: Int64(offset), lastOffset: Int64(offset), state: stage,
                        deliveryCount: count))
            }
        }
        #expect(state.batches == expected)
    }
}
