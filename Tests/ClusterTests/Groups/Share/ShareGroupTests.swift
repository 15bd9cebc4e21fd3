import Bytes
import Syscalls
import Testing
@testable import ClusterGroups

@Suite struct ShareGroupTests {
    private static let topic = Uuid(high: 1, low: 1)
    private let topics = TopicDirectory(
        topic: { _ in (Self.topic, 2) }, name: { _ in "t" }, matching: { _ in nil })
    private let both = PartitionSet([(Self.topic, [0, 1])])

    private func join(_ group: inout ShareGroup) throws -> (
        assigned: PartitionSet?, order: ShareStateOrder?
    ) {
        var request = ConsumerHeartbeat()
        (request.memberID, request.topicNames) = ("m", ["t"])
        let answer = try group.heartbeat(request, topics: topics, now: Instant(nanoseconds: 0))
        return (answer.assignment, group.orderMissingState(topics))
    }

    @Test
    func `only initialized partitions are assigned, and the next coordinator orders the rest`()
        throws
    {
        var group = ShareGroup(id: "g")
        let (first, second) = (try join(&group), try join(&group))
        #expect(first.assigned == PartitionSet() && second.order == nil)
        let done = PartitionSet([(Self.topic, [1])])
        group.complete(try #require(first.order), for: done)

        var loaded: [String: ShareGroup] = [:]
        for record in group.roster.takeRecords() { loaded.replay(.roster(record), of: "g") }
        loaded.replay(.partitions(SharedPartitions(group.partitions.value)), of: "g")
        var next = try #require(loaded["g"])
        next.roster.beginService(now: Instant(nanoseconds: 0))
        let again = try join(&next)
        #expect(again.assigned == done)
        #expect(again.order?.partitions == both.subtracting(done))
    }

    @Test func `a topic is remembered until all of its state is deleted`() throws {
        var group = ShareGroup(id: "g")
        _ = try group.order(.reset(both), topics)
        for done in [PartitionSet([(Self.topic, [1])]), both] {
            group.hasOrder = false
            let order = try group.order(.delete(nil), topics)
            #expect(order?.partitions == both)
            group.complete(try #require(order), for: done)
        }
        #expect(group.partitions == SharedPartitions())
    }
}
