/// A value behind a pthread mutex.
///
/// A lock is a leaf: while it is held no other lock is taken, nothing is sent, and the only I/O is
/// to the page cache (docs/internals/architecture.md, *Threads*, names the one exception). It is
/// not `Synchronization.Mutex`, which locks by futex inside a library that ThreadSanitizer cannot
/// see.
///
/// It is `Sendable` because the value is reached only while the mutex is held.
@safe @usableFromInline package final class Lock<Value: ~Copyable>: @unchecked Sendable {
    @usableFromInline let mutex: PosixMutex = PosixMutex()
    /// The mutex guarantees exclusive access, so Swift's runtime check is turned off.
    @exclusivity(unchecked) @usableFromInline var value: Value

    package init(_ value: consuming sending Value) {
        unsafe self.value = value
    }

    /// Runs `body` with the value while no other thread has it.
    @inlinable package func withLock<Result, Failure: Error>(
        _ body: (inout sending Value) throws(Failure) -> sending Result
    ) throws(Failure) -> sending Result {
        mutex.lock()
        defer { mutex.unlock() }
        return try unsafe body(&value)
    }
}

extension Lock<Bool> {
    /// Clears the flag, and returns whether it was set.
    package func take() -> Bool {
        withLock { value in
            defer { value = false }
            return value
        }
    }
}
