import ClusterController
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// The file `broker-epoch` of each data directory: the epoch of the last incarnation that could serve from it.
///
/// The controller recognizes a backup by it (``BackupDirectories``). A directory without the file is not judged.
///
/// An epoch is an offset of the metadata log. When its logs have grown, the broker stores the present offset instead,
/// and then has the controller record it. So the directories are never behind the record, unless they come from a
/// snapshot that lacks records.
final class DirectoryEpochs: Sendable {
    /// What the directories had stored when the broker started.
    let found: [StoredEpoch]
    private let disks: [any Disk]
    /// The files are written with this lock, so that they never go back.
    private let state: Lock<State> = Lock(State())

    private struct State {
        /// The highest number that this process has stored, or begun to store.
        var highest: Int64 = -1
        /// The last offset that all directories have.
        var offset: Int64 = -1
        /// The sum of the high watermarks at that time.
        var progress: Int64 = 0
        var nextOffset: Instant?
    }

    private static let fileName = "broker-epoch"
    /// Each broker of the cluster adds so much to the pause between two offsets, which bounds the rate of their records.
    private static let pausePerBrokerMs: Int64 = 500

    /// Reads the files; one that cannot be read counts as absent.
    init(_ directories: [LogDirectoryInfo]) {
        disks = directories.map(\.disk)
        found = directories.compactMap { directory in
            guard let bytes = try? CheckpointFile.read(Self.fileName, on: directory.disk),
                let epoch = Int64(String(decoding: bytes.dropLast(), as: UTF8.self))
            else { return nil }
            return StoredEpoch(ids: [directory.id] + directory.formerIDs, brokerEpoch: epoch)
        }
    }

    /// Stores the epoch that the controller has given, before the broker serves; it waits for the disks.
    ///
    /// A directory without room loses the file, so that the next start does not take it for a backup.
    func store(_ epoch: Int64) {
        state.withLock { state in
            state.highest = max(state.highest, epoch)
            for disk in disks where (try? Self.store(state.highest, on: disk)) == nil {
                // If the removal fails too, the disk is faulty, and it is right that the next start distrusts it.
                try? disk.remove(Self.fileName)
                try? disk.syncDirectory("")
            }
        }
    }

    /// Stores an offset of the metadata log if `progress` has changed since the last one; it waits for the disks.
    ///
    /// - Returns: the last offset that all directories have stored; -1 for none.
    private func store(
        _ offset: Int64, after progress: Int64, at now: Instant, pauseMs: Int64
    ) -> Int64 {
        state.withLock { state in
            guard progress != state.progress, offset > state.offset, offset >= state.highest,
                state.nextOffset ?? now <= now
            else { return state.offset }
            state.highest = offset
            state.nextOffset = now.advanced(byMilliseconds: pauseMs)
            if disks.allSatisfy({ (try? Self.store(offset, on: $0)) != nil }) {
                state.offset = offset
                state.progress = progress
            }
            return state.offset
        }
    }

    /// Stores the epoch of a broker that is its own controller, unless that was done.
    ///
    /// A broker that never had others beside it needs no file, and starts faster without.
    func storeOnce(_ epoch: Int64, hasOthers: Bool) {
        guard epoch >= 0, hasOthers || !found.isEmpty, state.withLock({ $0.highest < 0 }) else {
            return
        }
        store(epoch)
    }

    /// Writes the file of one directory; durable on return.
    static func store(_ epoch: Int64, on disk: any Disk) throws(Errno) {
        try CheckpointFile.replace(fileName, with: Array("\(epoch)\n".utf8), on: disk)
    }
}

extension DirectoryEpochs {
    /// Stores the epoch of a broker that started alone, once others have joined it, and the offsets that follow it.
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { _ in if broker.isServing { storeOnce(of: broker) } },
            PeriodicTask(everyMs: broker.configuration.logs.checkpointIntervalMs) { round in
                noteProgress(of: broker, in: round)
            },
        ]
    }

    private static func noteProgress(of broker: BrokerCore, in round: SchedulerRound) {
        let image: MetadataImage = broker.image
        // The metadata of a lone node goes back with its snapshot. In an object store each record costs a request.
        guard image.usesOwnRecords, broker.isServing, broker.isClustered,
            !broker.configuration.diskless.isMetadataInTier,
            broker.storage.directories.allSatisfy(\.isOnline),
            let service = image.lastUnfenced[broker.nodeID], service.epoch == broker.epoch
        else { return }
        let progress: Int64 = broker.replicas.inUse.reduce(0) { sum, replica in
            sum &+ (replica.checkpointRow?.highWatermark.rawValue ?? 0)
        }
        let request: AssignReplicasToDirsRequest = .init(
            brokerId: broker.nodeID, brokerEpoch: service.epoch,
            storedOffset: broker.member.directoryEpochs.store(
                image.offset.rawValue, after: progress, at: round.now,
                pauseMs: pausePerBrokerMs * Int64(image.brokers.count)))
        // What is refused or lost is repeated in the next round.
        guard request.storedOffset > max(service.storedOffset, service.epoch) else { return }
        guard broker.controller.isActive else { return broker.askController(request) { _ in } }
        _ = try? broker.controller.assignReplicas(request, now: round.wallTime)
    }

    static func storeOnce(of broker: BrokerCore) {
        broker.member.directoryEpochs.storeOnce(
            broker.epoch, hasOthers: broker.image.brokers.count > 1)
    }
}
