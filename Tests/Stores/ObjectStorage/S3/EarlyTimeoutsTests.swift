import Testing

@testable import HttpFixtures
@testable import ObjectStorage

@Suite struct EarlyTimeoutsTests {
    @Test func `the limit doubles once, and does not hold for large uploads`() {
        let limits = (0..<3).map { EarlyTimeouts().limitMs(for: 0, afterTimeouts: $0) }
        #expect(limits == [2000, 4000, nil])
        #expect(EarlyTimeouts().limitMs(for: 8 << 20, afterTimeouts: 0) == nil)
    }

    @Test func `a slow link gets more time until it is quick again`() {
        var timeouts = EarlyTimeouts()
        timeouts.note(5000, for: 0)
        #expect(timeouts.limitMs(for: 0, afterTimeouts: 0) == 15_000)
        for _ in 0..<40 { timeouts.note(25, for: 0) }
        #expect(timeouts.limitMs(for: 0, afterTimeouts: 0) == 2000)
    }

    @Test func `a request without an answer is sent again, and is no error`() throws {
        let bucket = try ScriptedBucket { _, number in
            number == 0 ? .refused(ScriptedServer.Reply(status: 403, pause: 25_000)) : .served
        }
        let store = try bucket.store()
        try store.put("a", [1])
        #expect(bucket.objects["p/a"] == [1])
        #expect(store.traffic.errors == 0)
    }
}
