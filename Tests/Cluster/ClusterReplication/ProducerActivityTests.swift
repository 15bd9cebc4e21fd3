import ClusterReplication
import EventLoop
import Syscalls
import Testing

@Suite struct ProducerActivityTests {
    @Test func `work earns more than producers write, and has no limit when they have rested`() {
        let produced = ChangeCount()
        var activity = ProducerActivity(produced)
        func credit(after bytes: Int, atMs milliseconds: Int64) -> Int? {
            produced.note(bytes)
            return activity.takeCredit(at: Instant(nanoseconds: milliseconds * 1_000_000))
        }
        #expect(credit(after: 5000, atMs: 1) == 0)
        #expect(credit(after: 700, atMs: 2) == 1400)
        #expect(credit(after: 0, atMs: 1001) == 0)
        #expect(credit(after: 0, atMs: 1002) == nil)
    }
}
