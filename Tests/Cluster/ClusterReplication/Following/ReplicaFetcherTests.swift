import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

/// Followers that part from their leader: the cases in which simpler algorithms lose records or let copies differ
/// (KIP-101, KIP-279, KIP-320, KIP-595).
@Suite struct ReplicaFetcherTests {
    @Test func `followers copy what the leader has, and what all have is committed`() throws {
        let world = CopiedPartition(copies: 3)
        world.elect(1)
        try world.append("a", "b", to: 1)
        try world.append("c", to: 1)
        #expect(world[1].replica.status.highWatermark == .zero)
        world.settle()
        #expect(try world.values() == [["a", "b", "c"], ["a", "b", "c"], ["a", "b", "c"]])
        for id in 1...3 as ClosedRange<Int32> {
            #expect(world[id].replica.status.highWatermark.rawValue == 3)
        }
    }

    @Test func `a leader is overdue from some seconds without an answer until it gives one`() throws
    {
        let world = CopiedPartition()
        world.elect(1)
        world.settle()
        #expect(world[2].fetchers.overdueLeaders(afterMs: 4000).isEmpty)
        world.settle([2])
        #expect(world[2].fetchers.overdueLeaders(afterMs: 1000) == [1])
        world.settle()
        #expect(world[2].fetchers.overdueLeaders(afterMs: 1000).isEmpty)
    }

    @Test func `a replica that takes the place of another in the same epoch is copied`() throws {
        let world = CopiedPartition()
        world.elect(1, isr: [1])
        try world.append("a", to: 1)
        world.settle()
        try world.append("b", to: 1)
        try world[2].replaceDisk()
        world.tell(2)
        world.settle()
        #expect(try world.values() == [["a", "b"], ["a", "b"]])
    }

    @Test func `a partition is fetched although only the periodic check sees that it is stored`()
        throws
    {
        let world = CopiedPartition()
        world.elect(2)
        try world.append("a", to: 2)
        world.elect(1, isr: [1])
        // The observer of the sync is late.
        world[2].replica.state.withLock { $0.observer = nil }
        world[2].syncs.runRound()
        #expect(world[2].network.takeRequests().isEmpty)
        for _ in 0..<11 { world[2].network.advance() }
        #expect(world[2].network.takeRequests().count == 1)
    }

    @Test func `a withheld partition is not fetched until it is released`() throws {
        let world = CopiedPartition()
        world.elect(1)
        world.settle()
        world[2].fetchers.withhold([PartitionKey(world[2].replica)])
        try world.append("a", to: 1)
        world.settle()
        #expect(try world.values() == [["a"], []])
        world[2].fetchers.withhold([])
        world.settle()
        #expect(try world.values() == [["a"], ["a"]])
    }

    @Test func `a record that a member of the in-sync set lacks is not committed`() throws {
        let world = CopiedPartition(copies: 3)
        world.elect(1)
        try world.append("a", to: 1)
        world.settle([1, 2])
        #expect(world[1].replica.status.highWatermark == .zero)
        world.settle()
        #expect(world[1].replica.status.highWatermark.rawValue == 1)
    }

    @Test func `what an older leader appended does not count as committed through other records`()
        throws
    {
        let world = CopiedPartition()
        world.elect(1)
        let lost = try world.append("a", to: 1)
        world.elect(2, isr: [2])
        try world.append("b", to: 2)
        world.settle()
        #expect(try world.values() == [["b"], ["b"]])
        #expect(world[1].replica.status.highWatermark == lost.end)
        #expect(!world[1].replica.hasCommitted(lost.end, inEpoch: lost.leaderEpoch))
        #expect(!world[1].replica.hasCommitted(lost.end))
        #expect(world[2].replica.hasCommitted(lost.end))
    }

    @Test func `a truncation that comes a second time removes nothing`() throws {
        let world = CopiedPartition()
        world.elect(1)
        let lost = try world.append("a", to: 1)
        world.elect(2, isr: [2])
        let follower = world[1].replica
        let position = try #require(follower.fetchPosition(in: follower.leaderEpoch))
        try world.append("b", to: 2)
        world.settle()
        _ = try follower.truncate(
            at: .epoch(EpochEnd(epoch: lost.leaderEpoch, endOffset: .zero)), from: position,
            now: CopiedPartition.Copy.now)
        #expect(try world.values() == [["b"], ["b"]])
    }

    /// Kafka before KIP-101 truncated to the high watermark, and lost what the other copy had committed.
    @Test func `a follower that restarts keeps what it has, though its high watermark is older`()
        throws
    {
        let world = CopiedPartition()
        world.elect(1)
        try world.append("a", to: 1)
        world.settle()
        try world.append("b", to: 1)
        world.settle([2, 1])
        #expect(world[1].replica.status.highWatermark.rawValue == 2)
        world[2].crash(.powerLoss)
        world.elect(2, isr: [2], live: [2])
        #expect(try world.values()[1] == ["a", "b"])
        #expect(world[2].replica.status.highWatermark.rawValue == 2)
    }

    @Test func `a follower with records of three epochs finds the common end in several steps`()
        throws
    {
        let world = CopiedPartition(copies: 3)
        world.elect(1)
        try world.append("a", to: 1)
        world.settle()
        // Each leads alone for an epoch, and writes what no other gets.
        world.elect(2, isr: [2], live: [2])
        try world.append("b2", "c2", to: 2)
        world.elect(1, isr: [1], live: [1])
        try world.append("b1", to: 1)
        world.elect(2, isr: [2], live: [2])
        try world.append("d2", to: 2)
        world.elect(1, isr: [1])
        try world.append("e1", to: 1)
        world.settle()
        #expect(try world.values() == [["a", "b1", "e1"], ["a", "b1", "e1"], ["a", "b1", "e1"]])
    }

    @Test func `an old leader's longer log gives way, and so does one of the same length`() throws {
        for count in 1...3 {
            let world = CopiedPartition()
            world.elect(1)
            try world.append("a", to: 1)
            world.settle()
            for number in 0..<count { try world.append("old\(number)", to: 1) }
            world.elect(2, isr: [2])
            try world.append("x", "y", to: 2)
            world.settle()
            #expect(try world.values() == [["a", "x", "y"], ["a", "x", "y"]])
        }
    }

    @Test func `an epoch in which nothing was written leaves no trace`() throws {
        let world = CopiedPartition()
        world.elect(1)
        try world.append("a", to: 1)
        world.settle()
        for leader in [2, 1, 2, 1] as [Int32] {
            world.elect(leader)
            world.settle()
        }
        try world.append("b", to: 1)
        world.settle()
        #expect(try world.values() == [["a", "b"], ["a", "b"]])
        #expect(world[1].lost.isEmpty)
        #expect(world[2].lost.isEmpty)
    }

    @Test func `a follower whose records are all deleted at the leader begins again`() throws {
        let world = CopiedPartition()
        world.elect(1, isr: [1], live: [1])
        for value in ["a", "b", "c"] { try world.append(value, to: 1) }
        world.settle([1])
        _ = try world[1].replica.deleteRecords(before: Offset(rawValue: 2))
        world.tell(2)
        world.settle()
        #expect(world[2].replica.status.startOffset.rawValue == 2)
        #expect(try world.values()[1] == ["c"])
    }

    @Test func `a batch that is cut in its midst goes as a whole`() throws {
        let world = CopiedPartition()
        world.elect(1)
        try world.append("a", to: 1)
        world.settle()
        try world.append("b", "c", "d", to: 1)
        world.elect(2, isr: [2], live: [2])
        try world.append("x", to: 2)
        world.elect(2, isr: [2])
        world.settle()
        #expect(try world.values() == [["a", "x"], ["a", "x"]])
    }

    @Test func `records below the high watermark go only after an unclean election, which is told`()
        throws
    {
        let world = CopiedPartition()
        world.elect(1, isr: [1], live: [1])
        try world.append("a", to: 1)
        world.settle([1])
        #expect(world[1].replica.status.highWatermark.rawValue == 1)
        world.elect(2, isr: [2])
        try world.append("x", to: 2)
        world.settle()
        #expect(try world.values() == [["x"], ["x"]])
        #expect(world[1].lost == [.zero..<Offset(rawValue: 1)])
        // The next start does not take it for damage.
        world[1].crash(.powerLoss)
        #expect(try world.values()[0] == ["x"])
    }

    @Test func `an old leader commits nothing once there is another`() throws {
        let world = CopiedPartition()
        world.elect(1)
        let batch = try world.append("a", to: 1)
        world.elect(2, live: [2])
        world.settle()
        #expect(world[1].replica.status.highWatermark == .zero)
        world.tell(1)
        #expect(
            world[1].replica.obstacle(inEpoch: batch.leaderEpoch)
                == .notLeader(leader: 2, epoch: world.image.leaderEpoch))
    }

    @Test func `a new epoch of the same leader goes on where the old one was`() throws {
        let world = CopiedPartition()
        world.elect(1)
        try world.append("a", to: 1)
        world.settle()
        world.elect(1)
        try world.append("b", to: 1)
        world.settle()
        #expect(try world.values() == [["a", "b"], ["a", "b"]])
        #expect(world[1].replica.status.highWatermark.rawValue == 2)
    }

    @Test(arguments: [CrashKind.kill, .powerLoss])
    func `a follower has on its disk what it has told of`(kind: CrashKind) throws {
        let world = CopiedPartition()
        world.elect(1)
        for value in ["a", "b", "c"] {
            try world.append(value, to: 1)
            world.settle()
        }
        world[2].crash(kind)
        #expect(try world.values()[1] == ["a", "b", "c"])
        world.tell(2)
        try world.append("d", to: 1)
        world.settle()
        #expect(try world.values()[1] == ["a", "b", "c", "d"])
    }

    @Test func `a follower whose leader is away sets its timer to a later time`() throws {
        let world = CopiedPartition()
        world.elect(1)
        for _ in 0..<5 {
            world.settle([2])
            let network = world[2].network
            if let time = network.wakeTime { #expect(time > network.now) }
        }
        try world.append("a", to: 1)
        world.settle()
        #expect(try world.values() == [["a"], ["a"]])
    }

    @Test func `a follower asks again at once if the new leader does not know of its epoch yet`() {
        let world = CopiedPartition()
        world.elect(1, live: [2])
        let network = world[2].network
        var topic = FetchResponse.Responses()
        topic.topicId = CopiedPartition.Copy.topicID
        topic.partitions = [FetchResponse.Responses.Partitions()]
        topic.partitions[0].errorCode = ErrorCode.notLeaderOrFollower.rawValue
        var response = FetchResponse()
        response.responses = [topic]
        for (_, answer) in network.takeRequests() { answer(response) }
        #expect(network.wakeTime == network.now.advanced(byMilliseconds: 1))
    }
}
