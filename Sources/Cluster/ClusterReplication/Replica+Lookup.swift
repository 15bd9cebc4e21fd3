package import KafkaProtocol
package import LogEngine
package import Syscalls

/// What can be looked up in a partition (ListOffsets).
package enum OffsetQuery: Sendable {
    case latest
    case earliest
    /// The first offset on the leader's disk.
    case earliestLocal
    /// The last offset in the object store.
    case latestTiered
    /// The first offset that the object store does not have.
    case earliestPendingUpload
    /// The first record with the largest timestamp.
    case maxTimestamp
    /// The first record that is not older.
    case timestamp(Timestamp)
}

/// An offset that was looked up.
package struct FoundOffset: Sendable, Equatable {
    package let offset: Offset
    /// The record's timestamp; -1 if the query was not by timestamp.
    package let timestamp: Timestamp
    package let leaderEpoch: LeaderEpoch
}

extension Replica {
    /// The replica id of tools that compare replicas: followers answer them too.
    package static let debuggingID: Int32 = -2

    /// Looks up an offset, within what the asker may see; `replicaID` is -1 for consumers.
    ///
    /// A time is looked for in records; for `limit` and `memory` see
    /// ``LogEngine/LogView/offset(atOrAfter:upTo:expandingTo:taking:)``.
    ///
    /// - Returns: nil where no record is such.
    /// - Throws: ``ReplicaError/awaitsTier`` while it is being looked for in the object store.
    package func offset(
        for query: OffsetQuery, currentLeaderEpoch: LeaderEpoch = .none,
        isolation: ReadRequest.Isolation = .readUncommitted, replicaID: Int32 = -1,
        expandingTo limit: Int = Decompression.maxExpandedBytes,
        taking memory: Decompression.Memory = { _ in }
    ) throws(ReplicaError) -> FoundOffset? {
        while true {
            let ground = try state.withLock { state throws(ReplicaError) in
                try replicaID == Self.debuggingID ? state.checkService() : state.checkLeading()
                try state.check(currentLeaderEpoch)
                if replicaID == -1 { try state.checkCaughtUp(query) }
                return LookupSnapshot(
                    view: state.log?.view(), epochs: state.log?.epochs, epoch: state.leaderEpoch,
                    start: state.startOffset,
                    localStart: state.startOfOwnRecords, tier: TierLookup(state),
                    end: replicaID != -1
                        ? state.endOffset
                        : isolation == .readCommitted
                            ? state.lastStableOffset : state.highWatermark)
            }
            if case .timestamp = query,
                let found = try ground.tier.find(
                    query, upTo: ground.end, orElse: nil, for: tierReader, limit, memory)
            {
                return FoundOffset(found)
            }
            let local: FoundOffset?
            do throws(LogError) {
                local = try ground.find(query, limit, memory)
            } catch {
                if isOutdated(ground.view, after: error) { continue }
                throw .log(error)
            }
            guard case .maxTimestamp = query else { return local }
            return try ground.tier.find(
                query, upTo: ground.end, orElse: local, for: tierReader, limit, memory
            )
            .map { FoundOffset($0) } ?? local
        }
    }

    /// See ``LogEngine/LogView/counts(of:stopsAtRecord:)``; nil if the range cannot be read, or not yet.
    ///
    /// Only a replica that ``evictsEarly`` looks in the tier, and only up to the first record.
    package func counts(of range: Range<Offset>, stopsAtRecord: Bool) -> RangeCounts? {
        let (view, start) = state.withLock { ($0.log?.view(), $0.startOfOwnRecords) }
        guard let view else { return nil }
        var next: Offset = range.lowerBound
        var timeMs: Int64?
        while timeMs == nil, next < min(start ?? view.startOffset, range.upperBound) {
            guard evictsEarly, next < range.lowerBound.advanced(by: 16),
                let header = header(at: next)
            else { return nil }
            if header.isControl || header.recordCount == 0 {
                next = min(header.nextOffset, range.upperBound)
            } else {
                // Only the header is here, and the time of the batch's first record hides no lag.
                timeMs = header.timestamp(ofDelta: 0)
            }
        }
        let local: Range<Offset> = next..<(timeMs == nil ? range.upperBound : next)
        guard var counts = try? view.counts(of: local, stopsAtRecord: stopsAtRecord) else {
            return nil
        }
        counts.vacant += next.rawValue - range.lowerBound.rawValue
        if timeMs != nil { (counts.firstTimeMs, counts.isComplete) = (timeMs, false) }
        return counts
    }

    /// Counts the records that a consumer gets of a range, by reading them; nil unless the topic was rescaled and they are few.
    ///
    /// The headers of its batches say neither which keys have moved nor which offsets a copy has.
    package func rescaledRecordCount(in range: Range<Offset>) -> Int64? {
        guard state.withLock({ $0.hasScaling }) else { return nil }
        var request: ReadRequest = ReadRequest()
        (request.maxBytes, request.knownPartitionCount, request.wholeFirstBatch) = (
            1 << 20, .max, false
        )
        var (next, count): (Offset, Int64) = (range.lowerBound, 0)
        while next < range.upperBound {
            let result: ReadResult = read(at: next, request)
            guard let slice = result.slice,
                let bytes = try? slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
            else { return nil }
            request.maxBytes -= max(bytes.count, 64 << 10)
            var position: Int = 0
            while let batch = try? unsafe RecordBatch(
                atFrontOf: bytes.span.bytes.extracting(droppingFirst: position))
            {
                let header: RecordBatchHeader = batch.header
                (position, next) = (position + header.byteCount, header.nextOffset)
                let isRead: Void? = try? batch.forEachRecord(expandingTo: 4 << 20) { record in
                    if !header.isControl,
                        range ~= header.baseOffset.advanced(by: record.offsetDelta),
                        result.keyFilter?.has(record) != false
                    {
                        count += 1
                    }
                    return true
                }
                guard isRead != nil else { return nil }
            }
            guard position > 0, request.maxBytes > 0 || next >= range.upperBound else { return nil }
        }
        return count
    }

    /// The header of the batch at or after `offset`; nil if there is none, or the tier is loading it.
    package func header(at offset: Offset) -> RecordBatchHeader? {
        var request: ReadRequest = ReadRequest()
        request.maxBytes = 1
        guard let slice = read(at: offset, request).slice,
            let bytes = try? slice.file.bytes(
                in: slice.offset..<slice.offset + min(slice.count, RecordBatchHeader.byteCount))
        else { return nil }
        return unsafe RecordBatchHeader(bytes.span.bytes, at: 0)
    }

    /// Where an epoch ended: the end offset of the largest epoch that is not newer (F-22).
    ///
    /// - Returns: nil where the epoch is newer than any that is known.
    package func endOffset(
        forEpoch epoch: LeaderEpoch, currentLeaderEpoch: LeaderEpoch = .none
    ) throws(ReplicaError) -> EpochEnd? {
        try state.withLock { state throws(ReplicaError) in
            try state.checkLeading()
            try state.check(currentLeaderEpoch)
            return state.epochEnd(of: epoch)
        }
    }
}

/// The state that a lookup needs, copied under the lock so that the search can run without it.
private struct LookupSnapshot: Sendable {
    let view: LogView?
    let epochs: EpochHistory?
    let epoch: LeaderEpoch
    let start: Offset
    /// See ``Replica/State/startOfOwnRecords``.
    let localStart: Offset?
    let tier: TierLookup
    let end: Offset

    /// Looks in the log.
    func find(
        _ query: OffsetQuery, _ limit: Int, _ memory: Decompression.Memory
    ) throws(LogError) -> FoundOffset? {
        switch query {
        case .latest:
            return FoundOffset(offset: end, timestamp: .none, leaderEpoch: epoch)
        case .earliest:
            return FoundOffset(
                offset: start, timestamp: .none, leaderEpoch: epochs?.epoch(at: start) ?? epoch)
        case .earliestLocal:
            let start = max(view?.startOffset ?? start, start)
            return FoundOffset(
                offset: start, timestamp: .none, leaderEpoch: epochs?.epoch(at: start) ?? epoch)
        case .latestTiered: return tier.latest
        case .earliestPendingUpload:
            guard let next = tier.earliestPending else { return nil }
            return FoundOffset(
                offset: next, timestamp: .none, leaderEpoch: epochs?.epoch(at: next) ?? epoch)
        case .maxTimestamp:
            return try view?.starting(at: localStart ?? start).offsetOfMaxTimestamp(
                upTo: end, expandingTo: limit, taking: memory
            ).map { FoundOffset($0) }
        case .timestamp(let time):
            return try view?.starting(at: localStart ?? start).offset(
                atOrAfter: time, upTo: end, expandingTo: limit, taking: memory
            ).map { FoundOffset($0) }
        }
    }
}

extension FoundOffset {
    fileprivate init(_ hit: TimedOffset) {
        self.init(offset: hit.offset, timestamp: hit.timestamp, leaderEpoch: hit.leaderEpoch)
    }
}

extension Timestamp {
    /// What the protocol says where there is none.
    package static let none = Timestamp(rawValue: -1)
}

extension Replica.State {
    /// Until the high watermark has reached the epoch's start a latest offset could go back (F-20).
    fileprivate func checkCaughtUp(_ query: OffsetQuery) throws(ReplicaError) {
        guard case .leading(_, let start) = role, highWatermark < start else { return }
        switch query {
        case .latest, .maxTimestamp, .timestamp: throw .offsetNotAvailable
        case .earliest, .earliestLocal, .latestTiered, .earliestPendingUpload: return
        }
    }
}
