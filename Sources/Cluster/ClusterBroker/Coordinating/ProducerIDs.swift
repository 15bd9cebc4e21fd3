import ClusterController
import KafkaProtocol
import Syscalls

/// The producer ids that this broker may hand out: blocks that the controller gave it.
///
/// A block is used once its record is committed, so that no id is handed out twice whatever is
/// lost. The next block is asked for before the present one is used up.
package final class ProducerIDs: Sendable {
    private let state = Lock(State())

    private struct State {
        var block: Range<Int64> = 0..<0
        /// The block that comes next.
        var next: Range<Int64>?
        /// The record that gives the next block, until it is known to be committed.
        var pending: Grant?
        var isAsking = false
    }

    /// The record by which this node's controller gives a block.
    struct Grant: Equatable {
        let offset: Offset
        let epoch: LeaderEpoch
    }

    init() {}

    /// What came of asking for an id.
    enum Answer {
        case id(Int64)
        /// An id, and a block should be asked for.
        case lastOfMany(Int64)
        /// None now; a block should be asked for.
        case none
        /// None now; a block was asked for already.
        case wait
    }

    /// The record that gives the next block, if it may not be committed yet.
    var pending: Grant? { state.withLock { $0.pending } }

    /// Notes that a record is committed, or that another controller has replaced it.
    func endWait(for grant: Grant, isKept: Bool) {
        state.withLock { state in
            guard state.pending == grant else { return }
            state.pending = nil
            if !isKept { state.next = nil }
        }
    }

    /// Takes an id from `first` on, if there is one whose block is committed.
    func take(from first: Int64 = 0) -> Answer {
        state.withLock { state in
            state.block = state.block.clamped(to: max(first, 0)..<Int64.max)
            if state.block.isEmpty, state.pending == nil, let next = state.next {
                state.block = next.clamped(to: max(first, 0)..<Int64.max)
                state.next = nil
            }
            let isLow = state.block.count <= 100 && state.next == nil && !state.isAsking
            if isLow { state.isAsking = true }
            guard let id = state.block.first else { return isLow ? .none : .wait }
            state.block = state.block.dropFirst()
            return isLow ? .lastOfMany(id) : .id(id)
        }
    }

    /// Takes the first id of a block that the controller gave, or nil if it gave none.
    ///
    /// Without a grant the block is committed.
    func give(_ first: Int64?, by grant: Grant? = nil) {
        state.withLock { state in
            state.isAsking = false
            guard let first else { return }
            state.next = first..<first + Controller.producerIDBlockSize
            state.pending = grant
        }
    }
}
