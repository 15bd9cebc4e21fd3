import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata

@Suite struct LeaderElectionTests {
    private func partition(isr: [Int32], leader: Int32, eligible: [Int32] = []) -> PartitionImage {
        PartitionImage(
            replicas: [1, 2, 3], isr: isr, leader: leader, leaderEpoch: LeaderEpoch(rawValue: 0),
            partitionEpoch: 0, directories: [], eligibleLeaderReplicas: eligible)
    }

    private func elect(
        in partition: PartitionImage, live: Set<Int32>, unclean: Bool = false,
        prefersFirst: Bool = false
    ) -> PartitionImage {
        LeaderElection(
            canLead: live.contains, prefersFirst: prefersFirst, allowsUnclean: { unclean }
        ).result(of: partition, from: partition)
    }

    @Test func `who leads goes on, else the first replica in sync leads, else nobody`() {
        #expect(elect(in: partition(isr: [3, 2, 1], leader: 2), live: [1, 2, 3]).leader == 2)
        #expect(elect(in: partition(isr: [3, 2, 1], leader: 2), live: [1, 3]).leader == 1)
        #expect(elect(in: partition(isr: [3, 2], leader: 2), live: [1, 3]).leader == 3)
        #expect(elect(in: partition(isr: [2], leader: 2), live: [1, 3]).leader == -1)
    }

    @Test func `one that may lack records leads only where that is allowed, and then alone`() {
        let next = elect(in: partition(isr: [2], leader: 2), live: [1, 3], unclean: true)
        #expect(next.leader == 1)
        #expect(next.isr == [1])
        #expect(next.leaderRecoveryState == 1)
        let clean = elect(in: partition(isr: [2, 3], leader: 2), live: [1, 3], unclean: true)
        #expect(clean.leader == 3)
        #expect(clean.isr == [2, 3])
        #expect(clean.leaderRecoveryState == 0)
    }

    @Test func `with nobody in sync an eligible replica leads`() {
        let next = elect(in: partition(isr: [], leader: -1, eligible: [3]), live: [1, 3])
        #expect(next.leader == 3)
        #expect(next.isr == [3])
        #expect(next.eligibleLeaderReplicas.isEmpty)
    }

    @Test func `the first replica takes over only where that is asked for, and it is in sync`() {
        let led = partition(isr: [3, 2, 1], leader: 2)
        #expect(elect(in: led, live: [1, 2, 3], prefersFirst: true).leader == 1)
        #expect(elect(in: led, live: [2, 3], prefersFirst: true).leader == 2)
        let behind = partition(isr: [3, 2], leader: 2)
        #expect(elect(in: behind, live: [1, 2, 3], prefersFirst: true).leader == 2)
    }

    @Test func `a demoted broker leads only where no other replica in sync can`() {
        func leader(isr: [Int32], after leader: Int32, demoted: [Int32], prefersFirst: Bool)
            -> Int32
        {
            let election = LeaderElection(
                canLead: { _ in true }, prefersFirst: prefersFirst, demoted: demoted,
                allowsUnclean: { true })
            let partition = partition(isr: isr, leader: leader)
            return election.result(of: partition, from: partition).leader
        }
        #expect(leader(isr: [1, 2, 3], after: -1, demoted: [1], prefersFirst: false) == 2)
        #expect(leader(isr: [1], after: -1, demoted: [1], prefersFirst: false) == 1)
        #expect(leader(isr: [1, 2, 3], after: 3, demoted: [1], prefersFirst: true) == 3)
        #expect(leader(isr: [1, 3], after: 1, demoted: [1], prefersFirst: true) == 3)
        #expect(leader(isr: [1, 3], after: 3, demoted: [1, 3], prefersFirst: true) == 3)
    }

    @Test func `the last one in sync stays so, and nobody leads without it`() {
        let election = LeaderElection(canLead: { $0 != 1 }, allowsUnclean: { false })
        let last = partition(isr: [1], leader: 1)
        let next = election.result(of: last.withoutInSync(1), from: last)
        #expect(next.isr == [1])
        #expect(next.leader == -1)
        let two = partition(isr: [1, 2], leader: 1)
        #expect(election.result(of: two.withoutInSync(1), from: two).isr == [2])
    }

    /// An election that keeps the eligible leaders, with two replicas to be in sync.
    private func election(
        live: Set<Int32>, unclean: Bool = false, doubts: Set<Int32> = []
    ) -> LeaderElection {
        var election = LeaderElection(canLead: live.contains, allowsUnclean: { unclean })
        election.minInSync = { min(2, $0.replicas.count) }
        election.hasDoubts = doubts.contains
        return election
    }

    @Test func `who leaves a set that is too small stays eligible, until the set is large enough`()
    {
        let full = partition(isr: [1, 2, 3], leader: 1)
        let two = election(live: [1, 2]).result(of: full.withoutInSync(3), from: full)
        #expect(two.isr == [1, 2])
        #expect(two.eligibleLeaderReplicas == [])
        let one = election(live: [1]).result(of: two.withoutInSync(2), from: two)
        #expect(one.isr == [1])
        #expect(one.eligibleLeaderReplicas == [2])
        #expect(one.leader == 1)
        let none = election(live: []).result(of: one.withoutInSync(1), from: one)
        #expect(none.isr == [])
        #expect(none.eligibleLeaderReplicas == [1, 2])
        #expect(none.leader == -1)
        #expect(none.lastKnownEligibleLeaders == [1])

        #expect(election(live: [3]).result(of: none, from: none) == none)
        let back = election(live: [2, 3]).result(of: none, from: none)
        #expect(back.leader == 2)
        #expect(back.isr == [2])
        #expect(back.eligibleLeaderReplicas == [1])
        #expect(back.lastKnownEligibleLeaders == [])
        #expect(back.leaderRecoveryState == 0)
        var grown = back
        grown.isr = [2, 3]
        #expect(election(live: [2, 3]).result(of: grown, from: back).eligibleLeaderReplicas == [])
    }

    @Test func `with no eligible leader the last one leads, and is known to recover`() {
        let two = partition(isr: [1, 2], leader: 1)
        let one = election(live: [1], doubts: [2]).result(of: two.withoutInSync(2), from: two)
        #expect(one.isr == [1])
        #expect(one.eligibleLeaderReplicas == [])
        let none = election(live: [], doubts: [1]).result(of: one.withoutInSync(1), from: one)
        #expect(none.isr == [])
        #expect(none.eligibleLeaderReplicas == [])
        #expect(none.leader == -1)
        #expect(election(live: [2, 3]).result(of: none, from: none).leader == -1)
        let back = election(live: [1, 2, 3]).result(of: none, from: none)
        #expect(back.leader == 1)
        #expect(back.isr == [1])
        #expect(back.leaderRecoveryState == 1)
        #expect(election(live: [2], unclean: true).result(of: none, from: none).leader == 2)
    }
}
