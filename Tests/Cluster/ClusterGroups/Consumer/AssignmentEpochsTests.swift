import KafkaMessages
import Testing

@testable import ClusterGroups

@Suite struct AssignmentEpochsTests {
    private let t = ConsumerGroupWorld.id(of: "t")

    /// A member that has got partition 0 in epoch 1, and partition 1 in epoch 2.
    private func grown(instance: String? = nil) throws -> ConsumerGroupWorld {
        var world = ConsumerGroupWorld(topics: ["t": 1])
        try world.join("a", "t", instance: instance)
        try world.confirm("a")
        world.setTopic("t", 2)
        try world.beat("a")
        return world
    }

    private func epochs(of member: ConsumerGroup.Member) -> [Int32?] {
        (0...2).map { member.assignmentEpochs[t, $0] }
    }

    @Test func `the epochs outlast their record and a restart`() throws {
        var world = try grown()
        world.restart()
        let value = try #require(world.group.member("a")).assignmentValue
        #expect(value.assignedPartitions.map(\.assignmentEpochs) == [[1, 2]])
        #expect(epochs(of: ConsumerGroup.Member(id: "a", value)) == [1, 2, nil])
    }

    @Test(arguments: [nil, [1]] as [[Int32]?])
    func `without fitting epochs in the record, that of the member counts`(stored: [Int32]?) throws
    {
        var value = try #require(try grown().group.member("a")).assignmentValue
        value.assignedPartitions[0].assignmentEpochs = stored
        #expect(epochs(of: ConsumerGroup.Member(id: "a", value)) == [2, 2, nil])
        value.memberEpoch = ConsumerGroup.Member.leftStatically
        #expect(epochs(of: ConsumerGroup.Member(id: "a", value)) == [0, 0, nil])
    }

    @Test func `a static member returns with its partitions from epoch 0 on`() throws {
        var world = try grown(instance: "i")
        try world.leave("a", epoch: -2)
        try world.join("b", "t", instance: "i")
        #expect(epochs(of: try #require(world.group.member("b"))) == [0, 0, nil])
    }
}
