import EventLoop
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterGroups
@testable import ClusterMetadata
@testable import ClusterFixtures
@testable import ClusterReplication

@Suite struct OffsetsPartitionWaitingTests {
    private final class Request {}

    /// The requests that a loop was told of since the last call.
    private func told(_ mailbox: Mailbox<LoopEvent>) -> [ObjectIdentifier] {
        mailbox.drain().compactMap { event in
            if case .advanced(let object) = event { object } else { nil }
        }
    }

    @Test func `a request is told of its own answer, and of nothing else`() throws {
        let world = try CoordinatedWorld(initialDelayMs: 1000)
        let mailbox = try Mailbox<LoopEvent>()
        let requests = [Request(), Request()]
        var tickets: [GroupTicket] = []
        for (group, request) in zip(["g", "another"], requests) {
            let reply = try world.partition.join(
                CoordinatedWorld.request("a"), to: group,
                topics: world.broker.broker.groupDriver.topicDirectory(
                    of: world.broker.broker.image),
                now: world.clock, wallTime: world.broker.now)
            guard case .later(let ticket) = reply else { throw CancellationError() }
            tickets.append(ticket)
            let turn = try world.partition.takeJoined(ticket, tell: .init(mailbox, for: request))
            guard case .waits = turn else { throw CancellationError() }
            world.pass(milliseconds: 500)
        }
        #expect(told(mailbox) == [ObjectIdentifier(requests[0])])
        var commit = CommitRequest()
        commit.offsets = [
            (
                CoordinatedWorld.place(0),
                CommittedOffset(offset: 5, commitTimestamp: world.broker.now)
            )
        ]
        _ = try world.partition.commit(
            commit, for: "a third", now: world.clock, wallTime: world.broker.now)
        world.broker.settle()
        #expect(told(mailbox).isEmpty)
        world.pass(milliseconds: 500)
        #expect(told(mailbox) == [ObjectIdentifier(requests[1])])
        for (ticket, request) in zip(tickets, requests) {
            let turn = try world.partition.takeJoined(ticket, tell: .init(mailbox, for: request))
            guard case .answered(.success(let answer)) = turn else { throw CancellationError() }
            #expect(answer.generation == 1)
        }
        #expect(try world.partition.waitingCount == 0)
    }

    @Test func `an answer of an earlier leader epoch is not given`() throws {
        let world = try CoordinatedWorld(initialDelayMs: 1000)
        let ticket = try world.wait("a")
        world.pass(milliseconds: 1000)
        let replica = try world.partition.replica
        let topic = try #require(world.broker.broker.image.topics[replica.topicID])
        var later = try #require(topic.partition(replica.partition.partition.rawValue))
        later.leaderEpoch = LeaderEpoch(rawValue: later.leaderEpoch.rawValue + 2)
        replica.applyPartitionChange(later, on: later.leader, replica.configuration)
        guard case .failure(.notCoordinator)? = try world.joined(ticket) else {
            throw CancellationError()
        }
    }

    @Test func `whoever waits is told when the partition is closed`() throws {
        let world = try CoordinatedWorld(initialDelayMs: 1000)
        let mailbox = try Mailbox<LoopEvent>()
        let request = Request()
        let ticket = try world.wait("a")
        let partition = try world.partition
        _ = partition.takeJoined(ticket, tell: .init(mailbox, for: request))
        partition.close()
        #expect(told(mailbox) == [ObjectIdentifier(request)])
        let turn = partition.takeJoined(ticket, tell: .init(mailbox, for: request))
        guard case .answered(.failure(.notCoordinator)) = turn else { throw CancellationError() }
    }
}
