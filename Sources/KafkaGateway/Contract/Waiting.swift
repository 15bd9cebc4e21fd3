package import KafkaProtocol
package import Syscalls
package import Telemetry

/// A request that has begun and waits, such as `Produce.Pending` or `Fetch.Pending`.
///
/// The loop calls ``finish(in:)`` whenever an object that the request watches has advanced, and at its deadline. It
/// belongs to the loop of its connection, and is dropped without a response if the connection ends.
package protocol Waiting {
    /// When it must answer with whatever is available (``LoopContext/isDue(_:)``).
    var deadline: Instant { get }

    /// The objects, such as replicas or the image, whose `LoopEvent`s wake it.
    var watched: [ObjectIdentifier] { get }

    /// Whether a stopping broker waits briefly for it, as for records on their way to the disk.
    ///
    /// All other requests are answered at once.
    var isAwaitedAtStop: Bool { get }

    /// Whether it is answered at once, with what there is, when its client sends no more.
    ///
    /// This is right for a poll, which has no effect. Other requests wait for a few seconds more, because the client
    /// may still read the answer.
    var canEndEarly: Bool { get }

    /// Whether later Produce requests of the connection, and other pipelined ones, may begin while this one waits.
    ///
    /// That is true of a Produce that has appended all its records, because the order of appends is then fixed. Reads
    /// and writes of share state are pipelined in the same way, so that those of many groups share a sync.
    var allowsPipelining: Bool { get }

    /// Bytes that it keeps of its request, as they are entered in the ledger of memory.
    var keptByteCount: Int { get }

    /// The ledger account to which ``keptByteCount`` is charged.
    var account: MemoryAccount { get }

    /// Notes that the object at this place of ``watched`` has moved; ``finish(in:)`` is called next.
    ///
    /// Not every call of ``finish(in:)`` has such a note before it: time may be up, or the broker stops.
    mutating func noteMove(of place: Int)

    /// Tries to complete the request.
    ///
    /// - Returns: nil if the request keeps waiting, in which case it has registered its watches again.
    mutating func finish(in loop: LoopContext) -> Reply?

    /// The connection has ended: whatever is kept for the answer elsewhere may be forgotten.
    func abandon()
}

extension Waiting {
    package var isAwaitedAtStop: Bool { false }

    package var canEndEarly: Bool { false }

    package var allowsPipelining: Bool { false }

    package var keptByteCount: Int { 0 }

    package var account: MemoryAccount { .waits }

    package mutating func noteMove(of place: Int) {}

    package func abandon() {}
}

extension ApiKey {
    /// Whether its requests may begin while an `earlier` one of the connection waits for its commit.
    package func isPipelined(after earlier: ApiKey) -> Bool {
        switch self {
        case .produce, .offsetCommit, .addPartitionsToTxn, .relay: earlier == self
        case .writeShareGroupState, .readShareGroupState: true
        default: false
        }
    }
}
