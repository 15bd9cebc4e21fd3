package import ClusterMetadata
import Configuration
package import KafkaProtocol
import LogEngine
import Syscalls

/// What a reader of a replica still needs, so that retention and compaction must leave it alone.
package enum RetentionHold: Sendable {
    /// Keeps all records that the reader lacks.
    ///
    /// A topic whose settings ask for such a reader keeps all its records until the first hold. With `isShortOfRoom` only
    /// tombstones and the records in the object store are kept.
    case records(after: any HeldPosition, isShortOfRoom: Bool)
    /// Keeps tombstones from an offset on, and stops the tier from compacting there; nil ends the hold.
    case tombstones(from: Offset?)
    /// Keeps the changes that the table of an input lacks.
    ///
    /// Until the first hold an input keeps all. So its followers delete only what their leader has.
    case changes(from: Offset)
}

/// How far a reader has come whose unread records a replica keeps.
///
/// An offset alone would not do: after an unclean election the reader resumes where its log and this one part.
package protocol HeldPosition: Sendable {
    var inLog: ReaderPosition { get }
    /// Returns the offset at which the reader resumes, given how the log relates to ``inLog``.
    func resumeOffset(by continuity: Continuity) -> Offset
}

extension Replica {
    /// Whether the topic's settings ask for a reader that must get every record.
    package var holdsRecords: Bool { state.withLock { $0.holdsRecords } }

    /// Whether that reader lacks some of the records before an offset.
    package func hasUnreadRecords(before offset: Offset) -> Bool {
        state.withLock { max($0.unreadStart, $0.startOffset) < min(offset, $0.endOffset) }
    }

    /// Replaces the hold of the same kind.
    package func hold(_ hold: RetentionHold) {
        state.withLock { state in
            switch hold {
            case .records(let position, let isShortOfRoom):
                state.heldPosition = position
                state.isShortOfRoom = isShortOfRoom
            case .tombstones(let offset): state.heldTombstones = offset ?? Offset(rawValue: .max)
            case .changes(let offset): state.mergedEnd = offset
            }
        }
    }

    /// Returns how many stable offsets a reader lacks.
    package func lag(of position: any HeldPosition) -> Int64 {
        state.withLock { state in
            let next = max(state.resumeOffset(of: position), state.startOffset)
            return max(state.lastStableOffset.rawValue - next.rawValue, 0)
        }
    }
}

extension Replica.State {
    fileprivate var holdsRecords: Bool { configuration.definition.lake != nil }

    /// Retention and compaction leave the records from this offset on alone.
    ///
    /// An upsert table keeps a row whose delete is in another partition. Only the log has that delete, so retention must
    /// also wait for the repair of such keys.
    var heldStart: Offset {
        if configuration.definition.mergeInput != nil { return max(mergedEnd, startOffset) }
        if isShortOfRoom, !configuration.copiesToTier { return Offset(rawValue: .max) }
        let awaitsRepair: Bool =
            holdsRecords && configuration.definition.state.divergedKeys.splitCount > 0
            && configuration.cleanupPolicy.contains(.delete)
        return awaitsRepair ? .zero : unreadStart
    }

    /// The first offset that the holder of records lacks.
    ///
    /// Tombstones from here on stay even on a full disk, or the reader would keep the deleted keys for good.
    var unreadStart: Offset {
        guard holdsRecords else { return Offset(rawValue: .max) }
        guard let heldPosition else { return .zero }
        return resumeOffset(of: heldPosition)
    }

    /// The tier may copy the records before this offset.
    ///
    /// After an unclean election, only the epochs on the disks show retention where the reader must resume. So the new
    /// leader's records stay out of the tier, and thus on all disks, until the reader has found them.
    var copyLimit: Offset {
        let known = max(heldPosition?.inLog.lastEpoch ?? .none, tier?.pointer?.lastEpoch ?? .none)
        return known < uncleanEpoch && !isShortOfRoom
            ? min(lastStableOffset, heldStart) : lastStableOffset
    }

    fileprivate func resumeOffset(of position: any HeldPosition) -> Offset {
        position.resumeOffset(by: Continuity(of: position.inLog, in: lineage))
    }
}
