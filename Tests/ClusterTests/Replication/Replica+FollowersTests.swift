import KafkaProtocol
import LogEngine
import Simulation
import Syscalls
import Testing

@testable import Cluster

@Suite struct Replica_FollowersTests {
    @Test(arguments: [[1, 3], [1]] as [[Int32]])
    func `ST3: a leader whose sync has failed leaves the partition to the others in sync`(
        isr: [Int32]
    ) throws {
        let world = CopiedPartition(copies: 3)
        world.elect(1, isr: isr)
        let (leader, now) = (world[1].replica, world[1].network.now)
        world[1].disk.refuse(Refusal(of: [.sync], with: .inputOutput))
        try world.append("a", to: 1)
        world.settle([1])
        // As long as nobody fetches, the others may be no better off.
        #expect(leader.proposeInSync(longestLagMs: 30_000, now: now, eligible: [1, 2, 3]) == nil)
        let next = leader.note(fetchBy: 3, brokerEpoch: 3, at: .zero, ReadRequest(), now: now)
        let proposal = leader.proposeInSync(longestLagMs: 30_000, now: now, eligible: [1, 2, 3])
        #expect(next == (isr.contains(3) ? .now : nil))
        #expect(proposal?.members.map(\.id) == (isr.contains(3) ? [3] : nil))
    }
}
