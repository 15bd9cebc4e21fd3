import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaProtocol
import Syscalls

/// The last snapshot of the metadata that this broker has written.
struct LastSnapshot {
    /// How large the metadata log was after it.
    var byteCount: Int64 = 0
    /// The last record that it holds.
    var offset = Offset.none
    /// From where on the log cannot be read; the next snapshot takes its place.
    var damage: Offset?
}

/// Snapshots of the metadata, behind which the metadata log is trimmed.
extension LocalBroker {
    static func snapshotTasks(_ configuration: BrokerConfiguration) -> [PeriodicTask] {
        let limit = configuration.metadataLog.maxBytesBetweenSnapshots
        let interval = configuration.metadataLog.maxSnapshotIntervalMs
        return [
            PeriodicTask { broker, round in
                let last = broker.lastSnapshot.withLock { $0 }
                guard broker.quorum.log.byteCount - last.byteCount >= limit else { return }
                broker.snapshotMetadata(now: round.wallTime)
            },
            PeriodicTask { broker, round in
                guard let damage = broker.lastSnapshot.withLock({ $0.damage }),
                    broker.image.offset >= damage
                else { return }
                broker.snapshotMetadata(now: round.wallTime)
                guard broker.lastSnapshot.withLock({ $0.damage == nil }) else { return }
                broker.brokerLog.replacedMetadata(from: damage)
            },
            PeriodicTask(everyMs: interval == 0 ? .max : interval) { broker, round in
                let last = broker.lastSnapshot.withLock { $0 }
                guard broker.image.offset > last.offset else { return }
                broker.snapshotMetadata(now: round.wallTime)
            },
        ]
    }

    /// Writes a snapshot of the image in force.
    func snapshotMetadata(now: Timestamp) {
        let image = image
        // A snapshot cannot hold half a transaction: the next round finds its end.
        guard image.openTransaction == nil else { return }
        // What the disk refuses is tried again in the next round; until then the log is longer.
        guard (try? quorum.snapshot(image, now: now)) != nil else { return }
        let written = LastSnapshot(byteCount: quorum.log.byteCount, offset: image.offset)
        lastSnapshot.withLock { $0 = written }
    }
}
