import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import Telemetry
@testable import Tiering
@testable import ClusterFixtures

@Suite struct StoreAlertsTests {
    @Test func `a store that refuses uploads is reported until it takes them`() throws {
        let tiered = try TieredBroker()
        let alerts = tiered.world.broker.alerts
        tiered.store.faults.isKeyDisabled = true
        try tiered.append(8)
        tiered.tick(12)
        #expect(alerts.all(of: .failingStore).map(\.subject) == ["uploads to"])
        tiered.store.faults.isKeyDisabled = false
        tiered.tick(12, everyMs: 10_000)
        #expect(alerts.all(of: .failingStore).isEmpty)
    }

    @Test func `a store without the controller's page is reported after a while`() throws {
        let store = SimulatedStore()
        let alerts = NodeAlerts()
        let catalog = MetadataBackup(of: "c", in: store)
        var watch = MetadataBackupWatch()
        var now = Instant(nanoseconds: 0)
        for step in [0, MonitoredStore.outageMs, 2000] {
            #expect(alerts.all(of: .failingStore).isEmpty)
            now = now.advanced(byMilliseconds: step)
            try watch.look(in: catalog, intervalMs: 1000, at: now, alerts)
        }
        #expect(alerts.all(of: .failingStore).map(\.subject) == ["catalog"])
        store.objects["strom-catalog/c/metadata/1-AAAAAAAAAAEAAAAAAAAAAg"] = [1]
        try watch.look(in: catalog, intervalMs: 1000, at: now, alerts)
        #expect(alerts.all(of: .failingStore).isEmpty)
    }
}
