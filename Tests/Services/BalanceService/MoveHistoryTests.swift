import ClusterController
import ClusterMetadata
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import BalanceService

struct MoveHistoryTests {
    private func restricted(by history: MoveHistory) -> ClusterLayout.Partition {
        let name = TopicPartition(topic: "t", partition: PartitionIndex(rawValue: 0))
        var partition = ClusterLayout.Partition(name, on: [2, 4])
        history.restrict(&partition, of: BalancerWorld.key(0))
        return partition
    }

    private func note(_ move: PlannedMove, at time: Int64, in history: inout MoveHistory) {
        history.note(move, at: BalancerWorld.at(time), wallTime: Timestamp(rawValue: time))
    }

    @Test func `a broker gets back neither a replica nor the lead until the move is old`() {
        var history = MoveHistory()
        note(BalancerWorld.move(0, from: [1, 2], to: [2, 3]), at: 0, in: &history)
        note(BalancerWorld.move(0, from: [2, 3], to: [2, 4]), at: 50, in: &history)
        note(BalancerWorld.move(1, from: [5], to: [6]), at: 50, in: &history)
        #expect(restricted(by: history).formerReplicas == [1, 3])
        #expect(restricted(by: history).formerLeaders == [1])
        history.forget(olderThanMs: 100, at: BalancerWorld.at(100))
        #expect(restricted(by: history).formerReplicas == [3])
        #expect(restricted(by: history).formerLeaders.isEmpty)
        #expect(history.count == 2)
    }

    @Test func `the next controller knows the moves and the downtimes`() throws {
        let cluster = try BalancerWorld()
        var history = MoveHistory()
        note(BalancerWorld.move(0, from: [1, 2], to: [2, 3]), at: 10, in: &history)
        _ = history.note(down: [3], at: BalancerWorld.at(10), wallTime: Timestamp(rawValue: 10))
        try cluster.decide { history.store(in: &$0) }
        let (now, wallTime) = (BalancerWorld.at(5000), Timestamp(rawValue: 70))
        var next = MoveHistory(in: cluster.image, maxDownMs: 99, at: now, wallTime: wallTime)
        #expect(restricted(by: next).formerReplicas == [1])
        #expect(restricted(by: next).formerLeaders == [1])
        #expect(next.note(down: [2, 3], at: now, wallTime: wallTime) == [2: 0, 3: 60])
        next = MoveHistory(in: cluster.image, maxDownMs: 50, at: now, wallTime: wallTime)
        #expect(next.note(down: [3], at: now, wallTime: wallTime) == [3: 50])
    }
}
