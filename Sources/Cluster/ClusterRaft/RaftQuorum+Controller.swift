import Bytes
package import ClusterMetadata
import Configuration
import KafkaMessages
package import KafkaProtocol
import LogEngine
import Raft
import Scheduling
package import Syscalls

/// The controller's access to the Raft log: it appends records here, and reads them back once they are committed.
///
/// An append names the epoch and the end offset on which the controller based its decision. It is not written if either
/// has changed, so a decision made on stale metadata never enters the log.
extension RaftQuorum: MetadataQuorum {
    package var nextOffset: Offset { log.endOffset }

    package func append(
        _ records: [MetadataRecord], at base: Offset, in epoch: LeaderEpoch, now: Timestamp
    ) throws(ClusterError) -> Offset? {
        var batch = MetadataBatches(epoch: epoch, now: now, nextOffset: base, batchLimit: .max)
        for record in records { batch.add(record) }
        batch.closeBatch()
        // Deleting a topic frees space, so on a full disk the records that lead to it may use the reserved space.
        let isRemoval = records.contains { record in
            switch record {
            case .removeTopic: true
            case .config(let config):
                config.name == TopicState.closingName
                    || config.name == TopicSettings.lakeName && config.value == nil
            default: false
            }
        }
        let reserve = Reserve(on: log.disk)
        let isLent = isRemoval && reserve.giveBackIfNeeded()
        defer { if isLent { reserve.take() } }
        let end = base.advanced(by: records.count)
        return try append(&batch.bytes, at: base, to: end, in: epoch, now)
            ? end.advanced(by: -1) : nil
    }

    /// Appends a batch, if the node still leads in the epoch.
    ///
    /// The node's lock is held, so that nothing comes between the check and the append.
    ///
    /// - Returns: false if the log does not end at `base` any more.
    /// - Throws: ``ClusterError/notController`` also if the disk refuses the batch and another voter takes over.
    private func append(
        _ bytes: inout ByteBuffer, at base: Offset, to end: Offset, in epoch: LeaderEpoch,
        _ now: Timestamp
    ) throws(ClusterError) -> Bool {
        let moment = Moment(clock())
        var refusal: ClusterError?
        let work = try state.withLock { state throws(ClusterError) -> Work? in
            state.wallTime = now
            guard state.node.epochStart != nil,
                state.node.election.epoch.rawValue == epoch.rawValue
            else { throw .notController }
            guard log.endOffset == base else { return nil }
            guard log.append(bytes.bytes, first: 1, now: now) == 1 else {
                let reason = "\(log.failure ?? LogError.full)"
                let work = advance(&state, by: .appendRefused, at: moment)
                refusal = .storage("The metadata log cannot be written: \(reason)")
                if state.node.epochStart == nil {
                    refusal = .notController
                    decisions.enqueue { [observer = state.observer] in
                        observer?.quorumMakesWay(because: reason)
                    }
                }
                return work
            }
            let batch = LogBatch(
                base: LogOffset(base), end: LogOffset(end), epoch: state.node.election.epoch)
            return advance(&state, by: .appended([batch]), at: moment)
        }
        guard var work else { return false }
        // The controller holds its lock, which the receiver of any reply but records may need.
        for (reply, content) in work.replies where !content.hasRecords {
            decisions.add { reply(content) }
        }
        work.replies.removeAll { !$0.1.hasRecords }
        perform(work, mayWait: false)
        if let refusal { throw refusal }
        return true
    }

    package func requestCommit() { log.requestSync() }
}

extension RaftReply {
    fileprivate var hasRecords: Bool {
        if case .records = content { true } else { false }
    }
}

// MARK: - Records

extension RaftQuorum {
    /// Returns the snapshot from the leader that has replaced the records from `next` on; nil if the log has them.
    package func installedSnapshot(behind next: Offset) throws(ClusterError) -> MetadataSnapshot
        .Contents?
    {
        guard log.startOffset > next else { return nil }
        do throws(Errno) {
            for name in try MetadataSnapshot.all(on: log.disk) {
                let contents = try MetadataSnapshot.load(
                    name, clusterID: clusterID, from: log.disk)
                if let contents { return contents }
            }
        } catch {
            throw .storage("The snapshot of the metadata cannot be read: \(error)")
        }
        throw .storage("The metadata log begins at \(log.startOffset) without a snapshot")
    }

    /// Reads the committed records from `start` on, in order; each with its offset and epoch.
    ///
    /// - Returns: the offset after the last committed record, the log's own control records included.
    package func readCommitted(
        from start: Offset, _ body: (MetadataRecord, Offset, LeaderEpoch) -> Void
    ) throws(ClusterError) -> Offset {
        var next = start
        while let slice = try log.committed(from: next) {
            next = try MetadataLog.replay(slice, from: next) { item in
                if case .record(let record, let offset, let epoch) = item {
                    body(record, offset, epoch)
                }
            }
        }
        return next
    }
}

extension MetadataLog {
    /// Calls `body` for every item from `start` on, committed or not.
    ///
    /// - Returns: the end of the log.
    package func forEach(
        from start: Offset, _ body: (MetadataBatches.Item) -> Void
    ) throws(ClusterError) -> Offset {
        var next = start
        while let slice = try all(from: next) {
            next = try Self.replay(slice, from: next, body)
        }
        return next
    }

    /// Calls `body` for the items of a slice, skipping records before `start`.
    ///
    /// - Returns: the offset after the slice's last batch.
    static func replay(
        _ slice: FileSlice, from start: Offset, _ body: (MetadataBatches.Item) -> Void
    ) throws(ClusterError) -> Offset {
        let bytes = try contents(of: slice)
        var what: String = ""
        func name(_ head: MetadataRecordHead) {
            what = ": a record of type \(head.type) in version \(head.version)"
        }
        do throws(MalformedMessage) {
            let end = try MetadataBatches.forEach(in: unsafe bytes.span.bytes, unknown: name) {
                item in
                if case .record(_, let offset, _) = item, offset < start { return }
                body(item)
            }
            return end ?? start
        } catch {
            throw .storage(
                "The metadata log holds what this version does not know, at or after offset "
                    + "\(start)\(what)")
        }
    }

    /// The bytes of a slice.
    static func contents(of slice: FileSlice) throws(ClusterError) -> [UInt8] {
        do throws(Errno) {
            return try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        } catch {
            throw .storage("The metadata log cannot be read: \(error)")
        }
    }
}
