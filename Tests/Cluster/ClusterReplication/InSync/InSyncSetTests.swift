import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterReplication

@Suite struct InSyncSetTests {
    private func instant(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    /// A partition on brokers 1 to 3 that 1 leads.
    private func set(members: [Int32]) -> InSyncSet {
        var set = InSyncSet()
        set.applyPartitionChange(
            members, partitionEpoch: 1, replicas: [1, 2, 3], leader: 1, isNewEpoch: true)
        return set
    }

    private func note(
        _ set: inout InSyncSet, _ id: Int32, end: Int64, of leaderEnd: Int64, at time: Int64 = 0
    ) {
        let isKnown = set.note(
            id, brokerEpoch: 10 + Int64(id), end: Offset(rawValue: end),
            leaderEnd: Offset(rawValue: leaderEnd), at: instant(time))
        #expect(isKnown)
    }

    @Test func `a record is committed when every member has it`() {
        var set = set(members: [1, 2, 3])
        #expect(set.replicatedEnd(own: Offset(rawValue: 9)) == .zero)
        note(&set, 2, end: 7, of: 9)
        #expect(set.replicatedEnd(own: Offset(rawValue: 9)) == .zero)
        note(&set, 3, end: 5, of: 9)
        #expect(set.replicatedEnd(own: Offset(rawValue: 9)) == Offset(rawValue: 5))
        #expect(set.replicatedEnd(own: Offset(rawValue: 4)) == Offset(rawValue: 4))
    }

    @Test func `a follower that fetches before the leader hears of it can join afterwards`() {
        var set = set(members: [1, 2, 3])
        let end = Offset(rawValue: 9)
        let isKnown = set.note(4, brokerEpoch: 14, end: end, leaderEnd: end, at: instant(0))
        #expect(!isKnown)
        #expect(!set.canJoin(4, highWatermark: end, epochStart: .zero))
        set.applyPartitionChange(
            [1, 2, 3], partitionEpoch: 2, replicas: [1, 2, 3, 4], leader: 1, isNewEpoch: false)
        #expect(set.canJoin(4, highWatermark: end, epochStart: .zero))
    }

    @Test func `records wait for both sets until the controller answers`() {
        var set = set(members: [1, 2])
        note(&set, 2, end: 9, of: 9)
        note(&set, 3, end: 6, of: 9)
        #expect(set.replicatedEnd(own: Offset(rawValue: 9)) == Offset(rawValue: 9))
        set.propose([1, 2, 3], highWatermark: .zero)
        #expect(set.proposal?.map(\.epoch) == [-1, 12, 13])
        #expect(set.replicatedEnd(own: Offset(rawValue: 9)) == Offset(rawValue: 6))
        set.withdrawProposal()
        #expect(set.replicatedEnd(own: Offset(rawValue: 9)) == Offset(rawValue: 9))
        // A follower that is to leave counts until the controller has confirmed it.
        note(&set, 2, end: 9, of: 20)
        set.propose([1], highWatermark: .zero)
        #expect(set.replicatedEnd(own: Offset(rawValue: 20)) == Offset(rawValue: 9))
        set.confirm([1], partitionEpoch: 2)
        #expect(set.replicatedEnd(own: Offset(rawValue: 20)) == Offset(rawValue: 20))
        // What was true before does not come back.
        set.confirm([1, 2], partitionEpoch: 1)
        #expect(set.members == [1])
    }

    @Test func `a follower joins with all that is committed and all that the epoch began with`() {
        var set = set(members: [1])
        func canJoin(_ set: InSyncSet) -> Bool {
            set.canJoin(2, highWatermark: Offset(rawValue: 5), epochStart: Offset(rawValue: 8))
        }
        #expect(!canJoin(set))
        note(&set, 2, end: 7, of: 9)
        #expect(!canJoin(set))
        note(&set, 2, end: 8, of: 9)
        #expect(canJoin(set))
        set.propose([1, 2], highWatermark: .zero)
        #expect(!canJoin(set))
    }

    @Test func `a member must fetch again after a fetch that came late`() {
        var set = set(members: [1, 2])
        let end = Offset(rawValue: 9)
        note(&set, 2, end: 9, of: 9)
        note(&set, 2, end: 3, of: 9)
        #expect(set.standing(of: 2, at: end) == .mustFetch)
        note(&set, 2, end: 9, of: 9)
        #expect(set.standing(of: 2, at: end) == .member)
    }

    @Test func `a follower that was taken out joins only with its next fetch`() {
        var set = set(members: [1, 2])
        let end = Offset(rawValue: 9)
        note(&set, 2, end: 9, of: 9)
        set.confirm([1], partitionEpoch: 2)
        #expect(set.standing(of: 2, at: end) == .mustFetch)
        #expect(!set.canJoin(2, highWatermark: end, epochStart: .zero))
        note(&set, 2, end: 9, of: 9)
        #expect(set.standing(of: 2, at: end) == .outside)
        #expect(set.canJoin(2, highWatermark: end, epochStart: .zero))
    }

    @Test func `a member leaves after it was behind for too long`() {
        var set = set(members: [1, 2, 3])
        func laggards(_ end: Int64, at time: Int64) -> [Int32] {
            set.laggards(leaderEnd: Offset(rawValue: end), maxLagMs: 100, at: instant(time))
        }
        // Nobody has fetched yet: the time begins with the first look.
        #expect(laggards(10, at: 1000).isEmpty)
        note(&set, 2, end: 10, of: 10, at: 1050)
        #expect(laggards(10, at: 1150) == [3])
        // Under load a follower never has everything, but keeps up.
        note(&set, 2, end: 10, of: 20, at: 1100)
        note(&set, 2, end: 20, of: 30, at: 1190)
        #expect(laggards(40, at: 1200) == [3])
        #expect(laggards(40, at: 1251) == [2, 3])
        // A member that has everything stays, however long nothing was written.
        note(&set, 3, end: 40, of: 40, at: 1260)
        #expect(laggards(40, at: 9999) == [2])
    }
}
