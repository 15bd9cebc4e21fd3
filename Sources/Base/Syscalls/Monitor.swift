import Glibc

/// A ``Lock`` with a condition variable, on which threads can wait for the value to change.
///
/// It is `Sendable` because the value is reached only while the mutex is held.
@safe @usableFromInline package final class Monitor<Value>: @unchecked Sendable {
    @usableFromInline let mutex: PosixMutex = PosixMutex()
    private let condition = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
    /// The mutex guarantees exclusive access, so Swift's runtime check is turned off.
    @exclusivity(unchecked) @usableFromInline var value: Value

    package init(_ value: consuming sending Value) {
        unsafe self.value = value
        var attributes = pthread_condattr_t()
        unsafe pthread_condattr_init(&attributes)
        unsafe pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        unsafe pthread_cond_init(condition, &attributes)
        unsafe pthread_condattr_destroy(&attributes)
    }

    deinit {
        unsafe pthread_cond_destroy(condition)
        unsafe condition.deallocate()
    }

    /// Runs `body` with the value while no other thread has it, and wakes nobody.
    @inlinable package func withLock<Result>(
        _ body: (inout sending Value) -> sending Result
    ) -> sending Result {
        mutex.lock()
        defer { mutex.unlock() }
        return unsafe body(&value)
    }

    /// Calls `body` now and after each wake-up, until it returns a value.
    package func wait<Result>(
        for body: (inout sending Value) -> sending Result?
    ) -> sending Result {
        mutex.lock()
        defer { mutex.unlock() }
        while true {
            if let result = unsafe body(&value) { return result }
            unsafe pthread_cond_wait(condition, mutex.address)
        }
    }

    /// As ``wait(for:)``, for so many milliseconds at most.
    ///
    /// - Returns: nil when they are over and `body` gave nothing.
    package func wait<Result>(
        milliseconds: Int64, for body: (inout sending Value) -> sending Result?
    ) -> sending Result? {
        let deadline = Instant.now().advanced(byMilliseconds: milliseconds).nanoseconds
        var time = timespec(
            tv_sec: Int(deadline / 1_000_000_000), tv_nsec: Int(deadline % 1_000_000_000))
        mutex.lock()
        defer { mutex.unlock() }
        while true {
            if let result = unsafe body(&value) { return result }
            guard unsafe pthread_cond_timedwait(condition, mutex.address, &time) == 0 else {
                return unsafe body(&value)
            }
        }
    }

    /// Wakes one of the threads that wait; a few nanoseconds where there are none.
    package func wakeOne() {
        unsafe pthread_cond_signal(condition)
    }

    /// Wakes all threads that wait.
    package func wakeAll() {
        unsafe pthread_cond_broadcast(condition)
    }
}
