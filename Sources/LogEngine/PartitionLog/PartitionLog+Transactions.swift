import Bytes
package import KafkaProtocol
package import Syscalls

/// Transactions: verification with the coordinator before the first batch, and the last stable offset.
extension PartitionLog {
    /// Whether a transactional batch may be appended at once, or must first be verified with the coordinator (KIP-890).
    ///
    /// The caller passes the returned guard to the append. A marker that is written in between invalidates the guard.
    ///
    /// - Throws: ``ProducerStateError/staleEpoch(_:current:found:)`` if the producer is already fenced.
    package func check(
        producerID: ProducerID, epoch: ProducerEpoch, baseSequence: Int32, now: Timestamp
    ) throws(LogError) -> TransactionCheck {
        try checkInService()
        if let state = producers.producers[producerID] {
            guard epoch >= state.epoch else {
                throw .producer(.staleEpoch(producerID, current: state.epoch, found: epoch))
            }
            if state.epoch == epoch, state.transactionStart != nil { return .open }
        }
        return .verify(
            verifications.begin(producerID, epoch: epoch, baseSequence: baseSequence, now: now))
    }

    /// The offset before which no transaction is undecided, where readers see what lies below
    /// `highWatermark`.
    package func lastStableOffset(highWatermark: Offset) -> Offset {
        let stable = producers.lastStableOffset(highWatermark: highWatermark)
        // What was deleted is not waited for.
        return min(max(stable, startOffset), highWatermark)
    }

    /// Notes the new high watermark; transactions with a marker below it no longer hold back the last stable offset.
    package func advanced(highWatermark: Offset) {
        producers.advanced(highWatermark: highWatermark)
    }

    /// Forgets the producers without an open transaction, before a batch is checked that ends a copy.
    package func forgetIdleProducers() {
        producers.forgetIdle()
    }

    /// Notes a marker that is answered but not written, so that no late copy of it ends the producer's next transaction.
    package func skip(
        _ marker: TransactionMarker, of producer: ProducerID, _ fence: MarkerFence?, now: Timestamp
    ) {
        verifications.end(producer)
        writtenMarkers.note(marker, of: producer, fence, now: now)
    }

    /// Appends a batch that means nothing, so that its commit proves that this log was the leader's at this moment.
    ///
    /// The answer to a repeated batch of a transaction needs that. A successor may have aborted the transaction, and
    /// librdkafka then gives the same sequence numbers to new records, which a replaced leader would take for repeats.
    /// The probe is a marker of no producer, like a ``GapBatch``, so every reader passes over it.
    ///
    /// - Returns: the offset after it.
    package func appendProbe(in leaderEpoch: LeaderEpoch, now: Timestamp) throws(LogError) -> Offset
    {
        var buffer: ByteBuffer = ByteBuffer()
        let header: RecordBatchHeader = RecordBatchBuilder.control(
            .commit, value: [UInt8](repeating: 0, count: 6), timestamp: now.rawValue
        ).finish(into: &buffer)
        var frame: MutableRawSpan = buffer.mutableBytes
        return try append(
            &frame, batchAt: 0..<header.byteCount, header: header, leaderEpoch: leaderEpoch,
            now: now
        ).end
    }

    /// Voids all guards, and forgets the markers that were written: another leader may have changed the log.
    package func forgetLeaderState() {
        verifications.removeAll()
        writtenMarkers = WrittenMarkers()
    }
}

// MARK: - What an append is to the producers

extension PartitionLog {
    /// Checks a batch from a client or a coordinator against the producer state; replicated batches are not checked.
    ///
    /// The first batch of a transaction needs its verification guard. The coordinator's own batches have no sequence.
    func admit(
        _ header: RecordBatchHeader, _ origin: AppendOrigin, _ transaction: TransactionalAppend?,
        unknown: UnknownProducers
    ) throws(ProducerStateError) -> ProducerStates.Admission {
        guard header.isTransactional else {
            guard origin == .client else { return .new }
            return try producers.admit(header, unknown: unknown)
        }
        if origin == .client, let batch = producers.repeated(header) {
            return .duplicate(of: batch)
        }
        try producers.checkEpoch(of: header)
        guard
            producers.hasOpenTransaction(of: header)
                || verifications.holds(transaction?.verificationGuard, of: header.producerID)
        else { throw .unverified(header.producerID) }
        guard origin == .client else { return .new }
        try checkFirstSequence(of: header, isNewProtocol: transaction?.usesNewProtocol ?? false)
        return try producers.admit(header, unknown: unknown)
    }

    /// Checks the first sequence of a producer that the log does not know.
    ///
    /// Among the batches that wait for the same verification, the lowest sequence must be appended first. With the new
    /// transaction protocol, it must be 0 (I-4).
    private func checkFirstSequence(
        of header: RecordBatchHeader, isNewProtocol: Bool
    ) throws(ProducerStateError) {
        guard producers.producers[header.producerID]?.mayLackBatches(before: header) != false else {
            return
        }
        let lowest = verifications.lowestSequence(
            of: header.producerID, epoch: header.producerEpoch)
        let expected = isNewProtocol ? 0 : lowest
        guard let expected, header.baseSequence > expected else { return }
        throw .outOfOrderSequence(
            header.producerID, expected: expected, found: header.baseSequence)
    }

    /// Notes what a batch that lies in the log now says of its producer.
    func noteProducer(of header: RecordBatchHeader, _ marker: TransactionMarker?, now: Timestamp) {
        if header.isTransactional { verifications.end(header.producerID) }
        guard let aborted = producers.takeIn(header, marker, now: now) else { return }
        active?.aborted.append(aborted)
    }
}
