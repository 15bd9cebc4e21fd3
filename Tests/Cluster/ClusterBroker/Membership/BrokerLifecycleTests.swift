import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterBroker

@Suite struct BrokerLifecycleTests {
    private let start = Instant(nanoseconds: 1_000_000_000)

    private func after(_ milliseconds: Int64) -> Instant {
        start.advanced(byMilliseconds: milliseconds)
    }

    /// A broker that is registered as 7 and used by clients.
    private func active() -> BrokerLifecycle {
        var lifecycle = BrokerLifecycle(heartbeatMs: 2000)
        lifecycle.begin(at: start)
        _ = lifecycle.takeRequest(at: start)
        lifecycle.registered(epoch: 7, at: start)
        _ = lifecycle.takeRequest(at: start)
        lifecycle.answered(isFenced: false, mayEnd: false, at: start)
        return lifecycle
    }

    @Test func `a broker registers, sends heartbeats, and is used once it is not fenced`() {
        var lifecycle = BrokerLifecycle(heartbeatMs: 2000)
        #expect(lifecycle.takeRequest(at: start) == nil)
        lifecycle.begin(at: start)
        #expect(lifecycle.takeRequest(at: start) == .registration)
        #expect(lifecycle.takeRequest(at: after(60_000)) == nil, "one request at a time")
        lifecycle.registered(epoch: 7, at: start)
        #expect(lifecycle.stage == .fenced)
        let heartbeat = BrokerLifecycle.Request.heartbeat(
            epoch: 7, wantsShutdown: false)
        #expect(lifecycle.takeRequest(at: start) == heartbeat)
        lifecycle.answered(isFenced: true, mayEnd: false, at: start)
        #expect(lifecycle.stage == .fenced)
        #expect(lifecycle.takeRequest(at: after(100)) == heartbeat)
        lifecycle.answered(isFenced: false, mayEnd: false, at: after(100))
        #expect(lifecycle.stage == .active)
        #expect(lifecycle.takeRequest(at: after(2099)) == nil)
        #expect(lifecycle.takeRequest(at: after(2100)) == heartbeat)
    }

    @Test func `a failure is news once, and the next request comes soon`() {
        var lifecycle = active()
        _ = lifecycle.takeRequest(at: after(2000))
        let isNews = lifecycle.failed(.notController, at: after(2000))
        #expect(isNews)
        #expect(lifecycle.takeRequest(at: after(2100)) != nil)
        let isNewsAgain = lifecycle.failed(.notController, at: after(2100))
        #expect(!isNewsAgain)
        let isSilenceNews = lifecycle.failed(nil, at: after(2200))
        #expect(!isSilenceNews)
        #expect(lifecycle.stage == .active)
    }

    @Test(arguments: [ErrorCode.staleBrokerEpoch, .brokerIdNotRegistered])
    func `a broker that the controller has forgotten registers again`(_ error: ErrorCode) {
        var lifecycle = active()
        _ = lifecycle.failed(error, at: start)
        #expect(lifecycle.takeRequest(at: after(100)) == .registration)
    }

    @Test func `a broker takes leave until the controller lets it end`() {
        var lifecycle = active()
        lifecycle.leave(at: start)
        let farewell = BrokerLifecycle.Request.heartbeat(
            epoch: 7, wantsShutdown: true)
        #expect(lifecycle.takeRequest(at: start) == farewell)
        lifecycle.answered(isFenced: false, mayEnd: false, at: start)
        #expect(lifecycle.takeRequest(at: after(100)) == farewell)
        lifecycle.answered(isFenced: true, mayEnd: true, at: after(100))
        #expect(lifecycle.stage == .ended)
        #expect(lifecycle.takeRequest(at: after(60_000)) == nil)
    }

    @Test func `a broker that does not take part ends at once`() {
        var lifecycle = BrokerLifecycle(heartbeatMs: 2000)
        lifecycle.leave(at: start)
        #expect(lifecycle.stage == .ended)
    }

    @Test func `a broker that was alone sends heartbeats when others come`() {
        var lifecycle = BrokerLifecycle(heartbeatMs: 2000)
        lifecycle.accompany(at: start)
        #expect(lifecycle.stage == .idle, "it is not registered yet")
        lifecycle.resume(epoch: 3)
        #expect(lifecycle.takeRequest(at: start) == nil)
        lifecycle.accompany(at: start)
        #expect(
            lifecycle.takeRequest(at: start)
                == .heartbeat(epoch: 3, wantsShutdown: false))
    }

    @Test func `a new controller gets a heartbeat while the former one has not answered`() {
        var lifecycle = active()
        #expect(lifecycle.takeRequest(at: after(2000)) != nil)
        lifecycle.turnToNewController(at: after(2500))
        #expect(
            lifecycle.takeRequest(at: after(2500)) == .heartbeat(epoch: 7, wantsShutdown: false))
    }
}
