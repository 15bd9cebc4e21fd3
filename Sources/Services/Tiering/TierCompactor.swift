import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import LogEngine
import LogTier
import Syscalls
import Telemetry

/// Compacts the tiered partitions that this broker leads in the object store, one at a time.
struct TierCompactor: Sendable {
    let uploader: SegmentUploader
    let jobs: TierJobs
    let log: Log

    /// Begins with the partitions that have new records there, unless the last job still runs.
    func compact(on broker: BrokerCore, now: Timestamp) {
        let cleaner = broker.cleanerConfiguration
        let memory = broker.memory
        let begun = broker.clock()
        let image: MetadataImage = broker.image
        let dirty = broker.replicas.inUse.map(TieredPartition.init)
            .filter { $0.compaction(at: begun, now: now, in: image) != nil }
        guard cleaner.isEnabled, cleaner.threads > 0, !dirty.isEmpty else { return }
        let limits = CompactionLimits(
            tableBytes: min(cleaner.tableBytes, memory.ceiling / 8), tableLoad: cleaner.tableLoad,
            memory: memory)
        jobs.run(.compaction) { [weak broker] in
            for partition in dirty {
                guard let broker, !broker.isStopping else { return }
                let passed = broker.clock().milliseconds(since: begun)
                let time = Timestamp(rawValue: now.rawValue + passed)
                compact(partition, on: broker, within: limits, now: time)
            }
        }
    }

    private func compact(
        _ partition: TieredPartition, on broker: BrokerCore, within limits: CompactionLimits,
        now: Timestamp
    ) {
        let clock = broker.clock
        let begun = broker.clock()
        guard let compaction = partition.compaction(at: begun, now: now, in: broker.image) else {
            return
        }
        let end = begun.advanced(byMilliseconds: TierCopying.maxCompactionMs)
        do throws(TierFailure) {
            let due = try compaction.dueTime()
            guard due <= now else { return partition.putOff(compaction, until: due) }
            let part = try compaction.run(within: limits) { byteCount in
                clock() < end && partition.compacts && jobs.throttleUpload(byteCount)
            }
            guard let part else { return }
            partition.offer(part, begunAt: begun)
            uploader.addPending(partition)
        } catch {
            guard !broker.isStopping, partition.compacts else { return }
            partition.failCompaction(begunAt: begun, at: clock())
            log.warning(
                "cannot compact segments in the object store; trying again later",
                [
                    "partition": "\(partition.replica.partition)",
                    "reason": clock() < end ? error.reason : "it takes too long",
                ])
        }
    }
}
