import Configuration
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct RequestDeadlineTests {
    @Test(arguments: [(Int32(0), Int64(0)), (-5, 0), (100, 100), (60_000, 60_000)])
    func `other brokers have the client's time, the disk has that of the broker`(
        timeoutMs: Int32, first: Int64
    ) throws {
        let world = try ApiWorld { $0.requests.timeoutMs = 30_000 }
        let start = world.context.now
        var timeout = RequestDeadline(timeoutMs: timeoutMs, in: world.context)
        #expect(timeout.deadline == start.advanced(byMilliseconds: first))
        guard first < 30_000 else {
            world.pass(milliseconds: first)
            #expect(timeout.end(in: world.context) == .everything)
            return
        }
        world.pass(milliseconds: first)
        #expect(timeout.end(in: world.context) == .otherBrokers)
        #expect(timeout.deadline == start.advanced(byMilliseconds: 30_000))
        #expect(timeout.end(in: world.context) == .nothing)
        world.pass(milliseconds: 30_000 - first)
        #expect(timeout.end(in: world.context) == .everything)
    }
}
