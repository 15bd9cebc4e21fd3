import ClusterBroker
import Syscalls

/// The bytes of a streamed answer; the next piece is made when the client has taken the one before.
package final class AnswerStream: Sendable {
    /// What the thread of the socket gets when it asks for bytes.
    package enum ReadResult: Equatable, Sendable {
        case bytes(ArraySlice<UInt8>)
        /// The connection is woken when there is more.
        case later
        case end
        /// The connection is closed, so that the client does not take a part for the whole.
        case broken
    }

    private let state: Lock<ReadResult>
    private let rest: HttpAnswer.Pieces
    private let hold: HttpMemory.Reservation
    private let limiter: RouteLimiter
    /// Whether the next piece may be long in coming; the stream then keeps no room for it.
    private let waits: Bool
    private let wake: @Sendable () -> Void

    /// `hold` has the bytes of the first piece.
    init(
        _ first: [UInt8], rest: @escaping HttpAnswer.Pieces, _ hold: HttpMemory.Reservation,
        _ limiter: RouteLimiter, waits: Bool, wake: @escaping @Sendable () -> Void
    ) {
        state = Lock(.bytes(first[...]))
        self.rest = rest
        self.hold = hold
        self.limiter = limiter
        self.waits = waits
        self.wake = wake
    }

    /// Takes at least one byte, if there is any.
    package func read(atMost count: Int) -> ReadResult {
        let taken: ReadResult? = state.withLock { state in
            guard case .bytes(let bytes) = state else { return state }
            state = bytes.isEmpty ? .later : .bytes(bytes.dropFirst(count))
            return bytes.isEmpty ? nil : .bytes(bytes.prefix(count))
        }
        if let taken { return taken }
        guard limiter.start({ [self] _ in take(nextPiece()) }) else { return .broken }
        return .later
    }

    /// Ends the stream where it is.
    func abort() { state.withLock { $0 = .broken } }

    private func nextPiece() -> ReadResult {
        if waits { _ = hold.resize(to: 0) }
        guard let piece = rest() else { return .end }
        return hold.resize(to: piece.count) ? .bytes(piece[...]) : .broken
    }

    private func take(_ next: ReadResult) {
        state.withLock { if case .later = $0 { $0 = next } }
        wake()
    }
}
