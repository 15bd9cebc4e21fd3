import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaProtocol
import Syscalls

/// The last snapshot of the metadata that this broker has written.
private struct LastSnapshot {
    /// How large the metadata log was after it.
    var byteCount: Int64 = 0
    /// The last record that it holds.
    var offset = Offset.none
    /// From where on the log cannot be read; the next snapshot takes its place.
    var damage: Offset?
}

/// Writes snapshots of the metadata, so that the records they cover can be deleted from the metadata log.
final class MetadataSnapshotter: Sendable {
    private let core: BrokerCore
    private let lastSnapshot = Lock(LastSnapshot())

    init(_ core: BrokerCore) {
        self.core = core
    }

    var tasks: [PeriodicTask] {
        let limit = core.configuration.metadataLog.maxBytesBetweenSnapshots
        let interval = core.configuration.metadataLog.maxSnapshotIntervalMs
        return [
            PeriodicTask { [self] round in
                let last = lastSnapshot.withLock { $0 }
                guard core.quorum.log.byteCount - last.byteCount >= limit else { return }
                snapshotMetadata(now: round.wallTime)
            },
            PeriodicTask { [self] round in
                guard let damage = lastSnapshot.withLock({ $0.damage }),
                    core.image.offset >= damage
                else { return }
                snapshotMetadata(now: round.wallTime)
                guard lastSnapshot.withLock({ $0.damage == nil }) else { return }
                core.brokerLog.replacedMetadata(from: damage)
            },
            PeriodicTask(everyMs: interval == 0 ? .max : interval) { [self] round in
                let last = lastSnapshot.withLock { $0 }
                guard core.image.offset > last.offset else { return }
                snapshotMetadata(now: round.wallTime)
            },
        ]
    }

    /// Notes that the log cannot be read from an offset on, so that a snapshot takes its place soon.
    func noteDamage(from offset: Offset) {
        lastSnapshot.withLock { $0.damage = offset }
        core.signal.wake()
    }

    /// Writes a snapshot of the image in force.
    func snapshotMetadata(now: Timestamp) {
        let image = core.image
        // A snapshot cannot hold half a transaction: the next round finds its end.
        guard image.openTransaction == nil else { return }
        // What the disk refuses is tried again in the next round; until then the log is longer.
        guard (try? core.quorum.snapshot(image, now: now)) != nil else { return }
        let written = LastSnapshot(byteCount: core.quorum.log.byteCount, offset: image.offset)
        lastSnapshot.withLock { $0 = written }
    }
}
