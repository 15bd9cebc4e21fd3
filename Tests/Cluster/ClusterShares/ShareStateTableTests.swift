import Bytes
import KafkaProtocol
import Testing
@testable import ClusterShares

@Suite struct ShareStateTableTests {
    private let key = SharePartitionKey(groupID: "g", topicID: Uuid(high: 1, low: 1), partition: 0)
    private var table = ShareStateTable()

    @discardableResult
    private mutating func call(
        _ kind: ShareStateCall.Kind, leader: Int32 = 0, epoch: Int32 = 1, start: Int64 = -1,
        finished: Int32 = 0
    ) -> ShareStateAnswer {
        let state = ShareState(
            stateEpoch: epoch, startOffset: start, deliveryCompleteCount: finished)
        let (answer, record) = table.decide(
            .init(kind, key, leaderEpoch: leader, state: state), exists: true)
        if let record { table.apply(table.effect(of: record, at: .zero), to: key) }
        return answer
    }

    @Test mutating func `late copies of a write and of an initialization change nothing`() {
        call(.initialize)
        call(.write, start: 9, finished: 2)
        call(.write, start: 4, finished: 7)
        call(.initialize)
        let state = call(.read).state
        #expect(state == ShareState(stateEpoch: 1, startOffset: 9, deliveryCompleteCount: 2))
    }

    @Test mutating func `older leaders and older state epochs are fenced, also after a reset`() {
        call(.initialize)
        call(.read, leader: 5)
        call(.initialize, epoch: 2, start: 3)
        let answers = [
            call(.write, leader: 4, epoch: 2), call(.write, leader: 5), call(.initialize),
        ]
        #expect(answers.map(\.code) == [.fencedLeaderEpoch, .fencedStateEpoch, .fencedStateEpoch])
    }

    @Test mutating func `every read has a record, so that a deposed coordinator cannot answer it`()
    {
        call(.initialize)
        call(.read)
        #expect(table.decide(.init(.read, key, leaderEpoch: 0), exists: true).1 != nil)
    }

    @Test
    mutating func `an update without its snapshot makes no state, and a deletion leaves none`() {
        #expect(table.effect(of: .init(kind: .update, key: key), at: .zero).entry == nil)
        call(.initialize)
        #expect(table.byteCount > 0)
        call(.delete)
        #expect(table.byteCount == 0)
    }
}
