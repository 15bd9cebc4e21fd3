import Configuration
import Syscalls
import Testing

@testable import KafkaGateway

@Suite struct RequestDeadlineTests {
    @Test(arguments: [(Int32(0), Int64(0)), (-5, 0), (100, 100), (60_000, 60_000)])
    func `other brokers have the client's time, the disk has that of the broker`(
        timeoutMs: Int32, first: Int64
    ) throws {
        let world = try ApiWorld { $0.requests.timeoutMs = 30_000 }
        let start = world.context.now
        var patience = RequestDeadline(timeoutMs: timeoutMs, in: world.context)
        #expect(patience.deadline == start.advanced(byMilliseconds: first))
        guard first < 30_000 else {
            world.pass(milliseconds: first)
            #expect(patience.end(in: world.context) == .everything)
            return
        }
        world.pass(milliseconds: first)
        #expect(patience.end(in: world.context) == .otherBrokers)
        #expect(patience.deadline == start.advanced(byMilliseconds: 30_000))
        #expect(patience.end(in: world.context) == .nothing)
        world.pass(milliseconds: 30_000 - first)
        #expect(patience.end(in: world.context) == .everything)
    }
}
