import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct ShareFetchTests {
    @Test(arguments: ShareFetch.versions)
    func `a second member waits for records that the first does not hold`(version: Int16) throws {
        let queue = try TestQueue()
        #expect(try queue.acquired(by: queue.fetch(by: "a", version: version)) == [[0, 2, 1]])
        let second = try queue.fetch(by: "b", version: version)
        #expect(try queue.acquired(by: second) == nil)
        _ = try queue.world.produce(queue.world.batch(["d"]), to: "t")
        #expect(try queue.acquired(by: second) == [[3, 3, 1]])
    }

    @Test func `the end of a connection ends its session, and releases the records`() throws {
        let queue = try TestQueue()
        _ = try queue.answer(to: queue.fetch(by: "a"))
        queue.world.context.noteEnd(of: queue.world.connection)
        #expect(
            try queue.fetch(by: "a").answer?.errorCode == ErrorCode.shareSessionNotFound.rawValue)
        #expect(try queue.acquired(by: queue.fetch(by: "b")) == [[0, 2, 2]])
    }

    @Test func `a new member sees a reset, although an old one is still connected`() throws {
        let queue = try TestQueue()
        _ = try queue.answer(to: queue.fetch(by: "a"))
        queue.reset(to: 1, stateEpoch: 2)
        #expect(try queue.acquired(by: queue.fetch(by: "b")) == [[1, 2, 1]])
    }

    @Test func `a session too many is refused when its fetch has waited`() throws {
        let queue = try TestQueue { $0.shares.maxShareSessions = 1 }
        _ = try queue.answer(to: queue.fetch(by: "a"))
        let second = try queue.fetch(by: "b")
        #expect(second.answer == nil)
        queue.world.pass(milliseconds: 500)
        #expect(
            try queue.answer(to: second)?.errorCode == ErrorCode.shareSessionLimitReached.rawValue)
    }

    @Test func `a quota keeps records back in short pauses until a large batch is paid for`() throws
    {
        let queue = try TestQueue()
        try queue.world.limit(["client-id": "test"], ["consumer_byte_rate": 1])
        let first = try queue.fetch(by: "a")
        #expect(try queue.acquired(by: first) == [[0, 2, 1]])
        #expect(first.answer?.throttleTimeMs == 0)
        _ = try queue.world.produce(queue.world.batch(["d"]), to: "t")
        _ = try queue.answer(to: queue.acknowledge(0, 2, as: [1], by: "a"))
        // The ledger has forgotten the batch by then.
        queue.world.pass(milliseconds: 20_000)
        let early = try queue.fetch(by: "a")
        #expect(try queue.acquired(by: early) == [])
        #expect(early.answer?.throttleTimeMs == 1000)
        queue.world.pass(milliseconds: 100_000)
        #expect(try queue.acquired(by: queue.fetch(by: "a")) == [[3, 3, 1]])
    }
}
