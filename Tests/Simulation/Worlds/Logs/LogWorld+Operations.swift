internal import Configuration
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// What a replica asks of its log.
extension LogWorld {
    // MARK: Producing

    /// Appends a batch of a producer that does all right.
    func append() throws {
        let producer = nextProducer()
        let count = random.number(in: 1..<6)
        let clock = producerClock()
        let batch = MadeBatch(
            timestamps: (0..<count).map { _ in
                clock < 0 ? -1 : clock + Int64(random.number(in: -3_000..<1_000))
            },
            from: producer, valueSize: random.number(in: 0..<300), &random)
        try append(batch, of: producer)
        try checkAge()
    }

    /// What time it is for a producer; -1 for one that does not say.
    ///
    /// Where the broker stamps the records, its own clock may be years behind.
    private func producerClock() -> Int64 {
        guard !random.happens(0.1) else { return -1 }
        let isWrong = configuration.messageTimestampType == .logAppendTime && random.happens(0.5)
        return isWrong ? now / 2 : now
    }

    /// Appends a batch, or the marker that it is, of a producer that does all right.
    func append(
        _ batch: MadeBatch, of producer: MadeBatch.Producer,
        with transaction: TransactionalAppend? = nil, marker: TransactionMarker? = nil
    ) throws {
        let what = marker.map { $0.isCommit ? "commit" : "abort" }
        note(
            "append \(what ?? "\(batch.timestamps.count) records"), \(batch.bytes.count) bytes, "
                + "producer \(producer.id) epoch \(producer.epoch) from \(producer.sequence) "
                + "at \(model.end)")
        let stamp = configuration.messageTimestampType == .logAppendTime ? now : nil
        let expected = LogModel.Entry(
            batch.placed(at: model.end, epoch: epoch, logAppendTime: stamp), logAppendTime: stamp,
            marker: marker, time: now)
        model.pending = expected
        endWithoutSync = min(endWithoutSync, model.end)
        let mayDefer: Bool = journal.isUsed && random.happens(0.8)
        let appended = try send(
            batch, origin: marker == nil ? .client : .coordinator, transaction: transaction,
            mayDefer: mayDefer)
        try hold(
            "L1", appended.baseOffset.rawValue == model.end && !appended.isDuplicate,
            "the batch got offset \(appended.baseOffset), the log ended at \(model.end)")
        model.append(expected)
        if !mayDefer { endWithoutSync = model.end }
        noteWritten()
    }

    /// A kill may take the batches that were deferred after the last one that was not.
    private func noteWritten() {
        let end: Int64 = log.writtenEnd.rawValue
        guard !journal.isUsed || end == model.end else { return }
        model.written = max(model.written, min(end, endWithoutSync))
    }

    func send(
        _ batch: MadeBatch, origin: AppendOrigin = .client,
        transaction: TransactionalAppend? = nil, mayDefer: Bool = false
    ) throws(LogError) -> Appended {
        var bytes = batch.bytes
        var span = bytes.mutableSpan
        var frame = unsafe span.mutableBytes
        let (holding, writing): (WritePolicy, WritePolicy) =
            mayDefer ? (.deferredOrHeld, .deferred) : (.held, .immediate)
        return try log.append(
            &frame, batchAt: 0..<frame.byteCount, header: batch.header,
            leaderEpoch: LeaderEpoch(rawValue: epoch), now: timestamp, origin: origin,
            transaction: transaction, policy: random.happens(0.5) ? holding : writing)
    }

    /// Writes what is held, as the end of a loop's turn does.
    func writeHeld() throws {
        note("write what is held from \(log.writtenEnd)")
        try log.writeHeld()
        noteWritten()
    }

    /// A producer and where it goes on; the last is not idempotent.
    private func nextProducer() -> MadeBatch.Producer {
        let id = Int64(random.number(in: 1..<5))
        guard id < 4 else { return MadeBatch.Producer() }
        guard let state = model.producers.producers[ProducerID(rawValue: id)] else {
            // One of them soon comes to the largest number.
            return MadeBatch.Producer(id: id, epoch: 0, sequence: id == 3 ? .max - 9 : 0)
        }
        guard !random.happens(0.05) else {
            return MadeBatch.Producer(id: id, epoch: state.epoch.rawValue + 1, sequence: 0)
        }
        let last = state.batches.last?.lastSequence ?? -1
        return MadeBatch.Producer(
            id: id, epoch: state.epoch.rawValue, sequence: last == .max ? 0 : last + 1)
    }

    /// Sends one of the last five batches of a producer once more; it is a repeat unless its transaction has ended (I-2).
    func resend() throws {
        let id = ProducerID(rawValue: Int64(random.number(in: 1..<8)))
        guard let state = log.producers.producers[id], state.batches.count > 0 else { return }
        let known = state.batches[random.number(in: 0..<state.batches.count)]
        guard let entry = model.entry(holding: known.firstOffset.rawValue) else { return }
        note("resend \(id) from \(known.firstSequence), which stands at \(known.firstOffset)")
        let start = model.producers.producers[id]?.transactionStart
        if entry.batch.header.isTransactional, start.map({ known.firstOffset < $0 }) ?? true {
            return try expectRefusal(ofEnded: entry.batch, as: id, inTransaction: start != nil)
        }
        let appended = try send(entry.batch)
        try hold(
            "I-2", appended.isDuplicate && appended.baseOffset == known.firstOffset,
            "the batch at \(known.firstOffset) was sent again, and got \(appended)")
    }

    private func expectRefusal(ofEnded batch: MadeBatch, as id: ProducerID, inTransaction: Bool)
        throws
    {
        do throws(LogError) {
            _ = try send(batch)
        } catch {
            let expected: ProducerStateError = inTransaction ? .reusedSequence(id) : .unverified(id)
            guard error == .producer(expected) else { throw error }
            return
        }
        throw Breach("I-2", "a batch of an ended transaction of \(id) was taken")
    }

    /// Leaves a sequence out (I-1).
    func sendOutOfOrder() throws {
        let id = ProducerID(rawValue: Int64(random.number(in: 1..<4)))
        guard let state = log.producers.producers[id], let last = state.batches.last else { return }
        let producer = MadeBatch.Producer(
            id: id.rawValue, epoch: state.epoch.rawValue,
            sequence: (last.lastSequence &+ 5) & .max)
        note("out of order \(id)")
        let batch = MadeBatch(timestamps: [now], from: producer, valueSize: 5, &random)
        do throws(LogError) {
            _ = try send(batch)
        } catch {
            guard case .producer(.outOfOrderSequence) = error else { throw error }
            return
        }
        throw Breach("I-1", "a batch of \(id) with a gap before it was taken")
    }

    // MARK: Making durable

    /// Syncs all, as a round of the queue does.
    func sync() throws {
        try endSync()
        try writeHeld()
        note("sync up to \(log.endOffset)")
        syncUnderWay = log.takeSyncWork()
        try endSync()
    }

    /// Begins a sync, or ends the one that was begun: what comes between is not in it.
    func beginOrEndSync() throws {
        guard syncUnderWay == nil else { return try endSync() }
        try writeHeld()
        syncUnderWay = log.takeSyncWork()
        note("begin to sync up to \(syncUnderWay?.end ?? .none)")
    }

    private func endSync() throws {
        guard let work = syncUnderWay else { return }
        syncUnderWay = nil
        do throws(Errno) {
            try journal.run(work)
        } catch {
            note("the sync was refused: \(error)")
            if SyncResult(work, failure: error).isPostponed { return }
            throw SyncRefused()
        }
        if log.synced(work) {
            model.acknowledged = max(model.acknowledged, work.end.rawValue)
            note("synced up to \(work.end)")
        }
    }

    /// Writes what lies beside the log, and the offsets from which recovery begins.
    func checkpoint() throws {
        // One that was begun ends before the next.
        try endCheckpoint()
        note("checkpoint")
        checkpointUnderWay = log.takeCheckpoint()
        try endCheckpoint()
    }

    /// Begins a checkpoint, or ends the one that was begun: the log goes on meanwhile.
    func beginOrEndCheckpoint() throws {
        guard checkpointUnderWay == nil else { return try endCheckpoint() }
        checkpointUnderWay = log.takeCheckpoint()
        note("begin a checkpoint")
    }

    func endCheckpoint() throws {
        if let checkpoint = checkpointUnderWay {
            checkpointUnderWay = nil
            do throws(LogError) {
                try checkpoint.write()
            } catch {
                log.checkpointed(checkpoint, isWritten: false)
                throw error
            }
            log.checkpointed(checkpoint)
            note("checkpoint up to \(log.recoveryPoint)")
        }
        try store(.recoveryPoint, log.recoveryPoint.rawValue)
        try store(.highWatermark, model.acknowledged)
    }

    func store(_ name: OffsetCheckpoint.Name, _ offset: Int64) throws(Errno) {
        try store(name, Offset(rawValue: offset))
    }

    // MARK: The start and the end of the log

    func retain() throws {
        let oldStart = log.startOffset.rawValue
        let sizeBefore = log.size
        let bases = segmentBases
        note("retention from \(oldStart), \(sizeBefore) bytes")
        defer { model.furthestStart = max(model.furthestStart, log.startOffset.rawValue) }
        let expired = try log.view().expired(after: configuration.retentionMs, now: timestamp)
        _ = try log.applyRetention(
            now: timestamp, highWatermark: Offset(rawValue: model.acknowledged), expired: expired)
        try checkRetention(from: oldStart, bases: bases)
    }

    func removeExpiredFiles() throws {
        for path in log.takeExpiredFiles(now: timestamp) { try disk.remove(path) }
        try readByView()
    }

    func deleteRecords() throws {
        let start = log.startOffset.rawValue
        guard start < model.acknowledged else { return }
        let target = start + Int64(random.number(in: 0..<Int(model.acknowledged - start) + 1))
        note("delete records before \(target)")
        model.furthestStart = max(model.furthestStart, target)
        try log.raiseStart(to: Offset(rawValue: target))
        try store(.logStart, target)
        model.acknowledgedStart = max(model.acknowledgedStart, target)
    }

    /// Cuts the end off, as a follower does that finds that another leader's records count.
    func truncate() throws {
        let floor = max(model.acknowledged, log.startOffset.rawValue)
        guard floor < model.end else { return }
        try endCheckpoint()
        let target = floor + Int64(random.number(in: 0..<Int(model.end - floor) + 1))
        note("truncate to \(target)")
        let newEnd = model.entry(holding: target)?.baseOffset ?? target
        model.written = min(model.written, newEnd)
        let point = log.recoveryPoint(beforeTruncationTo: Offset(rawValue: target))
        if point < log.recoveryPoint { try store(.recoveryPoint, point.rawValue) }
        try log.truncate(to: Offset(rawValue: target), now: timestamp)
        // A truncation that removes nothing writes no tail.
        if target < model.end { model.truncate(to: target) }
        try hold(
            "1.5.4", log.endOffset.rawValue == model.end,
            "cut to \(target) the log ends at \(log.endOffset), not at \(model.end)")
        try readByView()
        try newLeaderEpoch()
    }

    func newLeaderEpoch() throws {
        epoch += Int32(random.number(in: 1..<3))
        note("leader epoch \(epoch)")
        log.assignEpoch(LeaderEpoch(rawValue: epoch))
    }

    func roll() throws {
        note("roll")
        try log.roll()
    }
}

/// A sync that failed: the log is never trusted again without a restart.
struct SyncRefused: Error {}
