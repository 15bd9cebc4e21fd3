import Syscalls
import Testing

@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct ReplicaFutureTimesTests {
    @Test func `a record from the future is found where retention goes by age`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        try world.create("forever", configs: [("retention.ms", "-1")])
        let now = world.now
        world.wall += 10_000
        for topic in ["t", "forever"] { try world.append(["a"], to: world.replica(topic)) }
        #expect(try world.replica("t").timestampKeepingLog(after: now) == world.now)
        #expect(try world.replica("t").timestampKeepingLog(after: world.now) == nil)
        #expect(try world.replica("forever").timestampKeepingLog(after: now) == nil)
    }
}
