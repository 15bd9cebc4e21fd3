import BrokerSimulation
import Configuration
import KafkaProtocol
import LogEngine
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterGroups
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import Tiering
@testable import ClusterFixtures

/// A broker with an object store, whose topic `t` keeps nothing on the disk that is there.
final class TieredBroker {
    let store: SimulatedStore
    let world: BrokerWorld
    private(set) var values: [String] = []
    private let lastTick: Lock<Instant> = Lock(Instant(nanoseconds: 0))

    /// With `hasTickingClock`, the broker's own clock shows the time of the last ``tick(_:everyMs:)``.
    init(
        store: SimulatedStore = SimulatedStore(), seed: UInt64 = 1,
        settings: [String: String] = [:], restoring stored: StoredCluster? = nil,
        backup: SimulatedDisk? = nil, hasTickingClock: Bool = false
    ) throws {
        self.store = store
        world = try BrokerWorld(seed: seed, disk: backup, services: [TieringService.factory(store)])
        {
            $0.tierQuickly(settings)
        } equip: { [lastTick] in
            if hasTickingClock { $0.clock = { lastTick.withLock { $0 } } }
        }
        guard backup == nil else { return }
        if let stored {
            _ = try ClusterRestorer(on: world.broker).restore(stored, now: world.now)
            world.settle()
            try world.restart()
            return
        }
        try world.create(
            "t",
            configs: [
                ("remote.storage.enable", "true"), ("segment.bytes", "1048576"),
                ("local.retention.bytes", "1"), ("max.message.bytes", "1000000"),
            ])
    }

    var replica: Replica { get throws { try world.replica("t") } }

    /// Appends so many batches of 300 KB.
    func append(_ count: Int) throws {
        for _ in 0..<count {
            let value = "\(values.count) " + String(repeating: "x", count: 300_000)
            try world.append([value], to: replica)
            values.append(value)
        }
        world.settle()
    }

    func tick(_ count: Int = 1, everyMs step: Int64 = 1100) {
        for _ in 0..<count {
            world.wall += step
            let now: Instant = Instant(nanoseconds: world.wall * 1_000_000)
            lastTick.withLock { $0 = now }
            world.broker.scheduler.tick(now: now, wallTime: world.now)
            world.settle()
        }
    }

    func alter(_ name: String, _ value: String, of topic: String = "t") throws {
        let change = ConfigChange(name, .set, value)
        let decision = try world.broker.controller.incrementalAlterConfigs(
            [ResourceChange(.topic(topic), [change])], now: world.now)
        #expect(decision.value.allSatisfy { $0.error == nil })
        world.settle()
    }

    /// Makes a group commit an offset of the partition.
    func commit(_ offset: Int64, by group: String) throws {
        let broker = world.broker
        let now = world.now
        if broker.image.topics[TopicName.consumerOffsets] == nil {
            _ = try broker.topicCreator.createAutomatically(TopicName.consumerOffsets, now: now)
            world.settle()
        }
        var request = CommitRequest()
        request.offsets = [
            (try replica.partition, CommittedOffset(offset: offset, commitTimestamp: now))
        ]
        _ = try broker.groups.partition(of: group, in: broker.image)
            .commit(request, for: group, now: broker.core.clock(), wallTime: now)
    }

    var metrics: TierMetrics {
        get throws {
            let service = try #require(world.broker.service(TieringService.self))
            return TierMetrics(of: service.tier, world.broker.replicas.inUse)
        }
    }

    /// What a restore would find.
    var stored: StoredCluster {
        get throws { try StoredCluster(world.broker.image.tierName ?? "", in: store) }
    }

    /// Where the log begins on the disk.
    var localStart: Int64 {
        get throws {
            try replica.offset(for: .earliestLocal)?.offset.rawValue ?? -1
        }
    }
}
