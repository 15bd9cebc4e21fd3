import ClusterAlerts
import ClusterReplication
import Configuration
import LogEngine
import LogTier
import Syscalls
import Telemetry

/// The leaders of tiered topics compact them in the object store, one partition at a time.
extension LocalBroker {
    func compactInTier(_ tier: BrokerTier, now: Timestamp) {
        let (cleaner, begun) = (cleaner, clock())
        let dirty = replicas.inUse.filter { $0.tierCompaction(at: begun, now: now) != nil }
        guard cleaner.isEnabled, cleaner.threads > 0, !dirty.isEmpty else { return }
        let limits = CompactionLimits(
            tableBytes: min(cleaner.tableBytes, memory.ceiling / 8), tableLoad: cleaner.tableLoad,
            memory: memory)
        tier.run(.compaction) { [weak self] in
            for replica in dirty {
                guard let self, !isStopping else { return }
                let time = Timestamp(rawValue: now.rawValue + clock().milliseconds(since: begun))
                compact(replica, in: tier, within: limits, now: time)
            }
        }
    }

    private func compact(
        _ replica: Replica, in tier: BrokerTier, within limits: CompactionLimits, now: Timestamp
    ) {
        let (clock, begun) = (clock, clock())
        guard let compaction = replica.tierCompaction(at: begun, now: now) else { return }
        let end = begun.advanced(byMilliseconds: TierCopying.longestCompactionMs)
        do throws(TierFailure) {
            let due = try compaction.dueTime()
            guard due <= now else { return replica.putOff(compaction, until: due) }
            let part = try compaction.run(within: limits) { byteCount in
                clock() < end && replica.compactsInTier && tier.pace(byteCount)
            }
            guard let part else { return }
            replica.offer(part, begunAt: begun)
            tier.pending.withLock { $0[ObjectIdentifier(replica)] = replica }
        } catch {
            guard !isStopping, replica.compactsInTier else { return }
            replica.failTierCompaction(begunAt: begun, at: clock())
            brokerLog.log.warning(
                "cannot compact segments in the object store; trying again later",
                [
                    "partition": "\(replica.partition)",
                    "reason": clock() < end ? error.reason : "it takes too long",
                ])
        }
    }
}
