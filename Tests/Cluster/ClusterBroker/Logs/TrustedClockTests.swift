import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct TrustedClockTests {
    private static let hour: Int64 = 3_600_000

    /// A broker with records that expire after a week.
    private func world() throws -> BrokerWorld {
        let world = try BrokerWorld()
        try world.create("t")
        for value in ["a", "b"] { try world.append([value], to: world.replica("t")) }
        world.settle()
        for _ in 0..<2 { tick(world) }
        return world
    }

    /// Lets retention look twice: a segment must be closed before it goes.
    private func tick(_ world: BrokerWorld) {
        for _ in 0..<2 {
            world.wall += 300_000
            world.broker.scheduler.tick(
                now: Instant(nanoseconds: world.wall * 1_000_000), wallTime: world.now)
            world.settle()
        }
    }

    @Test(arguments: [true, false])
    func `a clock that is ten years ahead at a start deletes nothing`(clean: Bool) throws {
        let world = try world()
        world.wall += 10 * 365 * 24 * Self.hour
        if clean { try world.restart() } else { try world.crash(.powerLoss) }
        for _ in 0..<4 { tick(world) }
        #expect(try world.values(in: world.replica("t")) == ["a", "b"])
    }

    /// What `now` leaves out is told beside it.
    @Test func `records expire on time on a machine that sleeps`() throws {
        let world = try world()
        let uptime = world.wall
        world.wall += 8 * 24 * Self.hour
        for round in 1...4 as ClosedRange<Int64> {
            let now = Instant(nanoseconds: (uptime + round * 300_000) * 1_000_000)
            world.broker.scheduler.tick(now: now, wallTime: world.now, asleepMs: 8 * 24 * Self.hour)
            world.settle()
        }
        #expect(try world.replica("t").status.startOffset == Offset(rawValue: 2))
    }
}
