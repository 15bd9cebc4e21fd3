import Glibc
import Synchronization

/// A pthread mutex that lies inside its owner, so that it shares a cache line with what it guards.
///
/// It must be a constant of a class, which never moves. On Linux a mutex of zeros is ready, and needs no destruction.
@safe @usableFromInline struct PosixMutex: ~Copyable {
    private let cell: _Cell<pthread_mutex_t> = unsafe _Cell(pthread_mutex_t())

    init() {}

    var address: UnsafeMutablePointer<pthread_mutex_t> { unsafe cell._address }

    @usableFromInline func lock() { unsafe pthread_mutex_lock(address) }

    @usableFromInline func unlock() { unsafe pthread_mutex_unlock(address) }
}
