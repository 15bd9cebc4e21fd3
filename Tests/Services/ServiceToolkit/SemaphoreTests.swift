import ServiceToolkit
import Syscalls
import Testing

@Suite struct SemaphoreTests {
    @Test func `holders do not overlap, and an urgent task overtakes those that wait`() throws {
        let test = try SteppedRunner()
        let semaphore = Semaphore(permits: 1)
        for name in ["first", "second", "urgent"] {
            test.runner.startHere { [runner = test.runner, events = test.events] in
                try await semaphore.withPermit(isUrgent: name == "urgent") {
                    events.note(name)
                    try await runner.yield()
                    events.note(name)
                }
            }
        }
        #expect(semaphore.hasWaiters)
        #expect(test.settle() == ["first", "first", "urgent", "urgent", "second", "second"])
        #expect(!semaphore.hasWaiters)
    }

    @Test func `an error returns the permit`() throws {
        let test = try SteppedRunner()
        let semaphore = Semaphore(permits: 1)
        for name in ["first", "second"] {
            test.runner.start { [events = test.events] in
                do {
                    try await semaphore.withPermit { throw ReadError.permanent(name) }
                } catch let error as ReadError {
                    events.note(error.cause)
                }
            }
        }
        #expect(test.settle() == ["first", "second"])
    }
}
