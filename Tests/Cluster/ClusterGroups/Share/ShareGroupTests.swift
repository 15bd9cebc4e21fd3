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
        assigned: PartitionSet?, plan: ShareStatePlan?
    ) {
        var request = ConsumerHeartbeat()
        request.memberID = "m"
        request.topicNames = ["t"]
        let answer = try group.heartbeat(request, topics: topics, now: Instant(nanoseconds: 0))
        return (answer.assignment, group.planMissingState(topics, at: Timestamp(rawValue: 5)))
    }

    @Test
    func `only initialized partitions are assigned, and the next coordinator orders the rest`()
        throws
    {
        var group = ShareGroup(id: "g")
        let first = try join(&group)
        let second = try join(&group)
        #expect(first.assigned == PartitionSet())
        #expect(second.plan == nil)
        let done = PartitionSet([(Self.topic, [1])])
        group.complete(try #require(first.plan), for: done)

        var loaded: [String: ShareGroup] = [:]
        for record in group.roster.takeRecords() { loaded.replay(.roster(record), of: "g") }
        loaded.replay(.partitions(SharedPartitions(group.partitions.value)), of: "g")
        var next = try #require(loaded["g"])
        next.roster.beginService(now: Instant(nanoseconds: 0))
        let again = try join(&next)
        #expect(again.assigned == done)
        #expect(again.plan?.partitions == both.subtracting(done))
    }

    @Test func `a topic is remembered until all of its state is deleted`() throws {
        var group = ShareGroup(id: "g")
        _ = try group.plan(.reset(both), topics)
        for done in [PartitionSet([(Self.topic, [1])]), both] {
            group.hasPlan = false
            let plan = try group.plan(.delete(nil), topics)
            #expect(plan?.partitions == both)
            group.complete(try #require(plan), for: done)
        }
        #expect(group.partitions == SharedPartitions())
    }

    private static func directory(partitionCount: Int32?) -> TopicDirectory {
        TopicDirectory(
            topic: { _ in partitionCount.map { (topic, $0) } }, name: { _ in "t" },
            matching: { _ in nil })
    }

    @Test func `the next coordinator knows the time of a subscription whose plan has failed`()
        throws
    {
        var group = ShareGroup(id: "g")
        #expect(try join(&group).plan?.subscribedMs == [:])
        group.hasPlan = false
        group.partitions = SharedPartitions(group.partitions.value)
        let plan = group.planMissingState(topics, at: Timestamp(rawValue: 9))
        #expect(plan?.subscribedMs == [Self.topic: 5])
        group.complete(try #require(plan), for: both)
        #expect(group.partitions.subscribedMs.isEmpty)
    }

    @Test func `a deletion that has failed is left to be finished`() throws {
        var group = ShareGroup(id: "g")
        let reset = try group.plan(.reset(both), topics)
        group.complete(try #require(reset), for: both)
        group.hasPlan = false
        let deletion = try group.plan(.delete([Self.topic]), topics)
        #expect(group.unfinishedDeletions.isEmpty)
        group.complete(try #require(deletion), for: PartitionSet())
        group.hasPlan = false
        #expect(group.unfinishedDeletions == [Self.topic])
    }

    @Test func `only partitions that a reset has not seen count as added, also after a failure`()
        throws
    {
        var group = ShareGroup(id: "g")
        let first = PartitionSet([(Self.topic, [0])])
        let reset = try group.plan(.reset(first), topics)
        group.complete(try #require(reset), for: first)
        group.hasPlan = false
        #expect(!group.lacksState(topics))
        for _ in 0..<2 {
            let plan = group.planMissingState(
                Self.directory(partitionCount: 3), at: Timestamp(rawValue: 5))
            #expect(plan?.partitions == PartitionSet([(Self.topic, [2])]))
            #expect(plan?.added == plan?.partitions)
            group.complete(try #require(plan), for: PartitionSet())
            group.hasPlan = false
            group.partitions = SharedPartitions(group.partitions.value)
        }
    }

    @Test func `a topic that is younger than the subscription is stored as added`() throws {
        var group = ShareGroup(id: "g")
        var request = ConsumerHeartbeat()
        request.memberID = "m"
        request.topicNames = ["t"]
        let answer = try group.heartbeat(
            request, topics: Self.directory(partitionCount: nil), now: Instant(nanoseconds: 0))
        #expect(group.hasten(answer).heartbeatIntervalMs == 50)
        group.meetSubscribedTopics(topics, isYounger: true)
        #expect(SharedPartitions(group.partitions.value).added(in: topics) == both)
    }

    @Test func `a subscription during a deletion does not make the topic a young one`() throws {
        var group = ShareGroup(id: "g")
        _ = try group.plan(.reset(both), topics)
        group.hasPlan = false
        let deletion = try group.plan(.delete(nil), topics)
        #expect(try join(&group).plan == nil)
        group.complete(try #require(deletion), for: both)
        group.hasPlan = false
        group.meetSubscribedTopics(topics, isYounger: true)
        let plan = try join(&group).plan
        #expect(plan?.partitions == both)
        #expect(plan?.added == PartitionSet())
    }
}
