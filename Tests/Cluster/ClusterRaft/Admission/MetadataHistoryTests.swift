import Bytes
import KafkaProtocol
import Testing

@testable import ClusterMetadata
@testable import ClusterRaft

@Suite struct MetadataHistoryTests {
    private func birth(_ number: UInt64, at offset: Int64 = 5) -> ClusterIncarnation {
        ClusterIncarnation(id: Uuid(high: 1, low: number), offset: Offset(rawValue: offset))
    }

    private func batch(epoch: Int32, _ checksum: UInt32) -> MetadataHistory.Batch {
        MetadataHistory.Batch(epoch: LeaderEpoch(rawValue: epoch), checksum: checksum)
    }

    private func history(
        _ birth: ClusterIncarnation?, end: Int64, last: MetadataHistory.Batch? = nil
    ) -> MetadataHistory {
        MetadataHistory(birth: birth, end: Offset(rawValue: end), last: last)
    }

    /// The conflict for a node whose log has the batch at the other's end.
    private func conflict(
        _ own: MetadataHistory, _ other: MetadataHistory, leadsTo end: Int64? = nil,
        batch: MetadataHistory.Batch? = nil
    ) -> MetadataHistory.Conflict? {
        own.conflict(with: other, completeEnd: end.map { Offset(rawValue: $0) }) { _ in batch }
    }

    @Test func `clusters with different marks stay apart, also without logs`() {
        #expect(conflict(history(birth(1), end: 20), history(birth(2), end: 0)) == .otherCluster)
        #expect(conflict(history(birth(1), end: 20), history(birth(1), end: 0)) == nil)
    }

    @Test func `data without a mark takes only a mark behind its end`() {
        let old = history(nil, end: 100)
        for (offset, expected) in [(99, .otherCluster), (100, nil)]
            as [(Int64, MetadataHistory.Conflict?)]
        {
            let marked = history(birth(1, at: offset), end: 200)
            #expect(conflict(marked, old) == expected)
            #expect(conflict(old, marked) == expected)
        }
        #expect(conflict(history(birth(1), end: 20), MetadataHistory()) == nil)
    }

    @Test func `only a leader must have all that others have committed`() {
        let own = history(nil, end: 20)
        let other = history(nil, end: 30, last: batch(epoch: 2, 7))
        #expect(conflict(own, other) == nil)
        #expect(conflict(own, other, leadsTo: 29) == .diverged)
        #expect(conflict(own, other, leadsTo: 30, batch: batch(epoch: 2, 7)) == nil)
        #expect(conflict(own, other, leadsTo: 30, batch: batch(epoch: 3, 8)) == .diverged)
    }

    @Test func `other records in the same epoch and place are a conflict`() {
        let other = history(birth(1), end: 30, last: batch(epoch: 2, 7))
        for end in [20, 30, 40] as [Int64] {
            let own = history(birth(1), end: end)
            #expect(conflict(own, other, batch: batch(epoch: 2, 8)) == .diverged)
            #expect(conflict(own, other, batch: batch(epoch: 2, 7)) == nil)
            // A follower's batch that is not committed may be one that the leader has replaced.
            #expect(conflict(own, other, batch: batch(epoch: 1, 8)) == (end < 30 ? nil : .diverged))
        }
    }
}
