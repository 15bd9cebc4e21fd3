import Scheduling
import Syscalls
import Testing

@Suite struct SerialQueueTests {
    @Test func `work is done in its order, also work that other work adds`() {
        let queue = SerialQueue(name: "test", execution: .inline)
        let done = Lock<[Int]>([])
        queue.add(mayWait: false) {
            queue.add(mayWait: true) { done.withLock { $0.append(2) } }
            done.withLock { $0.append(1) }
        }
        #expect(done.withLock { $0 } == [1, 2])
    }

    @Test func `a thread that must not wait leaves the work to the queue's own`() {
        let queue = SerialQueue(name: "test", execution: .threads)
        let done = Monitor<[Int]>([])
        for number in 0..<100 {
            queue.add(mayWait: number % 7 == 0) {
                done.withLock { $0.append(number) }
                done.wakeAll()
            }
        }
        let all = done.wait { $0.count == 100 ? $0 : nil }
        #expect(all == Array(0..<100))
        queue.stop()
    }

    @Test func `finish waits for the thread that is at work`() {
        let queue = SerialQueue(name: "test", execution: .threads)
        let (mayEnd, done) = (Monitor(false), Lock(0))
        for _ in 0..<3 {
            queue.add(mayWait: false) {
                mayEnd.wait { mayEnd -> Void? in mayEnd ? () : nil }
                done.withLock { $0 += 1 }
            }
        }
        #expect(done.withLock { $0 } == 0)
        mayEnd.withLock { $0 = true }
        mayEnd.wakeAll()
        queue.finish()
        #expect(done.withLock { $0 } == 3)
        queue.stop()
    }

    @Test func `finish does the work that a simulation would do later`() {
        let later = Lock<[@Sendable () -> Void]>([])
        let queue = SerialQueue(
            name: "test", execution: .deferred { work in later.withLock { $0.append(work) } })
        let done = Lock(0)
        queue.add(mayWait: true) { done.withLock { $0 += 1 } }
        queue.finish()
        #expect(done.withLock { $0 } == 1)
        for work in later.withLock({ $0 }) { work() }
        #expect(done.withLock { $0 } == 1)
    }
}
