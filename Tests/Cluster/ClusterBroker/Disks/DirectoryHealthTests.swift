import LogEngine
import Syscalls
import Testing

@testable import ClusterBroker

@Suite struct DirectoryHealthTests {
    private final class World {
        let calls = PendingCalls()
        var health = DirectoryHealth()
        var now = Instant(nanoseconds: 0)

        /// Observes five times a second.
        func pass(_ milliseconds: Int64) {
            for _ in 0..<milliseconds / 200 {
                now = now.advanced(byMilliseconds: 200)
                health.observe(calls, at: now)
            }
        }
    }

    @Test func `a call that does not return is slow after two seconds, and hangs after five`() {
        let world = World()
        let call = world.calls.begin()
        world.pass(1800)
        #expect(!world.health.isDoubtful(at: world.now))
        world.pass(3000)
        #expect(world.health.isDoubtful(at: world.now))
        #expect(world.health.fault == nil)
        world.pass(600)
        #expect(world.health.fault == .hanging)
        world.calls.end(call)
        world.pass(200)
        #expect(world.health.fault == nil)
        #expect(world.health.isDoubtful(at: world.now))
        world.pass(2000)
        #expect(!world.health.isDoubtful(at: world.now))
        #expect(!world.health.isOnProbation(at: world.now))
    }

    @Test func `slow calls that overlap for ever are no trouble`() {
        let world = World()
        var older = world.calls.begin()
        for _ in 0..<30 {
            let newer = world.calls.begin()
            world.pass(2000)
            #expect(world.health.fault == nil)
            world.calls.end(older)
            older = newer
        }
    }

    @Test func `a large sync has time for its bytes`() {
        let world = World()
        _ = world.calls.begin(writing: 1 << 30)
        world.pass(30_000)
        #expect(world.health.fault == nil)
        world.pass(8000)
        #expect(world.health.fault == .hanging)
    }

    @Test func `a pause of the process is not held against the disk`() {
        let world = World()
        _ = world.calls.begin()
        world.pass(400)
        world.now = world.now.advanced(byMilliseconds: 60_000)
        world.pass(200)
        #expect(world.health.fault == nil)
    }

    @Test func `trouble that returns doubles the probation, up to half a minute`() {
        let world = World()
        func probationSeconds() -> Int {
            world.health.note(isFull: true, at: world.now)
            world.health.note(isFull: false, at: world.now)
            var seconds = 0
            while world.health.isOnProbation(at: world.now) {
                world.pass(1000)
                seconds += 1
            }
            return seconds
        }
        #expect((0..<6).map { _ in probationSeconds() } == [2, 4, 8, 16, 30, 30])
        world.pass(120_000)
        #expect(probationSeconds() == 2)
    }
}
