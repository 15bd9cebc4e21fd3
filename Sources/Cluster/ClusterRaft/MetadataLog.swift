import Bytes
package import ClusterMetadata
package import ClusterReplication
import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// This node's copy of the metadata log: a partition of the log engine like any other.
///
/// ``RaftQuorum`` decides what is appended, truncated and committed here. Nobody else has the
/// replica, so its role and its leader epoch mean nothing.
package final class MetadataLog: Sendable {
    package static let partition = TopicPartition(
        topic: TopicName.clusterMetadata, partition: PartitionIndex(rawValue: 0))

    /// The directory of the log.
    package static let directory = partition.description

    /// The log's topic id, the same in every cluster.
    static let topicID = Uuid(high: 0, low: 1)

    package let disk: any Disk
    private let replica: Replica
    /// Whether a thread writes to files other than the active segment: one at a time does.
    private let isBeingChanged = Monitor(false)

    /// The file that exists while ``restart(at:now:)`` removes segments.
    static let restartMark = "\(directory)/restarting"

    /// Opens the log, all of which is on the disk on return.
    ///
    /// `snapshotEnd` is the end of a snapshot from other nodes. If the restart of the log there was interrupted, what
    /// is left of the log is opened. Any other damage is an error: acknowledged records may lie behind it.
    init(
        _ configuration: BrokerConfiguration, in files: OpenFiles, _ history: LogHistory,
        syncs: SyncQueue, snapshotEnd: Offset?, now: Timestamp
    ) throws(LogError) {
        disk = files.disk
        let settings = TopicConfiguration(metadataLogOf: configuration)
        let log = try Self.open(settings, in: files, history, snapshotEnd, now: now)
        replica = Replica(
            ofQuorum: log, topicID: Self.topicID, partition: Self.partition,
            configuration: settings, syncs: syncs, highWatermark: history.highWatermark)
    }

    private static func open(
        _ settings: TopicConfiguration, in files: OpenFiles, _ history: LogHistory,
        _ snapshotEnd: Offset?, now: Timestamp
    ) throws(LogError) -> sending PartitionLog {
        let plan = history.plan(isSync: true)
        let isRestarting = snapshotEnd != nil && (try? files.disk.open(restartMark, .read)) != nil
        if !history.isClean { try syncNames(on: files.disk) }
        do throws(LogError) {
            let log = try PartitionLog(
                opening: directory, in: files, topicID: topicID, configuration: settings,
                recovery: plan, now: now)
            if isRestarting { markRestart(false, on: files.disk) }
            return log
        } catch .damaged where isRestarting && plan.promised <= snapshotEnd ?? .none {
            return try PartitionLog(
                opening: directory, in: files, topicID: topicID, configuration: settings, now: now)
        }
    }

    /// A truncation of this log lowers no checkpoint, so a recovery cannot tell that a kill has interrupted one.
    private static func syncNames(on disk: any Disk) throws(LogError) {
        do throws(Errno) {
            try disk.syncDirectory(directory)
        } catch {
            guard error == .noSuchFile else { throw .disk(error) }
        }
    }

    // MARK: State

    /// Why the log can no longer be used; nil while it can.
    package var failure: LogError? { replica.failure }

    package var startOffset: Offset { replica.status.startOffset }

    package var endOffset: Offset { replica.status.endOffset }

    /// All records before this offset are on the disk.
    var syncedEnd: Offset { replica.status.syncedEnd }

    /// All records before this offset are committed.
    package var highWatermark: Offset { replica.status.highWatermark }

    package var byteCount: Int64 { replica.status.byteCount }

    /// The epochs of the records, oldest first.
    package var epochs: [EpochHistory.Entry] { replica.epochs }

    // MARK: Changes

    /// Appends the first batches, which have their offsets and epochs.
    ///
    /// On return they are in the page cache.
    ///
    /// - Returns: how many were appended. The others found no room, or the log has failed.
    package func append(_ bytes: RawSpan, first count: Int, now: Timestamp) -> Int {
        var position = 0
        for index in 0..<count {
            guard let header = RecordBatchHeader(bytes, at: position) else { return index }
            let end = position + header.byteCount
            do throws(ReplicaError) {
                try replica.append(
                    quorumBatch: bytes.extracting(position..<end), header: header, now: now)
            } catch {
                return index
            }
            position = end
        }
        return count
    }

    /// Asks the sync queue to make what was appended durable.
    package func requestSync() { replica.requestSync() }

    /// Raises the high watermark.
    func commit(to offset: Offset) { replica.commit(to: offset) }

    /// Removes the records from `offset` on.
    ///
    /// They are gone from the disk on return.
    func truncate(to offset: Offset, now: Timestamp) throws(LogError) {
        try changing { () throws(LogError) in try replica.cutQuorumLog(to: offset, now: now) }
    }

    /// Removes all records, and begins again at `offset`, where a snapshot ends.
    func restart(at offset: Offset, now: Timestamp) throws(LogError) {
        try changing { () throws(LogError) in
            Self.markRestart(true, on: disk)
            try replica.restartQuorumLog(at: offset, now: now)
            Self.markRestart(false, on: disk)
        }
    }

    /// If the disk refuses the mark, an interrupted restart counts as a loss of the log, which is safe.
    private static func markRestart(_ isUnderWay: Bool, on disk: any Disk) {
        if isUnderWay {
            _ = try? disk.open(restartMark, .create)
        } else {
            try? disk.remove(restartMark)
        }
        try? disk.syncDirectory(directory)
    }

    /// Removes segments that lie completely before `offset`.
    func trim(to offset: Offset, now: Timestamp) {
        changing { replica.trim(to: offset, now: now) }
    }

    private func changing<Result, Failure: Error>(
        _ body: () throws(Failure) -> Result
    ) throws(Failure) -> Result {
        isBeingChanged.wait { isTaken -> Void? in
            guard !isTaken else { return nil }
            isTaken = true
            return ()
        }
        defer {
            isBeingChanged.withLock { $0 = false }
            isBeingChanged.wakeOne()
        }
        return try body()
    }

    // MARK: Reading

    /// All records as they are now; nil if the log is out of service.
    package var view: LogView? { replica.state.withLock { $0.log?.view() } }

    /// Returns committed batches from `start` on; nil if there are none.
    func committed(from start: Offset) throws(ClusterError) -> FileSlice? {
        try batches(from: start, ReadRequest())
    }

    /// Returns batches from `start` on, committed or not; nil if there are none.
    package func all(from start: Offset, maxBytes: Int = .max) throws(ClusterError) -> FileSlice? {
        var request = ReadRequest()
        request.replicaID = -2
        request.maxBytes = min(maxBytes, request.maxBytes)
        return try batches(from: start, request)
    }

    /// From where on batches are missing or damaged; nil if all from `start` on have their checksums.
    ///
    /// Opening checks only those behind the recovery point.
    func damage(from start: Offset) -> Offset? {
        var next = start
        while next < endOffset {
            guard let slice = try? all(from: next), let end = Self.soundEnd(of: slice, from: next)
            else { return next }
            next = end
        }
        return startOffset <= start ? nil : start
    }

    /// The offset behind the batches of a slice that was read from `start` on; nil if one of them is damaged.
    package static func soundEnd(of slice: FileSlice, from start: Offset) -> Offset? {
        guard let bytes = try? contents(of: slice) else { return nil }
        let batches = unsafe bytes.span.bytes
        var position = 0
        var next = start
        repeat {
            let rest = batches.extracting(position...)
            guard let header = try? PartitionLog.soundHeader(of: rest, for: next),
                position == 0 ? header.baseOffset <= next : header.baseOffset == next,
                header.nextOffset > next
            else { return nil }
            position = position + header.byteCount
            next = header.nextOffset
        } while position < bytes.count
        return next
    }

    private func batches(
        from start: Offset, _ request: ReadRequest
    ) throws(ClusterError) -> FileSlice? {
        let result = replica.read(at: start, request)
        if let error = result.error {
            throw .storage("The metadata log cannot be read: \(error)")
        }
        return result.slice
    }

    // MARK: Maintenance

    /// Calls the observer after each sync.
    func reportSyncs(to observer: any ReplicaObserver) { replica.reportAdvances(to: observer) }

    /// Makes the names in these directories durable with the next sync.
    package func noteNames(in directories: [String]) { replica.noteNames(in: directories) }

    /// What the checkpoint files say about this log.
    package func checkpoint() -> Replica.CheckpointRow? { changing { replica.checkpoint() } }

    /// Deletes the files of removed segments once their delay has passed.
    package func removeExpiredFiles(now: Timestamp) {
        replica.removeExpiredFiles(now: now, from: disk)
    }

    /// Syncs and closes the log; false if the next start must recover it.
    package func close() -> Bool { replica.close() }
}

extension TopicConfiguration {
    /// How the metadata log is kept: always synced, and trimmed behind its snapshots alone.
    init(metadataLogOf broker: BrokerConfiguration) {
        self.init()
        segmentBytes = broker.metadataLog.segmentBytes
        segmentMs = broker.metadataLog.segmentMs
        retentionMs = -1
        retentionBytes = -1
        maxMessageBytes = Int(Int32.max)
        durability = .sync
        fileDeleteDelayMs = 0
    }
}
