import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterReplication
@testable import Telemetry
@testable import ClusterFixtures

@Suite struct JournalAlertsTests {
    @Test func `a damaged journal is an alert, also after a restart, until its copy is deleted`()
        throws
    {
        let world = try BrokerWorld(equip: { $0.journalLimits.smallSyncs = 0 })
        try world.create("t")
        for _ in 0..<4 {
            try world.append(["a"], to: world.replica("t"))
            world.settle()
        }
        func problems() -> [String] {
            for seconds: Int64 in [1, 2] {
                world.broker.scheduler.tick(
                    now: Instant(nanoseconds: seconds * 1_000_000_000), wallTime: world.now)
            }
            return world.broker.alerts.all(of: .damagedJournal).map(\.problem)
        }
        world.disk.corrupt("strom.journal.0") { $0[100] ^= 1 }
        try world.crash(.kill)
        #expect(problems().map { $0.hasSuffix("was damaged in records of t-0") } == [true])
        try world.restart()
        #expect(problems().map { $0.hasSuffix("was damaged") } == [true])
        for name in try JournalDamage.copies(on: world.disk) { try world.disk.remove(name) }
        world.broker.scheduler.tick(now: Instant(nanoseconds: 3_000_000_000), wallTime: world.now)
        #expect(world.broker.alerts.all(of: .damagedJournal).isEmpty)
    }
}
