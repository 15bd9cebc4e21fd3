import SimulationCore
import Testing

@testable import ClusterGroups

@Suite struct MemberIndexTests {
    @Test(arguments: 0..<20 as Range<UInt64>)
    func `a member is found where the list has it`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var members: [String] = []
        var places = MemberIndex()
        for step in 0..<200 {
            switch Int.random(in: 0..<5, using: &random) {
            case 0...2: members.append("m\(step)")
            case 3 where !members.isEmpty:
                members.remove(at: Int.random(in: members.indices, using: &random))
            case 4 where !members.isEmpty:
                let place = Int.random(in: members.indices, using: &random)
                places.rename(members[place], to: "r\(step)")
                members[place] = "r\(step)"
            default: members.removeAll { $0.hasSuffix("7") }
            }
            places.follow(count: members.count) { members[$0] }
            #expect(members.indices.allSatisfy { places[members[$0]] == $0 })
            #expect(places["nobody"] == nil)
        }
    }
}
