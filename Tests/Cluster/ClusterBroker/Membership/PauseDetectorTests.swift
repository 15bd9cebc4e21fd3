import Syscalls
import Testing

@testable import ClusterBroker

@Suite struct PauseDetectorTests {
    private func instant(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    @Test func `after a long pause a broker waits for the controller`() {
        let pauseDetector = PauseDetector(limitMs: 9000)
        #expect(pauseDetector.check(at: instant(0)))
        #expect(pauseDetector.check(at: instant(9000)))
        #expect(!pauseDetector.check(at: instant(18_001)))
        #expect(!pauseDetector.check(at: instant(18_002)))
        // This heartbeat was sent before the pause, and its answer lay in the socket.
        pauseDetector.confirm(heartbeatSentAt: instant(8000))
        #expect(!pauseDetector.check(at: instant(18_003)))
        pauseDetector.confirm(heartbeatSentAt: instant(18_002))
        #expect(pauseDetector.check(at: instant(18_004)))
    }

    @Test func `without a session only a follower that still fetches is no successor`() {
        let pauseDetector = PauseDetector(limitMs: 9000)
        pauseDetector.confirm(heartbeatSentAt: instant(0))
        #expect(!pauseDetector.mayBeSucceeded(by: 2, at: instant(9000)))
        pauseDetector.note(fetchBy: 3, at: instant(9000))
        #expect(pauseDetector.mayBeSucceeded(by: 2, at: instant(9001)))
        #expect(!pauseDetector.mayBeSucceeded(by: 3, at: instant(11_000)))
        #expect(pauseDetector.mayBeSucceeded(by: 3, at: instant(11_001)))
        #expect(pauseDetector.check(at: instant(11_001)))
        #expect(!pauseDetector.check(at: instant(30_000)))
        pauseDetector.note(fetchBy: 3, at: instant(30_000))
        #expect(pauseDetector.mayBeSucceeded(by: 3, at: instant(30_001)))
    }

    @Test func `a broker may be withdrawn while it hears nobody, and just after a pause`() {
        let pauseDetector = PauseDetector(limitMs: 9000)
        func mayBeWithdrawn(at time: Int64, hearsController: Bool) -> Bool {
            pauseDetector.mayBeWithdrawn(for: 2, at: instant(time)) { hearsController }
        }
        pauseDetector.note(fetchBy: 2, at: instant(0))
        for time in [0, 500] as [Int64] { _ = pauseDetector.check(at: instant(time)) }
        #expect(!mayBeWithdrawn(at: 700, hearsController: false))
        #expect(mayBeWithdrawn(at: 701, hearsController: false))
        #expect(!mayBeWithdrawn(at: 701, hearsController: true))
        #expect(mayBeWithdrawn(at: 2000, hearsController: true))
        for time in [2000, 2500] as [Int64] { _ = pauseDetector.check(at: instant(time)) }
        #expect(mayBeWithdrawn(at: 2700, hearsController: true))
        #expect(!mayBeWithdrawn(at: 2701, hearsController: true))
    }

    @Test(arguments: [false, true])
    func `a fetch that was held up in a cut proves nothing`(heardController: Bool) {
        let pauseDetector = PauseDetector(limitMs: 9000)
        pauseDetector.note(fetchBy: 2, at: instant(0))
        pauseDetector.noteCuts(at: instant(3000)) { heardController }
        pauseDetector.note(fetchBy: 2, at: instant(3050))
        #expect(pauseDetector.mayBeWithdrawn(for: 2, at: instant(3750)) { true } != heardController)
        #expect(!pauseDetector.mayBeWithdrawn(for: 2, at: instant(4001)) { true })
        pauseDetector.note(fetchBy: 2, at: instant(5000))
        #expect(
            pauseDetector.mayBeWithdrawn(for: 2, at: instant(5000)) { false } != heardController)
        pauseDetector.note(fetchBy: 2, at: instant(12_001))
        #expect(!pauseDetector.mayBeWithdrawn(for: 2, at: instant(12_001)) { false })
    }

    @Test func `a broker that stood still or lacks metadata has not lost its controller`() {
        let pauseDetector = PauseDetector(limitMs: 9000)
        pauseDetector.confirm(heartbeatSentAt: instant(0))
        #expect(!pauseDetector.hasLostController(at: instant(9000)))
        #expect(pauseDetector.hasLostController(at: instant(9001)))
        pauseDetector.withdraw(true)
        #expect(!pauseDetector.hasLostController(at: instant(9002)))
        pauseDetector.withdraw(false)
        #expect(!pauseDetector.hasLostController(at: instant(30_000)))
    }

    @Test func `a loop with an older time does not end the pause for the others`() {
        let pauseDetector = PauseDetector(limitMs: 100)
        #expect(pauseDetector.check(at: instant(1000)))
        #expect(pauseDetector.check(at: instant(950)))
        #expect(pauseDetector.check(at: instant(1100)))
    }
}
