import KafkaMessages
import Syscalls
import Telemetry
import Testing

@testable import HttpListener

@Suite struct NodeCountsTests {
    private let start = Instant.now()

    @Test func `a deleted replica takes nothing from the rates`() {
        let kept = ObjectIdentifier(Int.self)
        let deleted = ObjectIdentifier(Bool.self)
        var before = NodeCounts(at: start)
        var after = NodeCounts(at: start.advanced(byMilliseconds: 10_000))
        before.appended = [kept: (10, 100), deleted: (500, 5000)]
        after.appended = [kept: (30, 600)]
        let sample = after.sample(since: before)
        #expect([sample.recordsIn, sample.bytesIn] == [2, 50])
        #expect(sample.produceMedianMicros == -1)
    }

    @Test func `latency is that of the interval, and counts the requests that waited`() {
        var before = NodeCounts(at: start)
        for _ in 0..<1000 { before.served.add(nanoseconds: 900_000_000) }
        var after = before
        for _ in 0..<100 { after.served.add(nanoseconds: 30_000) }
        for _ in 0..<5 { after.waited.add(nanoseconds: 8_000_000) }
        let sample = after.sample(since: before)
        #expect([sample.produceMedianMicros, sample.produceTailMicros] == [32, 8388])
    }
}
