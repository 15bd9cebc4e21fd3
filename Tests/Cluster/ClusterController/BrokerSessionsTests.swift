import ClusterController
import KafkaProtocol
import Syscalls
import Testing

@Suite struct BrokerSessionsTests {
    private func at(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    private func isAlive(
        _ sessions: BrokerSessions, epoch: Int64 = 5, at milliseconds: Int64
    ) -> Bool {
        sessions.isAlive(1, epoch: epoch, at: at(milliseconds), timeoutMs: 9000)
    }

    @Test func `a broker lives for the session time after each heartbeat`() {
        var sessions = BrokerSessions()
        sessions.begin(1, epoch: 5, at: at(0))
        #expect(isAlive(sessions, at: 9000))
        #expect(!isAlive(sessions, at: 9001))
        sessions.renew(1, epoch: 5, at: at(4000))
        #expect(isAlive(sessions, at: 13_000))
        #expect(!isAlive(sessions, at: 13_001))
        sessions.begin(1, epoch: 5, at: at(8000))
        #expect(!isAlive(sessions, at: 13_001), "a session begins once")
    }

    @Test func `an earlier incarnation renews nothing, and a later one begins anew`() {
        var sessions = BrokerSessions()
        sessions.begin(1, epoch: 5, at: at(0))
        sessions.renew(1, epoch: 4, at: at(8000))
        #expect(!isAlive(sessions, at: 9001))
        sessions.note(1, epoch: 6, metadataOffset: .zero, at: at(8000))
        #expect(!isAlive(sessions, epoch: 5, at: 8000))
        #expect(isAlive(sessions, epoch: 6, at: 17_000))
    }

    @Test func `heartbeats of unknown brokers leave nothing behind`() {
        var sessions = BrokerSessions()
        for id in 0..<100 as Range<Int32> { sessions.renew(id, epoch: 1, at: at(0)) }
        #expect(sessions.count == 0)
        for id in 0..<10 as Range<Int32> { sessions.begin(id, epoch: 1, at: at(0)) }
        sessions.keep(only: [3, 4, 99])
        #expect(sessions.count == 2)
    }

    @Test func `after a pause of the controller all have their full time`() {
        var sessions = BrokerSessions()
        sessions.begin(1, epoch: 5, at: at(0))
        sessions.renewAll(at: at(60_000))
        #expect(isAlive(sessions, at: 69_000))
    }

    @Test func `a broker may end when all others know what has changed`() {
        var sessions = BrokerSessions()
        for id in 1...3 as ClosedRange<Int32> {
            sessions.note(id, epoch: 1, metadataOffset: Offset(rawValue: 10), at: at(0))
        }
        #expect(!sessions.mayEnd(1, others: []), "it does not want to")
        sessions.awaitShutdown(of: 1, until: Offset(rawValue: 20))
        sessions.awaitShutdown(of: 1, until: Offset(rawValue: 30))
        sessions.note(2, epoch: 1, metadataOffset: Offset(rawValue: 20), at: at(1))
        #expect(!sessions.mayEnd(1, others: [1, 2, 3]))
        #expect(sessions.mayEnd(1, others: [1, 2]))
        #expect(!sessions.mayEnd(1, others: [2, 4]), "nothing is known of 4")
        sessions.awaitShutdown(of: 3, until: Offset(rawValue: 99))
        #expect(sessions.mayEnd(1, others: [1, 2, 3]), "3 ends too")
    }

    @Test func `a broker is connected from a heartbeat until its connection ends`() {
        var sessions = BrokerSessions()
        sessions.begin(1, epoch: 5, at: at(0))
        #expect(!sessions.isConnected(1))
        sessions.note(1, epoch: 5, metadataOffset: .zero, at: at(1))
        #expect(sessions.isConnected(1))
        sessions.disconnect(1)
        #expect(!sessions.isConnected(1))
        #expect(isAlive(sessions, at: 2))
    }
}
