import Bytes
import Syscalls

/// What must have happened before a request can write.
protocol Prerequisite {
    associatedtype Result

    /// When it must be asked again, whatever happens.
    var deadline: Instant { get }

    /// What moves when there is something new.
    var watched: [ObjectIdentifier] { get }

    /// Goes as far as it can.
    ///
    /// - Returns: nil while the request has to wait. The loop is told then when something has moved.
    mutating func proceed(in loop: LoopContext) -> Result?
}

/// A request that writes once a prerequisite is met.
///
/// Until then no Produce of its connection begins behind it, so that records are appended in the order in
/// which they were sent. What it has written is waited for as by any other request.
struct DelayedWrite<Awaited: Prerequisite>: WaitingDecorator {
    var waiting: any Waiting
    private var hasWritten = false

    /// Writes, and answers or waits on.
    typealias Write = (Awaited.Result, LoopContext) -> Outcome

    /// A request that keeps so many bytes of what was sent until it can write; its `write` gives a reply, or
    /// a wait: it is too late for silence.
    init(after prerequisite: Awaited, keptByteCount: Int = 0, write: @escaping Write) {
        waiting = Delay(prerequisite: prerequisite, keptByteCount: keptByteCount, write: write)
    }

    /// A request that keeps a copy of its frame until it can write.
    init(
        after prerequisite: Awaited, keeping frame: RawSpan,
        write: @escaping (Awaited.Result, inout MutableRawSpan) -> Outcome
    ) {
        let kept = KeptFrame(frame)
        self.init(after: prerequisite, keptByteCount: frame.byteCount) { result, _ in
            var buffer = kept.take()
            var bytes = buffer.mutableBytes
            return write(result, &bytes)
        }
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        let reply = waiting.finish(in: loop)
        if !hasWritten, let written = (waiting as? Delay)?.written {
            waiting = written
            hasWritten = true
        }
        return reply
    }

    /// The first part of it: the prerequisite is not met yet.
    private struct Delay: Waiting {
        var prerequisite: Awaited
        let keptByteCount: Int
        let write: Write
        /// What waits on for that which was written.
        var written: (any Waiting)?

        var deadline: Instant { prerequisite.deadline }

        var watched: [ObjectIdentifier] { prerequisite.watched }

        var isAwaitedAtStop: Bool { true }

        mutating func finish(in loop: LoopContext) -> Reply? {
            guard let result = prerequisite.proceed(in: loop) else { return nil }
            switch write(result, loop) {
            case .reply(let reply): return reply
            case .wait(let waiting): written = waiting
            case .silence, .silenceAndPause, .close, .later, .forward:
                preconditionFailure("what has waited is answered")
            }
            return nil
        }
    }
}

/// A request's frame, kept until its records may be appended.
private final class KeptFrame {
    private var bytes: ByteBuffer?

    init(_ frame: RawSpan) {
        var copy = ByteBuffer(capacity: frame.byteCount)
        copy.append(frame)
        bytes = consume copy
    }

    /// Gives it away, once.
    func take() -> ByteBuffer {
        guard let taken = bytes.take() else { preconditionFailure("written twice") }
        return taken
    }
}
