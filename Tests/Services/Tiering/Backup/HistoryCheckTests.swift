import BrokerSimulation
import LogEngine
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import Telemetry
@testable import Tiering
@testable import ClusterFixtures

@Suite struct HistoryCheckTests {
    private let living: TieredBroker
    private let backup: SimulatedDisk

    /// A cluster whose disk was copied after it had uploaded some segments.
    init() throws {
        living = try TieredBroker()
        try living.append(8)
        living.tick(8)
        backup = try living.world.disk.copy(seed: 9)
    }

    private func startBackup(calling dead: String = "") throws -> TieredBroker {
        let copy = try TieredBroker(
            store: living.store, seed: dead.isEmpty ? 50 : 60,
            settings: ["strom.tier.inherited.clusters": dead], backup: backup)
        copy.tick(3)
        return copy
    }

    private func goOn() throws {
        try living.append(8)
        living.tick(12)
    }

    private func alert(of tiered: TieredBroker) -> NodeAlert? {
        tiered.world.broker.alerts.all(of: .otherHistory).first
    }

    /// The value of `strom.tier.inherited.clusters` that the alert advises.
    private func labels(of tiered: TieredBroker) throws -> String {
        String(try #require(alert(of: tiered)?.advice.firstMatch(of: /clusters=(\S+);/)).1)
    }

    private var segments: Set<String> {
        Set(living.store.objects.keys.filter { $0.hasSuffix(".segment") })
    }

    @Test(arguments: [false, true])
    func `a backup deletes nothing and writes no catalog, also beside a build without marks (TI11)`(
        hasMarks: Bool
    ) throws {
        if !hasMarks { try living.world.restart() }
        try goOn()
        if !hasMarks {
            living.store.objects = living.store.objects.filter { !$0.key.contains("/history/") }
        }
        let before = living.store.objects.filter { !$0.key.contains("/history/") }
        let copy = try startBackup()
        copy.tick(6, everyMs: OrphanSweep.intervalMs)
        try copy.world.restart()
        copy.tick(6, everyMs: OrphanSweep.intervalMs)
        #expect(living.store.objects.filter { !$0.key.contains("/history/") } == before)
        #expect(alert(of: copy)?.problem.contains("these disks lack") == true)
    }

    @Test func `a new topic leaves a mark before the catalog has it`() throws {
        try living.world.create("new")
        living.tick(3, everyMs: 1)
        #expect(alert(of: try startBackup()) != nil)
    }

    @Test func `a copy of an idle cluster that deletes a topic does not take it from the other`()
        throws
    {
        let copy = try startBackup()
        let before = segments
        _ = try copy.world.broker.controller.deleteTopics([.init(name: "t")], now: copy.world.now)
        for _ in 0..<6 {
            for tiered in [copy, living] {
                tiered.tick(everyMs: OrphanSweep.intervalMs)
                tiered.tick()
            }
        }
        #expect(segments == before)
        #expect(alert(of: copy) != nil)
        #expect(alert(of: living) != nil)
    }

    @Test func `the cluster keeps what its copy has uploaded until that is called dead`() throws {
        try goOn()
        let own = segments
        let copy = try startBackup()
        try copy.append(8)
        copy.tick(4)
        let all = segments
        try living.world.restart()
        try living.world.create("later")
        living.tick(6, everyMs: OrphanSweep.intervalMs)
        #expect(all != own)
        #expect(segments == all)
        #expect(try living.stored.partitions.count == 2)
        living.world.configuration.tierQuickly([
            "strom.tier.inherited.clusters": try labels(of: living)
        ])
        try living.world.restart()
        living.tick(6, everyMs: OrphanSweep.intervalMs)
        #expect(segments == own)
        #expect(alert(of: living) == nil)
    }

    @Test func `a backup takes over catalog and objects when the other is called dead`() throws {
        let own = segments
        try living.world.create("later")
        try goOn()
        let copy = try startBackup(calling: labels(of: startBackup()))
        copy.tick(6, everyMs: OrphanSweep.intervalMs)
        #expect(segments == own)
        #expect(alert(of: copy) == nil)
        #expect(try copy.stored.partitions.map(\.name.topic) == ["t"])
    }

    @Test func `restarts are one history, of which little is kept`() throws {
        for _ in 0..<25 {
            try living.world.crash(.powerLoss)
            living.tick(3)
        }
        living.tick(3, everyMs: OrphanSweep.intervalMs)
        #expect(alert(of: living) == nil)
        #expect(TierHistory(living.world.broker.image).marks.count == 16)
        #expect(living.store.objects.keys.count { $0.contains("/history/") } == 1)
    }
}
