import Syscalls
import Testing

@testable import ClusterBroker

@Suite struct PeriodicTaskTests {
    private func at(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    @Test
    func `a task without an interval runs in every round, any other one when its time has come`() {
        var schedule = TaskSchedule([
            PeriodicTask { _ in }, PeriodicTask(everyMs: 100) { _ in },
            PeriodicTask(everyMs: 100, first: 10) { _ in },
            PeriodicTask(everyMs: .max) { _ in },
        ])
        let counts = [1, 9, 11, 100, 101, 110, 111, 250].map { schedule.takeDue(at: at($0)).count }
        #expect(counts == [1, 1, 2, 1, 2, 1, 2, 3])
    }
}
