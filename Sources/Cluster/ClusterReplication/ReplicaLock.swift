package import EventLoop
import Syscalls

/// The lock of a replica's state, which counts how often it is taken.
///
/// A consumer asks for the same idle partitions again and again. While the count stands still, the state is the same
/// and its watches have not fired, so the last answer holds. Every use counts unless it asks not to, so new code cannot
/// forget to announce a change.
package struct ReplicaLock: Sendable {
    package let uses: ChangeCount = ChangeCount()
    private let lock: Lock<Replica.State>

    init(_ state: consuming sending Replica.State) { lock = Lock(state) }

    /// Runs `body` with the state while no other thread has it.
    @inline(__always) package func withLock<Result, Failure: Error>(
        _ body: (inout sending Replica.State) throws(Failure) -> sending Result
    ) throws(Failure) -> sending Result {
        try lock.withLock { state throws(Failure) in
            uses.note()
            return try body(&state)
        }
    }

    /// Runs `body` with the state, for a reader that changes nothing, or only adds a watch.
    @inline(__always) func withUncountedLock<Result, Failure: Error>(
        _ body: (inout sending Replica.State) throws(Failure) -> sending Result
    ) throws(Failure) -> sending Result {
        try lock.withLock(body)
    }
}
