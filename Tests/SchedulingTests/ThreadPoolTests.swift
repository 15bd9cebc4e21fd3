import Scheduling
import Syscalls
import Testing

struct ThreadPoolTests {
    @Test func `all work is done, by no more threads than allowed`() {
        let threads = ThreadPool(name: "test", limit: 3, execution: .threads)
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
        threads.stop(waitingMs: 10_000)
    }

    @Test func `a stop drops the work that has not begun, and does not wait for long`() {
        let pool = ThreadPool(name: "test", limit: 1, execution: .threads)
        let state = Monitor((begun: 0, mayEnd: false))
        for _ in 0..<3 {
            pool.run {
                state.withLock { $0.begun += 1 }
                state.wakeAll()
                let _: Void = state.wait { $0.mayEnd ? () : nil }
            }
        }
        let _: Void = state.wait { $0.begun > 0 ? () : nil }
        pool.stop(waitingMs: 1)
        state.withLock { $0.mayEnd = true }
        state.wakeAll()
        pool.stop(waitingMs: 60_000)
        #expect(state.withLock { $0.begun } == 1)
    }

    @Test func `without threads the caller does the work, or a simulation`() {
        let (done, later) = (Lock(0), Lock<[@Sendable () -> Void]>([]))
        let inline = Execution(threads: false, scheduler: nil)
        let deferred = Execution(threads: false) { work in later.withLock { $0.append(work) } }
        for execution in [inline, deferred] {
            ThreadPool(name: "test", limit: 1, execution: execution).run {
                done.withLock { $0 += 1 }
            }
        }
        #expect(done.withLock { $0 } == 1)
        for work in later.withLock({ $0 }) { work() }
        #expect(done.withLock { $0 } == 2)
    }
}
