import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

struct ReplicaFetcherAuditTests {
    @Test func `a partition that has dropped out of the session is copied after two audits`() throws
    {
        let world = CopiedPartition()
        world.elect(1)
        world.settle()
        let follower = world[2]
        for _ in 0..<3 { #expect(follower.fetchers.resumeNeglected().isEmpty) }
        let fetcher = try #require(
            follower.replica.state.withLock { $0.observer as? ReplicaFetcher })
        let key = PartitionKey(follower.replica)
        fetcher.state.withLock { $0.session.set(nil, for: key) }
        try world.append("a", to: 1)
        world.settle()
        #expect(follower.fetchers.resumeNeglected().isEmpty)
        #expect(try world.values() == [["a"], []])
        #expect(follower.fetchers.resumeNeglected().count == 1)
        world.settle()
        #expect(try world.values() == [["a"], ["a"]])
    }

    @Test func `a partition whose pause has just ended is not neglected`() throws {
        let world = CopiedPartition()
        world.elect(1)
        world.settle()
        let follower = world[2]
        let fetcher = try #require(
            follower.replica.state.withLock { $0.observer as? ReplicaFetcher })
        let key = PartitionKey(follower.replica)
        let now = fetcher.context.clock()
        for _ in 0..<3 {
            fetcher.state.withLock { state in
                state.session.set(nil, for: key)
                state.paused[key] = now
                state.audit.time = now.advanced(byMilliseconds: -1000)
            }
            #expect(follower.fetchers.resumeNeglected().isEmpty)
        }
    }

    @Test func `a withheld partition is not neglected`() {
        let world = CopiedPartition()
        world.elect(1)
        world[2].fetchers.withhold([PartitionKey(world[2].replica)])
        world.settle()
        for _ in 0..<3 { #expect(world[2].fetchers.resumeNeglected().isEmpty) }
    }
}
