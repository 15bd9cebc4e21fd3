import Security
import Syscalls
import Testing

@testable import Server

struct AuthenticationCacheTests {
    private let cache = AuthenticationCache()
    private let ann = Principal(name: "ann")

    private func time(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

    @Test func `a login counts for a minute, and only from its address`() {
        let own = cache.key("a", [], at: .loopback4)
        let other = cache.key("a", [], at: .any4)
        cache.keep(.init(principal: ann), as: own, now: time(0))
        let found = [(own, 59), (own, 60), (other, 0)].map { (key: [UInt8], seconds: Int64) in
            cache.login(key, now: time(seconds)) { _, _ in nil }?.principal
        }
        #expect(found == [ann, nil, nil])
    }

    @Test func `one request renews a login before it ends`() {
        cache.keep(.init(principal: ann), as: [1], now: time(0))
        let renewals = [49, 51, 52].map { cache.beginRenewal(of: [1], now: time($0)) }
        #expect(renewals == [false, true, false])
        #expect(cache.login([1], now: time(52)) { _, _ in nil }?.principal == ann)
    }
}
