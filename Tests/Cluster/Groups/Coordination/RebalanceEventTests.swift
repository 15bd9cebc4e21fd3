import Syscalls
import Testing

@testable import ClusterGroups
@testable import ClusterFixtures

@Suite struct RebalanceEventTests {
    private func joined(_ group: inout ClassicGroup, _ client: String) throws {
        let request = CoordinatedWorld.request(client)
        _ = try group.join(
            request, ticket: GroupTicket(rawValue: UInt64(group.members.count)),
            now: Instant(nanoseconds: 0), wallTime: Timestamp(rawValue: 0))
    }

    @Test func `a rebalance is told from its beginning to its end, and nothing else is`() throws {
        var group = ClassicGroup(id: "g", settings: .init())
        var before: Group?
        func news() -> String? {
            defer { before = .classic(group) }
            let news = RebalanceEvent(of: "g", from: before, to: .classic(group))
            return news.map { "\($0.message) \($0.counter) \($0.count) \($0.members)" }
        }
        #expect(news() == nil)
        try joined(&group, "a")
        #expect(news() == "the members have joined generation 1 1")
        var sync = SyncRequest()
        sync.memberID = "a-1"
        sync.generation = 1
        _ = try group.sync(
            sync, ticket: GroupTicket(rawValue: 9), now: Instant(nanoseconds: 0),
            wallTime: Timestamp(rawValue: 0))
        #expect(news() == "the rebalance is complete generation 1 1")
        try group.heartbeat(
            memberID: "a-1", instanceID: nil, generation: 1, now: Instant(nanoseconds: 1))
        #expect(news() == nil)
        try joined(&group, "b")
        #expect(news() == "a rebalance has begun generation 1 2")
    }

    @Test func `a consumer group tells its epochs`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 1])
        let before = world.group
        try world.join("a", "t")
        let news = RebalanceEvent(of: "g", from: .consumer(before), to: .consumer(world.group))
        #expect(news?.counter == "epoch")
        #expect(news?.count == 1)
        #expect(RebalanceEvent(of: "g", from: .consumer(world.group), to: nil) == nil)
    }
}
