import Syscalls
import Testing

@testable import LogEngine

struct SyncTimeoutTests {
    @Test func `syncs that follow each other run on one thread, also after a failure`() throws {
        let timeout = SyncTimeout(of: PendingCalls(), afterMs: 60_000)
        timeout.enable(sparing: "metadata")
        let threads = Lock<Set<[UInt8]>>([])
        for number in 0..<100 {
            try? timeout.run("a") { () throws(Errno) in
                let status = try FileSystem.contents(of: "/proc/thread-self/stat")
                let id = Array(status.prefix { $0 != UInt8(ascii: " ") })
                threads.withLock { _ = $0.insert(id) }
                if number == 50 { throw .inputOutput }
            }
        }
        #expect(threads.withLock { $0.count } == 1)
    }

    @Test func `a sync does not wait for another that runs`() throws {
        let timeout = SyncTimeout(of: PendingCalls(), afterMs: 20_000)
        timeout.enable(sparing: "metadata")
        try timeout.run("a") {}
        try timeout.run("a") { () throws(Errno) in try timeout.run("b") {} }
    }

    @Test func `ST3: a sync that hangs lets its caller go on, and its late failure is not lost`()
        throws
    {
        let timeout = SyncTimeout(of: PendingCalls(), afterMs: 100)
        timeout.enable(sparing: "metadata")
        let isReleased = Monitor(false)
        #expect(throws: Errno.inProgress) {
            try timeout.run("a") { () throws(Errno) in
                isReleased.wait { $0 ? () : nil }
                throw .inputOutput
            }
        }
        #expect(throws: Errno.inProgress) { try timeout.run("b") { Issue.record("it has begun") } }
        try timeout.run("metadata/c") {}
        isReleased.withLock { $0 = true }
        isReleased.wakeAll()
        for _ in 0..<30_000 {
            if (try? timeout.run("b") {}) != nil { break }
            Thread.sleep(milliseconds: 1)
        }
        #expect(throws: Errno.inputOutput) { try timeout.checkUnreported("a") }
        try timeout.checkUnreported("b")
    }
}
