import Security
import Syscalls
import Testing

@testable import HttpApi

@Suite struct ApiWorkersTests {
    @Test func `one principal gets at most half of the streams, until it ends one`() {
        let workers = ApiWorkers(slots: 12)
        defer { workers.stop() }
        func begin(_ name: String) -> Int {
            do { try workers.beginStream(of: Principal(name: name)) } catch { return error.status }
            return 200
        }
        #expect(["ann", "ann", "ann", "bob"].map(begin) == [200, 200, 429, 200])
        workers.endStream(of: Principal(name: "ann"))
        #expect(["ann", "eve", "joe"].map(begin) == [200, 200, 429])
    }

    @Test func `one user's pages of rows leave room for those of another`() {
        let workers = ApiWorkers(slots: 8)
        let gate = Monitor(false)
        func start(_ user: String) -> Bool {
            let wait: @Sendable () -> Void = {
                let _: Void? = gate.wait(milliseconds: 60_000) { $0 ? () : nil }
            }
            return (try? workers.start(in: .rows, for: user, wait)) != nil
        }
        #expect(["ann", "ann", "ann", "ann", "bob"].map(start) == [true, true, true, false, true])
        gate.withLock { $0 = true }
        gate.wakeAll()
        workers.stop()
    }

    @Test func `no call starts after the stop`() {
        let workers = ApiWorkers(slots: 12)
        workers.stop()
        #expect(
            outcome { try workers.start(in: .calls, for: "ann") {} } == "503 the broker is stopping"
        )
    }
}
