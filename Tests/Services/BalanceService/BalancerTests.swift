import ClusterMetadata
import KafkaProtocol
import Syscalls
import Testing

@testable import BalanceService

struct BalancerTests {
    /// Returns the moves that each of six steps has begun.
    private func run(_ balancer: inout Balancer, in cluster: inout BalancerWorld) throws
        -> [[PlannedMove]]
    {
        try stride(from: Int64(0), to: 180_000, by: 30_000).map { time in
            cluster.report(atMs: time)
            return try balancer.step(
                cluster.controller, cluster.reports, cluster.settings, at: BalancerWorld.at(time),
                wallTime: Timestamp(rawValue: time))
        }
    }

    @Test(arguments: ["on", "plan"])
    func `partitions move after six uneven plans in a row, and never in the mode plan`(mode: String)
        throws
    {
        var cluster = try BalancerWorld(settings: ["strom.balance": mode])
        var balancer = Balancer(epoch: LeaderEpoch(rawValue: 1))
        let begun: [Int] = try run(&balancer, in: &cluster).map(\.count)
        #expect(begun == [0, 0, 0, 0, 0, mode == "on" ? 2 : 0])
        #expect(balancer.status.state == (mode == "on" ? .moving : .planned))
    }

    @Test func `a partition that only a dead broker has does not stop the others`() throws {
        var cluster = try BalancerWorld(
            settings: ["strom.balance.replace.after.ms": "0"], more: [[4]])
        var balancer = Balancer(epoch: LeaderEpoch(rawValue: 1))
        #expect(try run(&balancer, in: &cluster).joined().map(\.from) == [[1], [1]])
    }

    @Test(arguments: [false, true])
    func `leaders return only with auto.leader.rebalance.enable`(returns: Bool) throws {
        var cluster = try BalancerWorld(more: [[2, 1]])
        var balancer = Balancer(epoch: LeaderEpoch(rawValue: 1), returnsLeaders: returns)
        cluster.report()
        _ = try balancer.step(
            cluster.controller, cluster.reports, cluster.settings, at: BalancerWorld.at(0),
            wallTime: Timestamp(rawValue: 0))
        #expect(cluster.image.topics[partition: BalancerWorld.key(3)]?.leader == (returns ? 2 : 1))
    }
}
