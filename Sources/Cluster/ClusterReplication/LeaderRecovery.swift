import Bytes
import Configuration
package import KafkaProtocol
import LogEngine
import Syscalls

/// The work that the winner of an unclean election does before it reports that it has recovered (KIP-704).
///
/// It aborts the transactions that are open in its log. Their other records and their markers may be lost, and no
/// coordinator knows that. Left open, they would block readers until the producer's next marker, which could commit
/// records that were really aborted.
///
/// A winner whose log begins at the end of the object store knows no transactions there, although other replicas may
/// have one open. So each later leader ends those of its own log; readers learn the true outcomes from the store.
///
/// The first leader of a mirror that was opened aborts the copied transactions in the same way (`Replica+Mirroring`).
package struct LeaderRecovery: Sendable {
    /// A transaction that the leader has aborted.
    package struct Transaction: Sendable {
        package let producerID: ProducerID
        package let producerEpoch: ProducerEpoch
        /// From its first record to its marker.
        package let offsets: Range<Offset>
    }

    /// Whether there may be markers to write.
    private(set) var isPending: Bool = false
    /// The offset after the abort markers.
    ///
    /// The leader's disk and each new in-sync replica must reach it, because no later leader writes the markers again.
    private(set) var end: Offset = .zero
    package private(set) var aborted: [Transaction] = []
    private var reportedCount: Int = 0

    /// Begins a leader's epoch.
    mutating func begin(isNeeded: Bool) {
        isPending = isNeeded
        end = .zero
        aborted.removeFirst(reportedCount)
        reportedCount = 0
    }

    /// Aborts the open transactions that began before the epoch `election`; after an error the next call continues.
    ///
    /// The winner's marker has the producer's next epoch, so the producer cannot add to the transaction and commit the
    /// rest. A later leader passes `tierEnd`, because only transactions wholly before it are known to have ended.
    mutating func abortTransactions(
        of log: PartitionLog, before election: LeaderEpoch, tierEnd: Offset?, in epoch: LeaderEpoch
    ) throws(LogError) {
        for open in log.producers.open {
            guard log.epochs.epoch(at: open.firstOffset) ?? .none < election,
                let producer = log.producers.producers[open.producerID]
            else { continue }
            if let tierEnd, producer.batches.last?.lastOffset ?? tierEnd >= tierEnd { continue }
            let marker: Offset = try log.abort(open, fences: tierEnd == nil, in: epoch)
            guard tierEnd == nil else { continue }
            aborted.append(
                Transaction(
                    producerID: open.producerID, producerEpoch: producer.epoch,
                    offsets: open.firstOffset..<marker))
        }
    }

    /// Notes that all markers are written, and lie before `end`.
    mutating func finish(at end: Offset) {
        isPending = false
        self.end = end
    }

    /// The transactions of which the operator has not been told.
    mutating func takeUnreported() -> [Transaction] {
        defer { reportedCount = aborted.count }
        return Array(aborted[reportedCount...])
    }
}

extension PartitionLog {
    /// Returns the marker that aborts a producer's open transaction; one that `fences` has the producer's next epoch.
    func abortMarker(of id: ProducerID, fences: Bool) -> RecordBatchBuilder {
        guard let producer = producers.producers[id] else {
            preconditionFailure("an open transaction has no producer")
        }
        let next = ProducerEpoch(rawValue: Int16(clamping: Int(producer.epoch.rawValue) + 1))
        return RecordBatchBuilder.endOfTransaction(
            commits: false, producerID: id, producerEpoch: fences ? next : producer.epoch,
            coordinatorEpoch: max(producer.coordinatorEpoch, 0),
            timestamp: producer.lastWrite.rawValue)
    }

    /// Appends that marker, and returns its offset.
    @discardableResult
    fileprivate func abort(
        _ open: OpenTransaction, fences: Bool = false, endsCopy: Bool = false, in epoch: LeaderEpoch
    ) throws(LogError) -> Offset {
        var buffer = ByteBuffer()
        var header: RecordBatchHeader = abortMarker(of: open.producerID, fences: fences)
            .finish(into: &buffer)
        header.attributes.endsCopy = endsCopy
        var bytes = buffer.mutableBytes
        return try append(
            &bytes, batchAt: 0..<header.byteCount, header: header, leaderEpoch: epoch,
            now: Timestamp(rawValue: header.maxTimestamp), origin: .coordinator
        ).baseOffset
    }
}

extension Replica.State {
    /// Does what is due at the start of a leader's epoch.
    mutating func beginRecovery() {
        recovery.begin(isNeeded: mayLackMarkers || !copiedTransactions.isEmpty)
        try? recover()
    }

    /// Whether an unclean election may have lost markers; a mirror gets them from its source again.
    private var mayLackMarkers: Bool {
        !configuration.definition.isMirror
            && (isRecovering || uncleanEpoch != .none && tier?.pointer != nil)
    }

    /// Writes the markers that are due; the caller requests the sync.
    mutating func recover() throws(ReplicaError) {
        guard recovery.isPending, isLeading, isOnline, let log else { return }
        let election = uncleanEpoch
        let epoch = leaderEpoch
        let tierEnd: Offset? = isRecovering ? nil : tier?.pointer?.endOffset ?? .zero
        usage.begin()
        do throws(LogError) {
            for open in copiedTransactions { try log.abort(open, endsCopy: true, in: epoch) }
            if mayLackMarkers {
                try recovery.abortTransactions(
                    of: log, before: election, tierEnd: tierEnd, in: epoch)
            }
            recovery.finish(at: log.endOffset)
        } catch {
            note(error)
            throw .log(error)
        }
        if syncedEnd < recovery.end { durableGoal = min(durableGoal ?? recovery.end, recovery.end) }
    }

    /// Whether these markers are on the disk.
    var hasRecovered: Bool { !recovery.isPending && durableEnd >= recovery.end }
}
