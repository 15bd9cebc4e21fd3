import Configuration
import KafkaProtocol
import LogEngine

/// The object store's part of a lookup (ListOffsets): taken under the replica's lock, and used without it.
struct TierLookup: Sendable {
    /// Whether segments are to go to the object store, and what it holds.
    private let isEnabled: Bool
    private let pointer: TierPointer?
    private let start: Offset
    /// The records before those of the log, and where those begin.
    private let range: TieredRange?
    private let localStart: Offset?

    init(_ state: borrowing Replica.State) {
        isEnabled = state.tier == nil ? false : state.configuration.remoteStorageEnable
        pointer = state.tier?.pointer
        start = state.startOffset
        localStart = state.startOfOwnRecords
        range = state.tier?.range(holding: start, before: localStart)
    }

    /// The last offset in the object store; nil if it has none.
    var latest: FoundOffset? {
        guard let pointer, pointer.endOffset > .zero else { return nil }
        return FoundOffset(
            offset: pointer.endOffset.advanced(by: -1), timestamp: .none,
            leaderEpoch: pointer.lastEpoch)
    }

    /// The first offset that the object store does not have; nil if it is to get none.
    var earliestPending: Offset? { isEnabled ? max(pointer?.endOffset ?? start, start) : nil }

    /// Looks for a time, or for the largest one, among the records before `end` that only the object store has.
    ///
    /// `local` is the answer of the log.
    ///
    /// - Throws: ``ReplicaError/awaitsTier`` while they are being loaded.
    func find(
        _ query: OffsetQuery, upTo end: Offset, orElse local: FoundOffset?,
        for reader: @autoclosure () -> TierReader, _ limit: Int, _ memory: Decompression.Memory
    ) throws(ReplicaError) -> TimedOffset? {
        guard let range, let localStart, start < min(end, localStart) else { return nil }
        let offsets = start..<min(end, localStart)
        if case .timestamp(let time) = query {
            return try range.log.offset(
                atOrAfter: time, among: offsets, in: range.pointer, for: reader(),
                expandingTo: limit, taking: memory)
        }
        let known = local.map {
            TimedOffset(offset: $0.offset, timestamp: $0.timestamp, leaderEpoch: $0.leaderEpoch)
        }
        return try range.log.offsetOfMaxTimestamp(
            among: offsets, orElse: known, in: range.pointer, for: reader(), expandingTo: limit,
            taking: memory)
    }
}
