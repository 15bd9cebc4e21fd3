import Syscalls
import Testing

@testable import ClusterRaft

@Suite struct FoundingDoubtTests {
    private func at(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

    @Test func `a new broker serves nobody for as long as another cluster calls it`() {
        var doubt = FoundingDoubt(foundedAt: at(0))
        let stops = [1, 25, 50].map { doubt.noteCall(hasTopics: true, at: at($0)) }
        let resumes = [55, 61, 62].map { doubt.expire(at: at($0)) }
        #expect(stops == [true, false, false])
        #expect(resumes == [false, true, false])
    }

    @Test func `an older broker goes on if it has topics`() {
        for foundedAt in [at(0), nil] {
            var doubt = FoundingDoubt(foundedAt: foundedAt)
            let stops = [true, false].map { doubt.noteCall(hasTopics: $0, at: at(31)) }
            #expect(stops == [false, true])
        }
    }
}
