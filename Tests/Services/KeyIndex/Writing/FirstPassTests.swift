import KafkaProtocol
import Syscalls
import Testing

@testable import KeyIndex

@Suite struct FirstPassTests {
    @Test func `a pass has the time of tombstones from the first compaction that it meets`() {
        let start = Instant.now()
        var pass = FirstPass(cleanedInTier: Offset(rawValue: 5), now: start)
        let looks: [(cleaned: Int64, ms: Int64)] = [
            (5, 9000), (8, 9500), (9, 9999), (9, 20_000), (10, 20_001),
        ]
        let answers = looks.map { look in
            pass.lasts(
                cleanedInTier: Offset(rawValue: look.cleaned), retentionMs: 1000,
                now: start.advanced(byMilliseconds: look.ms))
        }
        #expect(answers == [true, true, true, true, false])
    }
}
