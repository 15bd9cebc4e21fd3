import Syscalls
import Testing

@testable import ClusterReplication

@Suite struct SlowBrokersTests {
    private func instant(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    /// Whether a partition that broker 1 leads, and that 2 follows too, should drop broker 3.
    private func drops(
        _ brokers: inout SlowBrokers, ended: Int64 = 0, open: Int64 = 0, isMember: Bool = true,
        at time: Int64
    ) -> Bool {
        let waits = SlowBrokers.Waits(
            follower: 3, isMember: isMember, endedMs: ended, openMs: open)
        return brokers.judge(waits, beside: [2], at: instant(time)).isSlow
    }

    @Test(
        arguments: [
            (times: [0, 1000, 2000], waitMs: 100, isHeld: true),
            (times: [0, 1000, 2000], waitMs: 99, isHeld: false),
            (times: [0, 200, 400, 600, 1000], waitMs: 300, isHeld: false),
            (times: [0, 5000, 10_000, 15_000], waitMs: 300, isHeld: false),
            (times: [0], waitMs: 1000, isHeld: true),
        ] as [(times: [Int64], waitMs: Int64, isHeld: Bool)])
    func `three late seconds in ten, or one long wait, begin a hold`(
        times: [Int64], waitMs: Int64, isHeld: Bool
    ) {
        var brokers = SlowBrokers(leader: 1, slowMs: 100)
        let verdicts = times.map { drops(&brokers, ended: waitMs, at: $0) }
        #expect(verdicts == times.map { isHeld && $0 == times.last })
    }

    @Test(arguments: [1, 2] as [Int32])
    func `the delays of the leader or of the other follower excuse a wait until they fade`(
        delayed: Int32
    ) {
        var brokers = SlowBrokers(leader: 1, slowMs: 100)
        brokers.note(delayMs: 400, of: delayed, at: instant(0))
        let early = [2000, 3000, 4000].map { drops(&brokers, ended: 1500, open: 1500, at: $0) }
        let late = drops(&brokers, open: 1500, at: 4500)
        #expect(early == [false, false, false])
        #expect(late)
    }

    @Test func `a broker's own delays excuse nothing`() {
        var brokers = SlowBrokers(leader: 1, slowMs: 100)
        brokers.note(delayMs: 5000, of: 3, at: instant(0))
        let isDropped = drops(&brokers, open: 1000, at: 0)
        #expect(isDropped)
    }

    @Test func `a stall concerns only the partitions that wait, and a stutter all`() {
        var brokers = SlowBrokers(leader: 1, slowMs: 100)
        _ = drops(&brokers, open: 1000, at: 0)
        let afterStall = [0, 100].map { drops(&brokers, open: $0, at: 200) }
        #expect(afterStall == [false, true])
        #expect(brokers.habitual(at: instant(200)).isEmpty)
        for time in [1000, 2000, 3000] as [Int64] { _ = drops(&brokers, ended: 300, at: time) }
        let afterStutter = drops(&brokers, at: 3200)
        #expect(afterStutter)
        #expect(brokers.habitual(at: instant(3200)) == [3])
        #expect(brokers.habitual(at: instant(13_000)).isEmpty)
    }

    @Test
    func `each relapse doubles the hold, up to five minutes, until the broker is well for long`() {
        var brokers = SlowBrokers(leader: 1, slowMs: 100)
        var now: Int64 = 0
        let seconds = ([2, 2, 2, 2, 2, 2, 2, 302] as [Int64]).map { pause in
            now += (brokers.hold(of: 3)?.durationMs ?? 0) + pause * 1000
            _ = drops(&brokers, open: 1000, at: now)
            return (brokers.hold(of: 3)?.durationMs ?? 0) / 1000
        }
        #expect(seconds == [10, 20, 40, 80, 160, 300, 300, 10])
    }

    @Test func `one long cut is no relapse, and holds nothing else out meanwhile`() {
        var brokers = SlowBrokers(leader: 1, slowMs: 100)
        _ = drops(&brokers, open: 1000, at: 1000)
        let isStillOut = drops(&brokers, open: 20_000, isMember: false, at: 20_000)
        #expect(isStillOut)
        #expect(!brokers.isHeld(3, at: instant(20_000)))
        _ = drops(&brokers, ended: 21_000, isMember: false, at: 21_000)
        #expect([30_999, 31_000].map { brokers.isHeld(3, at: instant($0)) } == [true, false])
    }
}
