import Configuration
import KafkaProtocol
import LogEngine
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import Telemetry
@testable import Tiering
@testable import ClusterFixtures

@Suite struct TieringServiceTests {
    @Test func `records leave the disk, and are read from the object store, also after a restart`()
        throws
    {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        #expect(try world.localStart > 10)
        #expect(try world.replica.status.startOffset == .zero)
        #expect(try world.world.values(in: world.replica) == world.values)
        for kind in [CrashKind.kill, .powerLoss] {
            try world.world.crash(kind)
            #expect(try world.replica.status.startOffset == .zero)
            #expect(try world.world.values(in: world.replica) == world.values)
        }
        try world.append(10)
        world.tick(4)
        #expect(try world.world.values(in: world.replica) == world.values)
        #expect(world.store.misuse == nil)
    }

    @Test(arguments: ["retention.ms", "retention.bytes"])
    func `the store keeps what the topic's table lacks, and the disk need not`(limit: String) throws
    {
        let world = try TieredBroker()
        try world.alter("strom.lake", "iceberg")
        try world.append(20)
        try world.alter(limit, "1")
        world.tick(5)
        #expect(try world.replica.status.startOffset == .zero)
        #expect(try world.localStart > 10)
        try world.world.commitTable(of: "t", upTo: 7)
        world.tick(5)
        #expect(try world.replica.status.startOffset.rawValue == 6)
    }

    @Test func `nothing leaves the disk while the key for encryption is disabled`() throws {
        let world = try TieredBroker()
        world.store.faults.isKeyDisabled = true
        try world.append(20)
        world.tick(5)
        #expect(try world.localStart == 0)
        world.store.faults.isKeyDisabled = false
        world.tick(5)
        #expect(try world.localStart > 10)
        #expect(try world.world.values(in: world.replica) == world.values)
    }

    @Test func `nothing leaves the disk while the object store is away (TI3)`() throws {
        let world = try TieredBroker()
        world.store.faults.isGone = true
        try world.append(20)
        world.tick(5)
        #expect(try world.localStart == 0)
        world.store.faults.isGone = false
        world.tick(5)
        #expect(try world.localStart > 10)
        world.store.faults.isGone = true
        let result = try world.replica.read(at: .zero, ReadRequest())
        guard case .tier? = result.error else {
            Issue.record("the read gave \(String(describing: result.error))")
            return
        }
    }

    @Test func `the account has what is kept of the store, and no piece that has been moved`()
        throws
    {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        #expect(try world.world.values(in: world.replica) == world.values)
        let memory = world.world.broker.memory
        #expect(memory.serviceAccounts.map(\.name) == ["tiering"])
        #expect(1..<100_000 ~= memory.serviceAccounts[0].byteCount)
    }

    @Test func `a segment stays on the disk while the store does not show it (OB3)`() throws {
        let world = try TieredBroker()
        try world.alter("local.retention.bytes", "-1")
        try world.append(20)
        world.tick(4)
        let key = world.store.objects.keys.filter { $0.hasSuffix(".segment") }.sorted()[2]
        let object = world.store.objects[key]
        world.store.objects[key]?.removeLast()
        try world.world.restart()
        try world.alter("local.retention.bytes", "1")
        try world.append(10)
        world.tick(6)
        #expect(try world.localStart == 6)
        #expect(try world.replica.offset(for: .latestTiered)?.offset.rawValue == 26)
        #expect(world.world.broker.alerts.all(of: .lostObjects).map(\.subject) == [key])
        world.store.objects[key] = object
        world.tick(4, everyMs: 60_000)
        #expect(try world.localStart == 27)
    }

    @Test func `the next upload raises the level of the tier, which never falls`() throws {
        let tiered = try TieredBroker()
        let controller = tiered.world.broker.controller
        for (level, direction) in [(1, FeatureUpdate.Direction.upgrade), (1, .unsafeDowngrade)] {
            _ = try controller.updateFeatures(
                [FeatureUpdate(SupportedFeature.tierVersion, to: Int16(level), direction)],
                now: tiered.world.now)
            tiered.world.settle()
            #expect(tiered.world.broker.image.tierVersion == (direction == .upgrade ? 1 : 2))
            try tiered.append(4)
            tiered.tick(4)
            #expect(tiered.world.broker.image.tierVersion == 2)
        }
    }

    @Test func `the tail is written and read without the object store (TI10)`() throws {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        let calls = world.store.calls
        try world.append(1)
        #expect(try world.world.values(in: world.replica, from: 20) == [world.values[20]])
        #expect(world.store.calls == calls)
    }

    @Test func `the metrics tell what waits, what is stored, and how the cache is used`() throws {
        let world = try TieredBroker()
        try world.append(20)
        let before = try #require(world.metrics.partitions.first).sizes
        world.tick(4)
        for _ in 0..<3 { _ = try world.replica.read(at: .zero, ReadRequest()) }
        let after = try world.metrics
        #expect(before.storedBytes == 0)
        #expect(after.partitions[0].sizes.lagBytes == 0)
        #expect(before.lagBytes > 0)
        #expect(after.partitions[0].sizes.storedBytes == before.lagBytes)
        #expect(after.cache.misses == 1)
        #expect(after.cache.hits == 2)
    }

    @Test func `internal topics cannot be tiered, and compacted ones must be copied`() throws {
        let world = try TieredBroker().world
        let tiered = [("remote.storage.enable", "true"), ("cleanup.policy", "compact")]
        try world.create("a", configs: tiered)
        #expect(throws: ClusterError.self) {
            try world.create(TopicName.consumerOffsets, configs: tiered)
        }
        #expect(throws: ClusterError.self) {
            try world.create("b", configs: tiered + [("remote.log.copy.disable", "true")])
        }
    }

    @Test func `deleted records stay deleted in the object store`() throws {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        let start = try world.world.broker.checkpoints.deleteRecords(
            of: world.replica, before: Offset(rawValue: 5))
        #expect(start.rawValue == 5)
        world.tick(2)
        #expect(try world.replica.isStartDurable(at: start))
        try world.world.crash(.powerLoss)
        #expect(try world.replica.status.startOffset == start)
        #expect(
            try world.world.values(in: world.replica, from: 5) == Array(world.values.dropFirst(5)))
        #expect(throws: ReplicaError.self) { try world.world.values(in: world.replica, from: 4) }
    }

    @Test func `retention applies to the object store too`() throws {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        try world.alter("retention.ms", "100000")
        world.world.wall += 200_000
        try world.append(1)
        world.tick(4)
        let start = try world.replica.status.startOffset
        #expect(start.rawValue > 10)
        #expect(throws: ReplicaError.self) { try world.world.values(in: world.replica) }
    }

    @Test func `the last segment of an idle topic is copied, and expires`() throws {
        let world = try TieredBroker()
        try world.alter("local.retention.bytes", "-2")
        try world.alter("local.retention.ms", "10000")
        try world.alter("retention.ms", "100000")
        try world.append(1)
        world.tick(4)
        #expect(try world.replica.offset(for: .latestTiered) == nil)
        world.tick(12)
        #expect(try world.localStart == 1)
        #expect(try world.world.values(in: world.replica) == world.values)
        world.tick(4, everyMs: 40_000)
        #expect(try world.replica.status.startOffset.rawValue == 1)
    }

    @Test func `a new topic is not copied to a store that lacks the objects of the others`() throws
    {
        let world = try TieredBroker()
        try world.append(4)
        world.tick(6)
        let objects = world.store.objects
        world.store.objects = [:]
        try world.world.create(
            "u", configs: [("remote.storage.enable", "true"), ("local.retention.bytes", "0")])
        let new = try world.world.replica("u")
        try world.world.append(["a"], to: new)
        world.tick(6)
        #expect(try new.offset(for: .latestTiered) == nil)
        world.store.objects = objects
        world.tick(4, everyMs: 40_000)
        #expect(try new.offset(for: .latestTiered)?.offset == .zero)
    }

    @Test func `one lost manifest keeps no other partition from being copied`() throws {
        let tiered = try TieredBroker()
        let world = tiered.world
        try world.create(
            "u", partitions: 3,
            configs: [("remote.storage.enable", "true"), ("local.retention.bytes", "0")])
        for index in 0..<3 as Range<Int32> {
            try world.append(["a"], to: world.replica("u", index))
            tiered.tick(6)
            #expect(try world.replica("u", index).offset(for: .latestTiered)?.offset == .zero)
            if index == 1 {
                tiered.store.objects = tiered.store.objects.filter { !$0.key.contains("/0/") }
            }
        }
    }

    @Test func `a lost manifest can be given up at once, and copying begins anew`() throws {
        let world = try TieredBroker()
        try world.alter("local.retention.bytes", "0")
        try world.append(4)
        world.tick(6)
        world.store.objects = [:]
        try world.world.restart()
        try world.append(4)
        world.tick(40)
        try world.alter("remote.log.delete.on.disable", "true")
        try world.alter("remote.storage.enable", "false")
        world.tick()
        try world.alter("remote.storage.enable", "true")
        world.tick(6)
        #expect(try world.localStart == 8)
        #expect(try world.world.values(in: world.replica, from: 4) == Array(world.values[4...]))
    }

    @Test func `a topic that is not tiered any more keeps what is on the disk`() throws {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        let start = try world.localStart
        try world.alter("remote.log.delete.on.disable", "true")
        try world.alter("remote.storage.enable", "false")
        world.tick(3)
        #expect(try world.replica.status.startOffset.rawValue == start)
        let topic = try #require(world.world.broker.image.topics["t"])
        #expect(topic.partitions[0].tier == nil)
    }

    @Test func `offsets are found in the object store`() throws {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        let replica = try world.replica
        let end = try #require(replica.offset(for: .latestTiered)?.offset)
        #expect(end.rawValue + 1 == (try world.localStart))
        #expect(try replica.offset(for: .earliestPendingUpload)?.offset == end.advanced(by: 1))
        #expect(try replica.offset(for: .earliest)?.offset == .zero)
        #expect(try replica.offset(for: .timestamp(Timestamp(rawValue: 1)))?.offset == .zero)
        #expect(try replica.offset(for: .maxTimestamp)?.offset == .zero)
    }

    @Test func `a follower is told that the records have moved`() throws {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        var request = ReadRequest()
        request.replicaID = 2
        #expect(try world.replica.read(at: .zero, request).error == .movedToTier)
    }

    @Test func `a follower whose last epoch ends in the object store begins anew behind it`() throws
    {
        let world = try TieredBroker()
        try world.append(2)
        var request = ReadRequest()
        request.replicaID = 2
        request.lastFetchedEpoch = try world.replica.status.leaderEpoch
        try world.world.restart()
        try world.append(18)
        world.tick(4)
        // The follower has other records from offset 2 on.
        for end in [try world.localStart, 20] {
            #expect(
                try world.replica.read(at: Offset(rawValue: end), request).error == .movedToTier)
        }
    }

    @Test func `a partition whose files are lost goes on behind the object store (TI6)`() throws {
        let world = try TieredBroker()
        try world.append(20)
        world.tick(4)
        let end = try world.replica.offset(for: .earliestPendingUpload)?.offset
        let disk = world.world.disk
        _ = world.world.broker.stop()
        try disk.removeTree("t-0")
        for name in OffsetCheckpoint.Name.allCases { try disk.remove(name.rawValue) }
        try world.world.begin(clean: false)
        let status = try world.replica.status
        #expect(status.startOffset == .zero)
        #expect(status.endOffset == end)
        let values = try world.world.values(in: world.replica)
        #expect(values == Array(world.values.prefix(Int(status.endOffset.rawValue))))
        let appended = try world.world.append(["next"], to: world.replica)
        #expect(appended.baseOffset == status.endOffset)
    }
}
