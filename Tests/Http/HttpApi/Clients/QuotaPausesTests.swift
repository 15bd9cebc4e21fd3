import Security
import Syscalls
import Testing

@testable import HttpApi

@Suite struct QuotaPausesTests {
    @Test func `a pause refuses and then delays only its principal at its endpoint`() {
        let pauses = QuotaPauses()
        let start = Instant(nanoseconds: 0)
        pauses.begin(2000, of: Principal(name: "ann"), at: "a", now: start)
        pauses.begin(10, of: Principal(name: "ann"), at: "a", now: start)
        let cases: [(String, String, Int64, String)] = [
            ("ann", "a", 1749, "429 User:ann has used up a quota"), ("ann", "a", 1750, "250"),
            ("ann", "a", 3000, "0"), ("ann", "b", 0, "0"), ("bob", "a", 0, "0"),
        ]
        for (name, endpoint, elapsedMs, expected) in cases {
            let now = start.advanced(byMilliseconds: elapsedMs)
            #expect(
                outcome { try pauses.delayMs(of: Principal(name: name), at: endpoint, now: now) }
                    == expected)
        }
    }
}
