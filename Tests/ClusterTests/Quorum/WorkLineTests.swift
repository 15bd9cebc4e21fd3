import Syscalls
import Testing

@testable import ClusterRaft

@Suite struct WorkLineTests {
    @Test func `work is done in its order, also work that other work adds`() {
        let line = WorkLine(name: "test", hasThread: false)
        let done = Lock<[Int]>([])
        line.add(mayWait: false) {
            line.add(mayWait: true) { done.withLock { $0.append(2) } }
            done.withLock { $0.append(1) }
        }
        #expect(done.withLock { $0 } == [1, 2])
    }

    @Test func `a thread that must not wait leaves the work to the line's own`() {
        let line = WorkLine(name: "test", hasThread: true)
        let done = Monitor<[Int]>([])
        for number in 0..<100 {
            line.add(mayWait: number % 7 == 0) {
                done.withLock { $0.append(number) }
                done.wakeAll()
            }
        }
        let all = done.wait { $0.count == 100 ? $0 : nil }
        #expect(all == Array(0..<100))
        line.stop()
    }

    @Test func `finish waits for the thread that is at work`() {
        let line = WorkLine(name: "test", hasThread: true)
        let (mayEnd, done) = (Monitor(false), Lock(0))
        for _ in 0..<3 {
            line.add(mayWait: false) {
                mayEnd.wait { mayEnd -> Void? in mayEnd ? () : nil }
                done.withLock { $0 += 1 }
            }
        }
        #expect(done.withLock { $0 } == 0)
        mayEnd.withLock { $0 = true }
        mayEnd.wakeAll()
        line.finish()
        #expect(done.withLock { $0 } == 3)
        line.stop()
    }

    @Test func `finish does the work that a simulation would do later`() {
        let later = Lock<[@Sendable () -> Void]>([])
        let line = WorkLine(name: "test", hasThread: false) { work in
            later.withLock { $0.append(work) }
        }
        let done = Lock(0)
        line.add(mayWait: true) { done.withLock { $0 += 1 } }
        line.finish()
        #expect(done.withLock { $0 } == 1)
        for work in later.withLock({ $0 }) { work() }
        #expect(done.withLock { $0 } == 1)
    }
}
