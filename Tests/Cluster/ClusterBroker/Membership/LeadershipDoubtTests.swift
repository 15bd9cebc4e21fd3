import Bytes
import ClusterMetadata
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterBroker

@Suite struct LeadershipDoubtTests {
    private func instant(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    private let key = PartitionKey(topic: Uuid(high: 1, low: 1), partition: 0)

    /// A broker that has run until the time 1000, half a second after its last heartbeat.
    private func running() -> LeadershipDoubt {
        let doubt = LeadershipDoubt(sessionMs: 9000)
        doubt.confirm(heartbeatSentAt: instant(500))
        _ = doubt.stance(at: instant(1000))
        return doubt
    }

    private func mayEndHold(_ doubt: LeadershipDoubt, at time: Int64) -> Bool {
        doubt.mayEndHold(since: instant(20_000), at: instant(time)) { [(key, [2, 3])] }
    }

    @Test(arguments: [(9499, false), (9501, true), (20_000, true)] as [(Int64, Bool)])
    func `a pause in which the session may have ended begins a hold`(end: Int64, holds: Bool) {
        #expect(running().stance(at: instant(end)) == (holds ? .holds : .serves))
    }

    @Test func `a lost controller holds nothing, not even after a short pause`() {
        let doubt = running()
        for time in stride(from: 1000, to: 12_000, by: 500) {
            #expect(doubt.stance(at: instant(Int64(time))) == .serves)
            #expect(doubt.mustAsk(at: instant(Int64(time))) == (time > 9500))
        }
        #expect(doubt.stance(at: instant(15_000)) == .serves)
        #expect(doubt.hasLostController(at: instant(15_000)))
    }

    @Test func `only a heartbeat from after the pause confirms the broker`() {
        let doubt = running()
        _ = doubt.stance(at: instant(20_000))
        // Its answer lay in the socket.
        doubt.confirm(heartbeatSentAt: instant(900))
        #expect(!doubt.isConfirmed(since: instant(20_000)))
        doubt.confirm(heartbeatSentAt: instant(20_001))
        #expect(doubt.isConfirmed(since: instant(20_000)))
        doubt.endHold(since: instant(1000), at: instant(20_002))
        #expect(doubt.stance(at: instant(20_002)) == .holds)
        doubt.endHold(since: instant(20_000), at: instant(20_002))
        #expect(doubt.hasHeldRequests(at: instant(20_202)))
        #expect(!doubt.hasHeldRequests(at: instant(20_203)))
        #expect(doubt.stance(at: instant(20_003)) == .serves)
        #expect(!doubt.mustAsk(at: instant(21_000)))
    }

    @Test func `all other replicas end a hold, and the broker keeps asking`() {
        let doubt = running()
        _ = doubt.stance(at: instant(20_000))
        doubt.note(listingBy: 3, askedAt: instant(900))
        doubt.note(listingBy: 2, askedAt: instant(20_500))
        #expect(!mayEndHold(doubt, at: 20_600))
        doubt.note(listingBy: 3, askedAt: instant(20_500))
        #expect(mayEndHold(doubt, at: 20_600))
        doubt.endHold(since: instant(20_000), at: instant(20_600))
        #expect(doubt.mustAsk(at: instant(20_600)))
        #expect(doubt.mayBeSucceeded(by: 2, at: instant(20_600)))
        #expect(!doubt.hasLostController(at: instant(20_600)))
    }

    @Test func `one newer epoch ends a hold, and so does a session`() {
        let doubt = running()
        _ = doubt.stance(at: instant(20_000))
        #expect(!mayEndHold(doubt, at: 29_000))
        #expect(mayEndHold(doubt, at: 29_001))
        doubt.note((2, LeaderEpoch(rawValue: 4)), of: key)
        doubt.note((3, LeaderEpoch(rawValue: 3)), of: key)
        #expect(mayEndHold(doubt, at: 20_600))
        #expect(doubt.successors[key]?.id == 2)
    }

    @Test func `a broker is cut off while no other one lists it`() {
        let doubt = running()
        #expect(!doubt.isCutOff(at: instant(9500)))
        #expect(doubt.isCutOff(at: instant(9501)))
        doubt.note(listingBy: 2, askedAt: instant(10_000))
        #expect(!doubt.isCutOff(at: instant(15_000)))
        #expect(doubt.isCutOff(at: instant(15_001)))
    }

    @Test func `without a session only a follower that still fetches is no successor`() {
        let doubt = LeadershipDoubt(sessionMs: 9000)
        doubt.confirm(heartbeatSentAt: instant(0))
        #expect(!doubt.mayBeSucceeded(by: 2, at: instant(9000)))
        doubt.note(fetchBy: 3, at: instant(9000))
        #expect(doubt.mayBeSucceeded(by: 2, at: instant(9001)))
        #expect(!doubt.mayBeSucceeded(by: 3, at: instant(11_000)))
        #expect(doubt.mayBeSucceeded(by: 3, at: instant(11_001)))
        for time in [11_001, 30_000] as [Int64] { _ = doubt.stance(at: instant(time)) }
        doubt.note(fetchBy: 3, at: instant(30_000))
        #expect(doubt.mayBeSucceeded(by: 3, at: instant(30_001)))
    }

    @Test func `a broker may be withdrawn while it hears nobody, and just after a pause`() {
        let doubt = LeadershipDoubt(sessionMs: 9000)
        func mayBeWithdrawn(at time: Int64, hearsController: Bool) -> Bool {
            doubt.mayBeWithdrawn(for: 2, at: instant(time)) { hearsController }
        }
        doubt.note(fetchBy: 2, at: instant(0))
        for time in [0, 500] as [Int64] { _ = doubt.stance(at: instant(time)) }
        #expect(!mayBeWithdrawn(at: 700, hearsController: false))
        #expect(mayBeWithdrawn(at: 701, hearsController: false))
        #expect(!mayBeWithdrawn(at: 701, hearsController: true))
        #expect(mayBeWithdrawn(at: 2000, hearsController: true))
        for time in [2000, 2500] as [Int64] { _ = doubt.stance(at: instant(time)) }
        #expect(mayBeWithdrawn(at: 2700, hearsController: true))
        #expect(!mayBeWithdrawn(at: 2701, hearsController: true))
    }

    @Test(arguments: [false, true])
    func `a fetch that was held up in a cut proves nothing`(heardController: Bool) {
        let doubt = LeadershipDoubt(sessionMs: 9000)
        doubt.note(fetchBy: 2, at: instant(0))
        doubt.noteCuts(at: instant(3000)) { heardController }
        doubt.note(fetchBy: 2, at: instant(3050))
        #expect(doubt.mayBeWithdrawn(for: 2, at: instant(3750)) { true } != heardController)
        #expect(!doubt.mayBeWithdrawn(for: 2, at: instant(4001)) { true })
        doubt.note(fetchBy: 2, at: instant(5000))
        #expect(
            doubt.mayBeWithdrawn(for: 2, at: instant(5000)) { false } != heardController)
        doubt.note(fetchBy: 2, at: instant(12_001))
        #expect(!doubt.mayBeWithdrawn(for: 2, at: instant(12_001)) { false })
    }

    @Test func `a broker that stood still or lacks metadata has not lost its controller`() {
        let doubt = LeadershipDoubt(sessionMs: 9000)
        doubt.confirm(heartbeatSentAt: instant(0))
        #expect(!doubt.hasLostController(at: instant(9000)))
        #expect(doubt.hasLostController(at: instant(9001)))
        doubt.withdraw(true)
        #expect(!doubt.hasLostController(at: instant(9002)))
        doubt.withdraw(false)
        #expect(!doubt.hasLostController(at: instant(30_000)))
    }

    @Test func `a loop with an older time makes no pause for the others`() {
        let doubt = LeadershipDoubt(sessionMs: 1000)
        for time in [5000, 4000, 5600] as [Int64] {
            #expect(doubt.stance(at: instant(time)) == .serves)
        }
    }
}
