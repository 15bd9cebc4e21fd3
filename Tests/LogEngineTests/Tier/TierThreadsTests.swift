import LogTier
import Syscalls
import Testing

struct TierThreadsTests {
    @Test func `all work is done, by no more threads than allowed`() {
        let threads = TierThreads(name: "test-tier", limit: 3)
        let state = Monitor((running: 0, most: 0, done: 0))
        for _ in 0..<50 {
            threads.run {
                state.withLock { state in
                    state.running += 1
                    state.most = max(state.most, state.running)
                }
                Thread.sleep(milliseconds: 1)
                state.withLock { state in
                    state.running -= 1
                    state.done += 1
                }
                state.wakeAll()
            }
        }
        let most = state.wait(milliseconds: 10_000) { $0.done == 50 ? $0.most : nil }
        #expect(most.map { 1...3 ~= $0 } == true)
        threads.stop()
    }
}
