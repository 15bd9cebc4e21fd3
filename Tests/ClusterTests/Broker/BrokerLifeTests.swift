import KafkaProtocol
import Syscalls
import Testing

@testable import Cluster

@Suite struct BrokerLifeTests {
    private let start = Instant(nanoseconds: 1_000_000_000)

    private func after(_ milliseconds: Int64) -> Instant {
        start.advanced(byMilliseconds: milliseconds)
    }

    /// A broker that is registered as 7 and used by clients.
    private func active() -> BrokerLife {
        var life = BrokerLife(heartbeatMs: 2000)
        life.begin(at: start)
        _ = life.takeRequest(at: start)
        life.registered(epoch: 7, at: start)
        _ = life.takeRequest(at: start)
        life.answered(isFenced: false, mayEnd: false, at: start)
        return life
    }

    @Test func `a broker registers, sends heartbeats, and is used once it is not fenced`() {
        var life = BrokerLife(heartbeatMs: 2000)
        #expect(life.takeRequest(at: start) == nil)
        life.begin(at: start)
        #expect(life.takeRequest(at: start) == .registration)
        #expect(life.takeRequest(at: after(60_000)) == nil, "one request at a time")
        life.registered(epoch: 7, at: start)
        #expect(life.stage == .fenced)
        let heartbeat = BrokerLife.Request.heartbeat(
            epoch: 7, wantsShutdown: false)
        #expect(life.takeRequest(at: start) == heartbeat)
        life.answered(isFenced: true, mayEnd: false, at: start)
        #expect(life.stage == .fenced)
        #expect(life.takeRequest(at: after(100)) == heartbeat)
        life.answered(isFenced: false, mayEnd: false, at: after(100))
        #expect(life.stage == .active)
        #expect(life.takeRequest(at: after(2099)) == nil)
        #expect(life.takeRequest(at: after(2100)) == heartbeat)
    }

    @Test func `a failure is news once, and the next request comes soon`() {
        var life = active()
        _ = life.takeRequest(at: after(2000))
        let isNews = life.failed(.notController, at: after(2000))
        #expect(isNews)
        #expect(life.takeRequest(at: after(2100)) != nil)
        let isNewsAgain = life.failed(.notController, at: after(2100))
        #expect(!isNewsAgain)
        let isSilenceNews = life.failed(nil, at: after(2200))
        #expect(!isSilenceNews)
        #expect(life.stage == .active)
    }

    @Test(arguments: [ErrorCode.staleBrokerEpoch, .brokerIdNotRegistered])
    func `a broker that the controller has forgotten registers again`(_ error: ErrorCode) {
        var life = active()
        _ = life.failed(error, at: start)
        #expect(life.takeRequest(at: after(100)) == .registration)
    }

    @Test func `a broker takes leave until the controller lets it end`() {
        var life = active()
        life.leave(at: start)
        let farewell = BrokerLife.Request.heartbeat(
            epoch: 7, wantsShutdown: true)
        #expect(life.takeRequest(at: start) == farewell)
        life.answered(isFenced: false, mayEnd: false, at: start)
        #expect(life.takeRequest(at: after(100)) == farewell)
        life.answered(isFenced: true, mayEnd: true, at: after(100))
        #expect(life.stage == .ended)
        #expect(life.takeRequest(at: after(60_000)) == nil)
    }

    @Test func `a broker that does not take part ends at once`() {
        var life = BrokerLife(heartbeatMs: 2000)
        life.leave(at: start)
        #expect(life.stage == .ended)
    }

    @Test func `a broker that was alone sends heartbeats when others come`() {
        var life = BrokerLife(heartbeatMs: 2000)
        life.accompany(at: start)
        #expect(life.stage == .resting, "it is not registered yet")
        life.resume(epoch: 3)
        #expect(life.takeRequest(at: start) == nil)
        life.accompany(at: start)
        #expect(
            life.takeRequest(at: start)
                == .heartbeat(epoch: 3, wantsShutdown: false))
    }
}
