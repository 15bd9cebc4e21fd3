package import KafkaProtocol
package import Syscalls

/// A transaction whose end is not in the log yet.
package struct OpenTransaction: Equatable, Sendable {
    package let producerID: ProducerID
    package let firstOffset: Offset

    package init(producerID: ProducerID, firstOffset: Offset) {
        self.producerID = producerID
        self.firstOffset = firstOffset
    }
}

/// A transaction whose marker is in the log, but not yet below the high watermark.
package struct EndedTransaction: Equatable, Sendable {
    package let firstOffset: Offset
    package let markerOffset: Offset
    /// Nil if it was read from a snapshot; a leader answers no reader until such a marker is below the high watermark.
    var producerID: ProducerID?
}

extension ProducerStates {
    /// Checks the producer epoch and the coordinator epoch of a marker before it is written.
    ///
    /// With `ownEpoch` (transaction.version 2) each marker bumps the producer epoch. A marker with the current epoch is
    /// then a retry if no transaction is open, and stale otherwise.
    ///
    /// - Returns: true if the marker is already in the log, so that nothing need be written.
    @discardableResult
    package func admit(
        _ marker: TransactionMarker, _ header: RecordBatchHeader, ownEpoch: Bool = false
    ) throws(ProducerStateError) -> Bool {
        guard let state = producers[header.producerID] else { return false }
        let isSame = header.producerEpoch == state.epoch
        let isRepeated = ownEpoch && isSame && state.transactionStart == nil
        guard header.producerEpoch > state.epoch || isSame && (!ownEpoch || isRepeated) else {
            throw .staleEpoch(header.producerID, current: state.epoch, found: header.producerEpoch)
        }
        guard marker.coordinatorEpoch >= state.coordinatorEpoch else {
            throw .staleCoordinator(
                current: state.coordinatorEpoch, found: marker.coordinatorEpoch)
        }
        return isRepeated
    }

    /// Whether the batch's producer has a transaction open here, in the same epoch.
    func hasOpenTransaction(of header: RecordBatchHeader) -> Bool {
        guard let state = producers[header.producerID] else { return false }
        return state.transactionStart != nil && state.epoch == header.producerEpoch
    }

    /// Applies a marker that was appended to the log.
    ///
    /// - Returns: the row for the `.txnindex`, if the marker has aborted an open transaction.
    package mutating func appended(
        _ marker: TransactionMarker, _ header: RecordBatchHeader, at offset: Offset, now: Timestamp
    ) -> AbortedTransaction? {
        end = offset.advanced(by: 1)
        let fresh = ProducerState(epoch: header.producerEpoch, lastWrite: now)
        let last: Offset = producers[header.producerID]?.batches.last?.lastOffset ?? offset
        let start = producers[header.producerID, default: fresh].end(
            with: marker, epoch: header.producerEpoch, now: now)
        if producers.count > Self.limit { forgetTheOldest() }
        guard let start else { return nil }

        open.removeAll { $0.producerID == header.producerID }
        ended.append(
            EndedTransaction(
                firstOffset: start, markerOffset: offset, producerID: header.producerID))
        guard !marker.isCommit else {
            committedEnd = max(committedEnd, last.advanced(by: 1))
            return nil
        }
        return AbortedTransaction(
            producerID: header.producerID, firstOffset: start, lastOffset: offset,
            lastStableOffset: open.first?.firstOffset ?? offset.advanced(by: 1))
    }

    /// Notes a batch that lies in the log, with the marker that it holds.
    ///
    /// - Returns: as ``appended(_:_:at:now:)``.
    package mutating func takeIn(
        _ header: RecordBatchHeader, _ marker: TransactionMarker?, now: Timestamp
    ) -> AbortedTransaction? {
        if let marker {
            let aborted: AbortedTransaction? = appended(
                marker, header, at: header.baseOffset, now: now)
            // The producer whose transaction it has ended is a copied one too.
            if header.attributes.endsCopy { forgetIdle() }
            return aborted
        }
        if header.attributes.endsCopy { forgetIdle() }
        guard !header.isControl else {
            end = header.nextOffset
            return nil
        }
        appended(
            header, from: header.baseOffset, timestamp: Timestamp(rawValue: header.maxTimestamp),
            now: now)
        return nil
    }

    /// The offset before which no transaction is undecided: the smaller of the high watermark and
    /// the first offset of every transaction that is open, or whose marker is not yet below it.
    package func lastStableOffset(highWatermark: Offset) -> Offset {
        var stable = highWatermark
        if let first = open.first?.firstOffset { stable = min(stable, first) }
        for transaction in ended where transaction.markerOffset >= highWatermark {
            stable = min(stable, transaction.firstOffset)
        }
        return stable
    }

    /// The transactions without a marker below the high watermark, in the order of their first offsets.
    package func undecided(highWatermark: Offset) -> [OpenTransaction] {
        guard !ended.isEmpty else { return open }
        let ending: [OpenTransaction] = ended.compactMap { each in
            guard each.markerOffset >= highWatermark, let id = each.producerID else { return nil }
            return OpenTransaction(producerID: id, firstOffset: each.firstOffset)
        }
        return (open + ending).sorted { $0.firstOffset < $1.firstOffset }
    }

    /// Forgets the ended transactions whose marker the high watermark has passed.
    package mutating func advanced(highWatermark: Offset) {
        guard let first = ended.first, first.markerOffset < highWatermark else { return }
        ended.removeAll { $0.markerOffset < highWatermark }
    }
}

extension ProducerState {
    /// Ends the producer's open transaction, if it has one.
    ///
    /// - Returns: the first offset of that transaction.
    fileprivate mutating func end(
        with marker: TransactionMarker, epoch: ProducerEpoch, now: Timestamp
    ) -> Offset? {
        enter(epoch)
        coordinatorEpoch = max(coordinatorEpoch, marker.coordinatorEpoch)
        lastWrite = now
        defer { transactionStart = nil }
        return transactionStart
    }
}
