package import Bytes
package import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

extension Replica {
    /// Opens what lies on the disk of the partition; it leads only once it is told to.
    ///
    /// A log that cannot be opened leaves a replica that answers each request with the reason (ST9).
    package convenience init(
        opening partition: TopicPartition, of topicID: Uuid, configuration: TopicConfiguration,
        files: OpenFiles, syncs: SyncQueue, history: LogHistory, startIfEmpty: Offset = .zero,
        now: Timestamp
    ) {
        var state = State(configuration)
        state.cleanedTo = history.cleanedTo
        state.files = files
        state.recordedStart = history.logStart
        do throws(LogError) {
            try state.open(
                partition, of: topicID, in: files, history, startIfEmpty: startIfEmpty, now: now)
        } catch {
            state.service = Service(after: error)
            state.unopened = history
        }
        self.init(topicID: topicID, partition: partition, syncs: syncs, state: state)
    }

    /// A replica whose log cannot be opened, for this reason; `files` are those of its data directory, if any.
    package convenience init(
        unopened partition: TopicPartition, of topicID: Uuid, configuration: TopicConfiguration,
        files: OpenFiles? = nil, syncs: SyncQueue, because error: LogError
    ) {
        var state = State(configuration, service: Service(after: error))
        if case .interrupted = state.service {
            state.files = files
            state.unopened = LogHistory.none
        }
        self.init(topicID: topicID, partition: partition, syncs: syncs, state: state)
    }

    /// A replica of a log that was opened already.
    convenience init(
        of log: sending PartitionLog, topicID: Uuid, partition: TopicPartition,
        configuration: TopicConfiguration, syncs: SyncQueue, highWatermark: Offset
    ) {
        var state = State(configuration)
        state.take(log, highWatermark: highWatermark)
        self.init(topicID: topicID, partition: partition, syncs: syncs, state: state)
    }
}

extension Replica.State {
    /// Opens the log; `startIfEmpty` is where it begins if it has no files.
    mutating func open(
        _ partition: TopicPartition, of topicID: Uuid, in files: OpenFiles, _ history: LogHistory,
        startIfEmpty: Offset, now: Timestamp
    ) throws(LogError) {
        let log = try PartitionLog(
            opening: partition.description, in: files, topicID: topicID,
            configuration: configuration,
            recovery: history.plan(
                isSync: configuration.durability == .sync, startIfEmpty: startIfEmpty),
            now: now)
        // Its first segment says where it begins, also when the partition has more replicas later.
        if log.segmentCount == 0, startIfEmpty > .zero {
            try log.restart(at: startIfEmpty, now: now)
        }
        take(log, highWatermark: history.highWatermark)
    }

    /// Begins with a log that was found on the disk.
    ///
    /// Recovery has synced what it kept.
    fileprivate mutating func take(_ log: PartitionLog, highWatermark known: Offset) {
        let start = log.startOffset
        let end = log.endOffset
        self.log = log
        highWatermark = min(max(known, start), end)
        syncedEnd = end
        log.advanced(highWatermark: highWatermark)
        // Apache Kafka and version 0.2.0 compact a log without storing its horizon.
        if let cleanedTo, cleanedTo > log.horizon.end {
            log.horizon.raise(to: log.makeHorizon(at: min(max(highWatermark, cleanedTo), end)))
        }
        durableStart = start
        opened = extent
    }
}
