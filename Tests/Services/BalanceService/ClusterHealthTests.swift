import ClusterController
import ClusterMetadata
import Testing

@testable import BalanceService

struct ClusterHealthTests {
    @Test func `nothing moves while a broker's report is missing or old`() throws {
        var cluster = try BalancerWorld()
        cluster.report([1, 2])
        #expect(cluster.health().obstacle == "node 3 has not reported its load")
        cluster.report([3])
        #expect(cluster.health(atMs: 92_000).obstacle == nil)
        #expect(cluster.health(atMs: 92_001).obstacle == "node 1 has not reported its load")
    }

    @Test func `an operator's reassignment pauses balancing, and takes room on its target`() throws
    {
        var cluster = try BalancerWorld()
        cluster.report(room: DiskRoom.footprint(of: 8 << 20))
        #expect(cluster.health().degradation(in: cluster.image, without: []) == nil)
        #expect(try cluster.decide { $0.move(BalancerWorld.key(0), to: [2]) })
        let health = cluster.health()
        #expect(health.obstacle == nil)
        #expect(health.degradation(in: cluster.image, without: []) == "a reassignment is running")
        #expect(health.brokers.map { $0.room.fits(8 << 20) } == [true, false, true])
    }
}
