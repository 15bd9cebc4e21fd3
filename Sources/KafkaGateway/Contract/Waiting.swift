package import KafkaProtocol
package import Syscalls
package import Telemetry

/// A request that has begun and waits: `Produce.Pending`, `Fetch.Pending`.
///
/// It is asked again whenever something that it watches has moved, or its time is up. It belongs
/// to the loop of its connection, and is dropped unanswered when the connection ends.
package protocol Waiting {
    /// When it is asked for the last time: it answers then, with what there is (``LoopContext/isDue(_:)``).
    var deadline: Instant { get }

    /// The objects (replicas, the image) of whose advance the loop is told by a `LoopEvent`.
    var watched: [ObjectIdentifier] { get }

    /// Whether a broker that stops waits for it, shortly: so for records on their way to the disk.
    ///
    /// All others are answered at once.
    var isAwaitedAtStop: Bool { get }

    /// Whether it is answered at once, with what there is, when its client sends no more.
    ///
    /// This is right for a poll, which has no effect. Other requests wait for a few seconds more, because the client
    /// may still read the answer.
    var canEndEarly: Bool { get }

    /// Whether further Produce requests of its connection, and other pipelined ones, may begin behind it.
    ///
    /// So may they behind a Produce that has appended all it had: records are appended in the order
    /// in which one connection sent them. Reads and writes of share state follow each other in the same way, so that
    /// those of many groups share a sync. Behind all else nothing begins.
    var letsProducesBegin: Bool { get }

    /// Bytes that it keeps of its request, as they are entered in the ledger of memory.
    var keptByteCount: Int { get }

    /// Where they are entered.
    var account: MemoryAccount { get }

    /// Notes that the object at this place of ``watched`` has moved; ``finish(in:)`` is called next.
    ///
    /// Not every call of ``finish(in:)`` has such a note before it: time may be up, or the broker stops.
    mutating func noteMove(of place: Int)

    /// Takes the second step.
    ///
    /// - Returns: nil where it waits on; it has registered its watches again then.
    mutating func finish(in loop: LoopContext) -> Reply?

    /// The connection has ended: whatever is kept for the answer elsewhere may be forgotten.
    func abandon()
}

extension Waiting {
    package var isAwaitedAtStop: Bool { false }

    package var canEndEarly: Bool { false }

    package var letsProducesBegin: Bool { false }

    package var keptByteCount: Int { 0 }

    package var account: MemoryAccount { .waits }

    package mutating func noteMove(of place: Int) {}

    package func abandon() {}
}

extension ApiKey {
    /// Whether its requests may begin while earlier ones of the connection wait for their commits.
    package var isPipelined: Bool {
        self == .produce || self == .writeShareGroupState || self == .readShareGroupState
    }
}
