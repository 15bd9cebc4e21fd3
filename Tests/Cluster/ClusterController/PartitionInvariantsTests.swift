import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata

@Suite struct PartitionInvariantsTests {
    private let sound = PartitionImage(
        replicas: [1, 2, 3], isr: [1, 2], leader: 1, leaderEpoch: LeaderEpoch(rawValue: 4),
        partitionEpoch: 9, directories: [])

    private func violation(
        from before: PartitionImage, _ change: (inout PartitionImage) -> Void
    ) -> String? {
        var after = before
        after.partitionEpoch += 1
        change(&after)
        return PartitionInvariants.violation(from: before, to: after, keepsEligibleLeaders: true)
    }

    @Test func `each rule is checked`() {
        let found = [
            violation(from: sound) { $0.isr = [1, 2, 3] },
            violation(from: sound) { $0.partitionEpoch -= 1 },
            violation(from: sound) { $0.leader = 2 },
            violation(from: sound) { $0.isr = [1, 1] },
            violation(from: sound) { $0.isr = [1, 4] },
            violation(from: sound) { $0.isr = [2] },
            violation(from: sound) { $0.eligibleLeaderReplicas = [2] },
        ]
        #expect(found[0] == nil)
        #expect(Set(found).count == found.count)
    }

    @Test func `what another controller has left does not stop this one`() {
        var old = sound
        old.isr = [2, 4]
        #expect(violation(from: old) { $0.isr = [4] } == nil)
    }
}
