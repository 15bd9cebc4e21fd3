import Syscalls

/// The disk space that active segments have preallocated beyond their ends.
///
/// Preallocation makes appends cheaper, but must never be the reason for a full disk. So it is granted only while there
/// is plenty of space, and any thread can take it back without the locks of the logs.
package final class Reservations: Sendable {
    private let disk: any Disk
    private let state = Lock(State())

    private struct State {
        var held: [Int: Reservation] = [:]
        /// The total of the reservations in `held`, each counted with the size that it had when it was made.
        var byteCount = 0
        var made = 0
    }

    init(on disk: any Disk) {
        self.disk = disk
    }

    /// Whether `byteCount` more bytes may be reserved; all reservations may take at most a fifth of the unused space.
    ///
    /// `isAskedFor` is for a topic with `preallocate`, which gets its space unless the disk is nearly full.
    func allow(_ byteCount: Int, isAskedFor: Bool = false) -> Bool {
        let held = state.withLock { $0.byteCount }
        return hasRoom(isAskedFor ? 0 : 4 * (held + byteCount), without: byteCount)
    }

    /// Registers space that was preallocated after the end of `file`; `byteCount` of it counts towards the limit.
    func add(_ byteCount: Int, behind file: SegmentFile) -> Reservation {
        state.withLock { state in
            let reservation = Reservation(number: state.made, byteCount: byteCount, behind: file)
            state.held[reservation.number] = reservation
            state.byteCount += byteCount
            state.made += 1
            return reservation
        }
    }

    /// Unregisters a reservation, so that ``takeBack()`` no longer truncates its file.
    func remove(_ reservation: Reservation) {
        state.withLock { state in
            state.byteCount -= state.held.removeValue(forKey: reservation.number)?.byteCount ?? 0
        }
    }

    /// Takes all room back.
    ///
    /// - Returns: whether a write that has found no room may find some now; another thread may have made it.
    @discardableResult
    func takeBack() -> Bool {
        state.withLock { state in
            for number in state.held.keys.sorted() { state.held[number]?.takeBack() }
            state.held = [:]
            state.byteCount = 0
            return state.made > 0
        }
    }

    /// Frees all preallocated space if the disk is nearly full, or has less than twice that amount free.
    ///
    /// This makes room for writers other than logs, which do not take it back themselves.
    package func takeBackIfShort() {
        let (isEmpty, held) = state.withLock { ($0.held.isEmpty, $0.byteCount) }
        if !isEmpty, !hasRoom(2 * held, without: 0) { takeBack() }
    }

    /// A disk is short when less than a tenth of it, and less than a gibibyte, is free.
    private func hasRoom(_ byteCount: Int, without taken: Int) -> Bool {
        guard let (total, available) = try? disk.space() else { return true }
        return available - Int64(taken) >= max(Int64(byteCount), min(total / 10, 1 << 30))
    }
}

/// The preallocated space after the end of one segment.
///
/// Taking it back truncates the file to its current size, which could cut off a concurrent append. So the log grows the
/// file only in ``whileKept(_:)``.
final class Reservation: Sendable {
    fileprivate let number: Int
    fileprivate let byteCount: Int
    private let open: @Sendable () -> (any DiskFile)?
    private let isKept: Lock<Bool> = Lock(true)

    fileprivate init(number: Int, byteCount: Int, behind file: SegmentFile) {
        self.number = number
        self.byteCount = byteCount
        open = file.opener
    }

    var isTakenBack: Bool { !isKept.withLock { $0 } }

    /// Runs a write, during which nobody takes the room back.
    func whileKept(_ write: () throws(Errno) -> Void) throws(Errno) {
        try isKept.withLock { _ throws(Errno) in try write() }
    }

    /// Runs an append that relies on the room, during which nobody takes that back; returns false if it is gone.
    func ifKept(_ append: () -> Bool) -> Bool { isKept.withLock { $0 && append() } }

    fileprivate func takeBack() {
        isKept.withLock { isKept in
            // If this fails, the space stays allocated until the segment is closed.
            if let file = open(), let size = try? file.size() { try? file.truncate(to: size) }
            isKept = false
        }
    }
}
