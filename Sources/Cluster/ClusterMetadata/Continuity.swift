package import KafkaProtocol
package import LogEngine

/// The leader epochs and loss count of a partition's log at one moment; the input of ``Continuity``.
package struct LogLineage: Sendable {
    /// Oldest first; they may begin after `start`, where the records are only in the object store.
    package var epochs: [EpochHistory.Entry]
    package let start: Offset
    /// Where the last of the epochs ends.
    package var end: Offset
    package let lossCount: Int32
    /// The first epoch after the last loss; see ``PartitionImage/uncleanEpoch``.
    package let lossEpoch: LeaderEpoch

    package init(
        _ epochs: [EpochHistory.Entry], from start: Offset, to end: Offset, lossCount: Int32,
        lossEpoch: LeaderEpoch
    ) {
        self.epochs = epochs
        self.start = start
        self.end = end
        self.lossCount = lossCount
        self.lossEpoch = lossEpoch
    }

    /// Whether the metadata knows of a loss since a reader has taken its position.
    ///
    /// Where no losses were counted, only the epoch tells.
    package func hasLoss(since position: ReaderPosition) -> Bool {
        position.lossCount != lossCount || position.newestEpoch < lossEpoch
    }
}

/// Decides whether a log still continues the one that a reader has read, and where the reader must resume.
///
/// Tables, share groups and indexes keep positions that an unclean election or a restore can invalidate. The
/// partition's loss count shows that records may have been lost, and the leader epochs show where. Two logs with the
/// same epoch at an offset agree up to there (KIP-101), so the newest epoch that both sides know decides (KIP-279).
package struct Continuity: Sendable, Equatable {
    /// What has become of the position.
    package enum Verdict: Sendable {
        /// The log has what the reader has read.
        case holds
        /// The logs part at ``Continuity/next``.
        case parted
        /// There was a loss, and the epochs do not tell where.
        case unknown
    }

    package let verdict: Verdict
    /// The reader has none of the log's records from here on.
    ///
    /// It can be greater than the reader's offset if a log that the reader had left has returned, or if the reader has
    /// forgotten the log's epochs.
    package let next: Offset
    /// Where a reader that tolerates duplicates resumes so that it misses no record; at most the reader's offset.
    ///
    /// After a loss without a shared epoch, this is the log's start. A reader that knows only one epoch was positioned
    /// during that epoch, so it goes back only to the records of newer epochs.
    package let restart: Offset
    /// The newest epoch that both know; the reader has all records before ``next``.
    package let sharedEpoch: LeaderEpoch?
    /// The first of the reader's epochs that belong to another history, because a restored backup reuses their numbers.
    package let reusedEpoch: LeaderEpoch?
    /// Whether epochs from before those of the log could tell more.
    package let needsOlderEpochs: Bool
    /// The start of the log, and its count of losses.
    package let start: Offset
    package let lossCount: Int32

    package init(of position: ReaderPosition, in log: LogLineage) {
        // A loss begins a new epoch. If the reader knows that epoch but not the loss, the epoch's number was reused.
        let isReused: Bool =
            position.lossCount != log.lossCount && log.lossEpoch != .none
            && position.newestEpoch >= log.lossEpoch
        let offset = position.nextOffset
        var end: Offset = log.end
        var isDecided: Bool = false
        var shared: LeaderEpoch?
        for entry in log.epochs.reversed() {
            if !isReused || entry.epoch < log.lossEpoch {
                if let known = position.end(of: entry.epoch) {
                    end = min(end, known)
                    shared = entry.epoch
                }
                isDecided = shared != nil || entry.epoch < position.oldestEpoch
                if isDecided { break }
            }
            end = entry.startOffset
        }
        let isUnanswered: Bool = shared == nil && log.hasLoss(since: position)
        if isReused || isUnanswered {
            verdict = .unknown
        } else {
            // A table may know a later epoch from a log other than the one that its offset refers to.
            let last = position.lastEpoch
            let before = log.epochs.last { $0.startOffset < offset }?.epoch ?? last
            let hasLast: Bool =
                last == .none || shared.map { $0 == last || $0 > last && before == last } ?? true
            verdict = end >= offset && hasLast ? .holds : .parted
        }
        let earliest = min(offset, log.start)
        next = max(isDecided ? end : min(end, offset), earliest)
        restart = isUnanswered && !position.ends.isEmpty ? earliest : min(next, offset)
        sharedEpoch = shared
        reusedEpoch = isReused ? log.lossEpoch : nil
        needsOlderEpochs = isUnanswered && !isDecided
        start = log.start
        lossCount = log.lossCount
    }
}
