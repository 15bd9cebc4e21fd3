import KafkaProtocol
import Syscalls
import Testing

@testable import Mirroring

@Suite struct DelayedStartTests {
    private func follow(_ delayed: inout DelayedStart, _ start: Int64, delay: Int64, at time: Int64)
        -> Int64
    {
        delayed.follow(
            Offset(rawValue: start), afterMs: delay, at: Instant(nanoseconds: time * 1_000_000)
        ).rawValue
    }

    @Test func `without a delay it follows at once`() {
        var delayed = DelayedStart()
        #expect(follow(&delayed, 7, delay: 0, at: 0) == 7)
    }

    @Test func `steady deletions are followed late, never early, and not much later`() {
        var delayed = DelayedStart()
        for time: Int64 in 0..<5000 {
            let start = follow(&delayed, time, delay: 1600, at: time)
            #expect(start <= max(0, time - 1600))
            #expect(start >= time - 1700)
        }
    }
}
