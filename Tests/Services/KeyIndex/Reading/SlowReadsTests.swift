import Syscalls
import Testing

@testable import KeyIndex

@Suite struct SlowReadsTests {
    private func at(_ ms: Int64) -> Instant { Instant(nanoseconds: ms * 1_000_000) }

    @Test func `only a slow read starts a rest, and a later one does not shorten it`() {
        var reads = SlowReads()
        reads.noteRead(from: at(0), to: at(4))
        #expect(reads.allowsRead(at: at(4)))
        reads.noteRead(from: at(100), to: at(150))
        reads.noteRead(from: at(149), to: at(155))
        #expect(!reads.allowsRead(at: at(1099)))
        #expect(reads.allowsRead(at: at(1100)))
    }
}
