import Configuration
package import KafkaProtocol
import LogEngine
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
    /// -1 where the question was not about one.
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
        expandingTo limit: Int = Decompression.largestBatch,
        taking memory: Decompression.Memory = { _ in }
    ) throws(ReplicaError) -> FoundOffset? {
        while true {
            let ground = try state.withLock { state throws(ReplicaError) in
                try replicaID == Self.debuggingID ? state.checkService() : state.checkLeading()
                try state.check(currentLeaderEpoch)
                if replicaID == -1 { try state.checkCaughtUp(query) }
                return LookupGround(
                    view: state.log?.view(), epochs: state.log?.epochs, epoch: state.leaderEpoch,
                    start: state.startOffset,
                    isTiered: state.tier != nil && state.configuration.remoteStorageEnable,
                    tier: state.tier?.pointer,
                    tiered: state.tier?.range(
                        holding: state.startOffset, before: state.log?.startOffset),
                    end: replicaID != -1
                        ? state.endOffset
                        : isolation == .readCommitted
                            ? state.lastStableOffset : state.highWatermark)
            }
            if let tiered = ground.tiered,
                let found = try ground.find(query, in: tiered, for: tierReader, limit, memory)
            {
                return found
            }
            do throws(LogError) {
                return try ground.find(query, limit, memory)
            } catch {
                if isOutdated(ground.view, after: error) { continue }
                throw .log(error)
            }
        }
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

/// What a lookup needs to know of the state: taken at one moment.
private struct LookupGround: Sendable {
    let view: LogView?
    let epochs: EpochHistory?
    let epoch: LeaderEpoch
    let start: Offset
    /// Whether segments are to go to the object store, and what it holds.
    let isTiered: Bool
    let tier: TierPointer?
    /// The records that only the object store has.
    let tiered: TieredRange?
    let end: Offset

    /// Looks among the records that only the object store has.
    ///
    /// - Returns: nil if the log is to be asked.
    func find(
        _ query: OffsetQuery, in tiered: TieredRange, for reader: TierReader, _ limit: Int,
        _ memory: Decompression.Memory
    ) throws(ReplicaError) -> FoundOffset? {
        guard let view else { return nil }
        do throws(TierPause) {
            let time: Timestamp
            switch query {
            case .timestamp(let asked): time = asked
            case .maxTimestamp:
                time = try tiered.log.largestTimestamp(in: tiered.pointer, from: start, for: reader)
                let local = try? view.offsetOfMaxTimestamp(
                    upTo: end, expandingTo: limit, taking: memory)
                guard time >= local?.timestamp ?? .none else { return nil }
            default: return nil
            }
            return try tiered.log.offset(
                atOrAfter: time, upTo: min(end, view.startOffset), in: tiered.pointer, from: start,
                for: reader, expandingTo: limit, taking: memory
            ).map { FoundOffset($0) }
        } catch {
            throw ReplicaError(error)
        }
    }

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
            let start = view?.startOffset ?? start
            return FoundOffset(
                offset: start, timestamp: .none, leaderEpoch: epochs?.epoch(at: start) ?? epoch)
        case .latestTiered:
            guard let tier, tier.endOffset > .zero else { return nil }
            return FoundOffset(
                offset: tier.endOffset.advanced(by: -1), timestamp: .none,
                leaderEpoch: tier.lastEpoch)
        case .earliestPendingUpload:
            guard isTiered else { return nil }
            let next = max(tier?.endOffset ?? start, start)
            return FoundOffset(
                offset: next, timestamp: .none, leaderEpoch: epochs?.epoch(at: next) ?? epoch)
        case .maxTimestamp:
            return try view?.offsetOfMaxTimestamp(
                upTo: end, expandingTo: limit, taking: memory
            ).map { FoundOffset($0) }
        case .timestamp(let time):
            return try view?.offset(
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
