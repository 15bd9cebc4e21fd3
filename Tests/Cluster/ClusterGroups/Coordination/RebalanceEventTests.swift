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
            var change = GroupChange(id: "g", group: before)
            change.put(&group)
            before = change.group
            return RebalanceEvent(change).map { news in
                let causes = news.causes.map { "\($0.member?.id ?? "") \($0.kind)" }
                let progress = news.progress.map {
                    ["\($0.message) \($0.generation) \($0.members)"]
                }
                return (causes + (progress ?? [])).joined(separator: ", ")
            }
        }
        #expect(news() == nil)
        try joined(&group, "a")
        #expect(news() == "a-1 joined, the members have joined 1 1")
        var sync = SyncRequest()
        sync.memberID = "a-1"
        sync.generation = 1
        _ = try group.sync(
            sync, ticket: GroupTicket(rawValue: 9), now: Instant(nanoseconds: 0),
            wallTime: Timestamp(rawValue: 0))
        #expect(news() == "the rebalance is complete 1 1")
        try group.heartbeat(
            memberID: "a-1", instanceID: nil, generation: 1, now: Instant(nanoseconds: 1))
        #expect(news() == nil)
        try joined(&group, "b")
        #expect(news() == "b-1 joined")
    }

    @Test func `members that expire together begin one rebalance of a consumer group`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 1])
        try world.join("a", "t")
        try world.join("b", "t")
        let topics = TopicDirectory(topic: { _ in nil }, name: { _ in nil }, matching: { _ in nil })
        world.group.tick(
            topics: topics, now: world.group.nextDeadline, wallTime: Timestamp(rawValue: 0))
        var change = GroupChange(id: "g", group: nil)
        change.put(&world.group)
        let causes = try #require(RebalanceEvent(change)).causes
        #expect(causes.map(\.kind) == [.joined, .joined, .sessionExpired, .sessionExpired])
        #expect(causes.map(\.beginsRebalance) == [true, true, true, false])
        #expect(world.group.causes.isEmpty)
    }
}
