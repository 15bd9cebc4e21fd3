import Syscalls
import Testing

@testable import ClusterGroups
@testable import ClusterFixtures

@Suite struct ClassicGroupRecordsTests {
    @Test func `a group that was loaded knows its members`() throws {
        let now = Instant(nanoseconds: 0)
        var group = ClassicGroup(id: "g", settings: .init())
        _ = try group.join(
            CoordinatedWorld.request("a"), ticket: GroupTicket(rawValue: 1), now: now,
            wallTime: Timestamp(rawValue: 0))
        var sync = SyncRequest()
        sync.memberID = "a-1"
        sync.generation = 1
        _ = try group.sync(
            sync, ticket: GroupTicket(rawValue: 2), now: now, wallTime: Timestamp(rawValue: 0))
        var loaded = ClassicGroup(id: "g", settings: .init(), loaded: group.record, now: now)
        #expect(loaded.member("a-1") != nil)
        try loaded.heartbeat(memberID: "a-1", instanceID: nil, generation: 1, now: now)
    }
}
