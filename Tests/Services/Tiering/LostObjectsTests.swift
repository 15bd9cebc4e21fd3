import StorageSimulation
import Testing

@testable import ClusterBroker
@testable import Telemetry
@testable import Tiering
@testable import ClusterFixtures

@Suite struct LostObjectsTests {
    private func problems(_ tiered: TieredBroker) -> [String] {
        tiered.tick(4, everyMs: 10_000)
        return tiered.world.broker.alerts.all(of: .lostObjects).map(\.problem)
    }

    @Test(arguments: [".segment", "/manifest-"])
    func `a missing object is an alert until it is put back`(kind: String) throws {
        let tiered = try TieredBroker()
        try tiered.append(20)
        tiered.tick(4)
        #expect(problems(tiered).isEmpty)
        let objects = tiered.store.objects
        tiered.store.objects = objects.filter { !$0.key.contains(kind) }
        try tiered.world.restart()
        _ = try? tiered.world.values(in: tiered.replica)
        let found = problems(tiered)
        #expect(!found.isEmpty)
        #expect(found.allSatisfy { $0.contains(kind) && $0.hasSuffix(":0 is missing") })
        tiered.store.objects.merge(objects) { new, _ in new }
        #expect(problems(tiered).isEmpty)
    }

    @Test func `one partition gives up its lost manifest, and is tiered again`() throws {
        let tiered = try TieredBroker()
        try tiered.append(20)
        tiered.tick(4)
        tiered.store.objects = tiered.store.objects.filter { !$0.key.contains("/manifest-") }
        try tiered.world.restart()
        _ = try? tiered.world.values(in: tiered.replica)
        #expect(!problems(tiered).isEmpty)
        _ = try tiered.world.broker.checkpoints.deleteRecords(of: tiered.replica, before: nil)
        #expect(problems(tiered).isEmpty)
        try tiered.append(20)
        #expect(problems(tiered).isEmpty)
        #expect(try tiered.localStart > 30)
        #expect(
            try tiered.world.values(in: tiered.replica, from: 20) == Array(tiered.values[20...]))
    }

    @Test func `the alert ends when the records are given up`() throws {
        let tiered = try TieredBroker()
        try tiered.append(20)
        tiered.tick(4)
        tiered.store.objects = [:]
        try tiered.world.restart()
        _ = try? tiered.world.values(in: tiered.replica)
        #expect(!problems(tiered).isEmpty)
        try tiered.alter("remote.log.delete.on.disable", "true")
        try tiered.alter("remote.storage.enable", "false")
        #expect(problems(tiered).isEmpty)
    }
}
