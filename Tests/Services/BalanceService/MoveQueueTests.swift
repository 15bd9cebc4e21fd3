import ClusterController
import ClusterMetadata
import Testing

@testable import BalanceService

struct MoveQueueTests {
    private let moves = (0..<3).map { BalancerWorld.move($0, to: [2]) }

    @Test func `no more partitions are copied at a time than the setting allows`() throws {
        var cluster = try BalancerWorld(settings: ["strom.balance.max.moves": "2"])
        cluster.report()
        var queue = MoveQueue(waiting: moves[...])
        #expect(try cluster.begin(&queue) == [0, 1])
        #expect(try cluster.begin(&queue) == [])
        #expect(queue.waiting.count == 1)
        #expect(BalancerMoves(in: cluster.image).targets[BalancerWorld.key(1)] == [2])
    }

    @Test func `a move is dropped if it is outdated, or earlier ones have taken the room`() throws {
        var cluster = try BalancerWorld()
        cluster.report(room: DiskRoom.footprint(of: 8 << 20))
        var queue = MoveQueue(waiting: [BalancerWorld.move(0, from: [3], to: [2])] + moves[1...])
        #expect(try cluster.begin(&queue) == [1])
        #expect(queue.waiting.isEmpty)
    }

    @Test(arguments: [false, true])
    func `a running move is cancelled only if it must end`(mustEnd: Bool) throws {
        var cluster = try BalancerWorld()
        cluster.report()
        var queue = MoveQueue(waiting: moves[..<1])
        #expect(try cluster.begin(&queue) == [0])
        let own = try cluster.decide { MoveQueue.tidy(&$0, rate: nil) { _ in mustEnd } }
        #expect(own.targets.isEmpty == mustEnd)
        let replicas = cluster.image.topics[partition: BalancerWorld.key(0)]?.replicas
        #expect(replicas == (mustEnd ? [1] : [2, 1]))
    }
}
