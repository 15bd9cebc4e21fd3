internal import Synchronization

/// The calls of a disk that have not returned, so that another thread can notice that the disk hangs.
///
/// A call reads no clock and takes no lock: it is counted in one of two generations. The one observer begins a new
/// generation whenever the older one is empty (``turn()``), so the time since then is how long a call has lasted.
package final class PendingCalls: Sendable {
    private let isEven = Atomic(true)
    private let even = Atomic(0)
    private let odd = Atomic(0)
    private let bytes = Atomic(0)

    /// A call that has not returned.
    package struct Call: Sendable {
        fileprivate let isEven: Bool
        fileprivate let byteCount: Int
    }

    /// So long may a call take that has little to write; a disk that needs longer hangs.
    package static let longestMs: Int64 = 5000

    package init() {}

    /// Notes that a call begins, which waits until so many bytes are on the disk.
    package func begin(writing byteCount: Int = 0) -> Call {
        let call = Call(isEven: isEven.load(ordering: .relaxed), byteCount: byteCount)
        count(call, 1)
        return call
    }

    /// Notes that a call has returned.
    package func end(_ call: Call) { count(call, -1) }

    private func count(_ call: Call, _ change: Int) {
        if call.isEven {
            even.add(change, ordering: .relaxed)
        } else {
            odd.add(change, ordering: .relaxed)
        }
        if call.byteCount > 0 { bytes.add(change * call.byteCount, ordering: .relaxed) }
    }

    /// Begins a new generation, unless a call from before the present one has not returned.
    ///
    /// - Returns: whether it has begun one.
    package func turn() -> Bool {
        let isEven = isEven.load(ordering: .relaxed)
        guard (isEven ? odd.load(ordering: .relaxed) : even.load(ordering: .relaxed)) == 0 else {
            return false
        }
        self.isEven.store(!isEven, ordering: .relaxed)
        return true
    }

    /// The time that a slow disk needs for what the pending calls write, at 32 MiB a second.
    package var writingMs: Int64 { Int64(bytes.load(ordering: .relaxed) >> 15) }
}
