import Bytes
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
@testable import ClusterFixtures
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import Tiering

/// The tier has compacted the only partition of topic `k`, and a rescaling then moves key "d" to a second one.
@Suite struct TierCompactorTests {
    private let tiered: TieredBroker

    init() throws {
        tiered = try TieredBroker(hasTickingClock: true)
        try tiered.world.create(
            "k",
            configs: [
                ("remote.storage.enable", "true"), ("cleanup.policy", "compact"),
                ("strom.keys.partitioner", "murmur2"), ("max.compaction.lag.ms", "5000"),
            ])
        for key in ["a", "d"] { try write(key, Array("secret of \(key)".utf8), to: 0) }
        tiered.tick(20)
        try #require(
            tiered.world.broker.image.topics["k"]?.partition(0)?.tier?.cleanedTo.rawValue == 2)
        let now = tiered.world.now
        try tiered.world.broker.controller.decide(now: now) { draft in
            Result {
                try draft.rescale("k", to: 2)
                draft.switchPartitions(of: try #require(draft.image.topics["k"]), at: [2], now: now)
            }
        }.value.get()
        tiered.world.settle()
    }

    private func write(_ key: String, _ value: [UInt8]?, to partition: Int32) throws {
        var batch = RecordBatchBuilder()
        batch.append(timestamp: tiered.world.wall, key: Array(key.utf8), value: value)
        var buffer = ByteBuffer()
        let header = batch.finish(into: &buffer)
        var frame = buffer.mutableBytes
        _ = try tiered.world.replica("k", partition).append(
            &frame, batchAt: 0..<header.byteCount, header: header, requiredAcks: 1,
            now: tiered.world.now)
        tiered.world.settle()
    }

    private func has(_ text: String) -> Bool {
        tiered.store.objects.values.contains { String(decoding: $0, as: UTF8.self).contains(text) }
    }

    @Test
    func `an erased value leaves all objects of a quiet parent, which is compacted only once`()
        throws
    {
        try write("d", nil, to: 1)
        #expect(has("secret of d"))
        tiered.tick(20)
        let pointer = tiered.world.broker.image.topics["k"]?.partition(0)?.tier
        try tiered.world.restart()
        tiered.tick(30, everyMs: OrphanSweep.intervalMs)
        #expect(!has("secret of d"))
        #expect(has("secret of a"))
        #expect(tiered.world.broker.image.topics["k"]?.partition(0)?.tier == pointer)
    }

    @Test func `a parent keeps its moved keys until the tier has the copies`() throws {
        let parent = TieredPartition(try tiered.world.replica("k", 0))
        let later = Timestamp(rawValue: tiered.world.wall + 6000)
        let image: MetadataImage = tiered.world.broker.image
        #expect(
            parent.compaction(at: tiered.world.broker.core.clock(), now: later, in: image) == nil)
        tiered.tick(20)
        #expect(tiered.world.broker.image.topics["k"]?.partition(1)?.tier?.endOffset.rawValue == 2)
    }
}
