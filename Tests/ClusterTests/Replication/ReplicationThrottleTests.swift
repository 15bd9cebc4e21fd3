import Syscalls
import Testing

@testable import ClusterReplication

@Suite struct ReplicationThrottleTests {
    private func instant(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    @Test func `what was copied too quickly is made up for`() {
        let throttle = ReplicationThrottle()
        #expect(throttle.allows(rate: 1000, at: instant(0)))
        throttle.take(3000)
        #expect(!throttle.allows(rate: 1000, at: instant(1000)))
        #expect(!throttle.allows(rate: 1000, at: instant(2000)))
        #expect(throttle.allows(rate: 1000, at: instant(2001)))
        // Nothing is saved up for longer than a second.
        #expect(throttle.allows(rate: 1000, at: instant(90_000)))
        throttle.take(1001)
        #expect(!throttle.allows(rate: 1000, at: instant(90_000)))
    }

    @Test func `without a rate there is no limit`() {
        let throttle = ReplicationThrottle()
        throttle.take(.max / 2)
        #expect(throttle.allows(rate: .max, at: instant(0)))
    }
}
