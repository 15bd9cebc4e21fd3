internal import Configuration
import Syscalls

/// Preallocation of disk space beyond the end of the active segment, as far as the disk's ``Reservations`` allow.
///
/// Each step doubles the segment, but adds at most 32 MiB, which bounds the unused space of a log. A segment below 1
/// MiB reserves nothing, so that thousands of quiet partitions take no extra space. While it uses the journal, it
/// begins at ``Journal/Limits/pieceBytes``, because a tail in memory needs the room.
extension PartitionLog {
    private static var minStepBytes: Int { 1 << 20 }
    private static var maxStepBytes: Int { 32 << 20 }

    /// Reserves room ahead, in steps that grow with the segment: small logs take none.
    func reserve(_ byteCount: Int, of file: any DiskFile) {
        guard let size = active?.size, let reservedTo = active?.reservedTo else { return }
        let end = size + byteCount
        let firstStep: Int? = link.isInUse ? journal?.pieceBytes : nil
        guard end > reservedTo, size >= firstStep ?? Self.minStepBytes else { return }
        let step = max(min(size, Self.maxStepBytes, segmentBytes - size), byteCount)
        endReservation()
        guard files.reservations.allow(step) else { return postponeReservation(behind: end) }
        active?.reservedTo = size + step
        do {
            if try file.reserve(step, at: size) { noteRoom(upTo: size + step, counting: step) }
        } catch {
            // Free whatever the failed call has allocated. The write will show whether this batch still fits.
            try? file.truncate(to: size)
            forgetRoom()
            postponeReservation(behind: end)
        }
    }

    /// Reserves the room of a whole segment for the new active one, if the topic asks for that.
    func preallocate(_ file: any DiskFile) {
        guard configuration.preallocate, files.reservations.allow(segmentBytes, isAskedFor: true)
        else { return }
        active?.reservedTo = segmentBytes
        if (try? file.reserve(segmentBytes, at: 0)) == true {
            noteRoom(upTo: segmentBytes, counting: 0)
        }
    }

    private func noteRoom(upTo end: Int, counting byteCount: Int) {
        guard let file = active?.file else { return }
        active?.roomTo = end
        reservation = files.reservations.add(byteCount, behind: file)
    }

    /// Asks for no room until the segment has grown by a step behind `position`.
    func postponeReservation(behind position: Int) {
        active?.reservedTo = position + Self.minStepBytes
    }

    // MARK: Writing

    /// Runs a write that may make the active segment's file larger.
    func growActive(_ write: () throws(Errno) -> Void) throws(Errno) {
        guard let reservation else { return try write() }
        try reservation.whileKept(write)
    }

    /// Runs an append that relies on the room, and returns false if that was taken back.
    func whileRoomIsKept(_ append: () -> Bool) -> Bool { reservation?.ifKept(append) ?? append() }

    /// Like ``growActive(_:)``, but on a full disk it frees the preallocated space of all logs and retries once (ST4).
    func growActiveAtAnyCost(_ write: () throws(Errno) -> Void) throws(Errno) {
        do throws(Errno) {
            try growActive(write)
        } catch {
            guard error == .noSpace || error == .quotaExceeded, files.reservations.takeBack() else {
                throw error
            }
            try growActive(write)
        }
    }

    // MARK: Giving back

    /// Stops other threads from truncating the active segment's file; the log calls it before it truncates the file
    /// itself.
    func endReservation() {
        if let ended = reservation.take() { files.reservations.remove(ended) }
    }

    /// Notes that the file is cut behind the last batch: what room there was is given back.
    func forgetRoom() {
        endReservation()
        active?.forgetRoom()
    }

    /// Checks whether the preallocated space was taken back, and if so postpones the next reservation.
    ///
    /// - Returns: whether it was.
    func findRoomTakenBack() -> Bool {
        guard reservation?.isTakenBack == true, let size = active?.size else { return false }
        endReservation()
        active?.roomTo = 0
        postponeReservation(behind: size)
        return true
    }

    /// Gives room of the active segment back that was reserved, or written ahead, and is not needed.
    func giveBack(_ segment: ActiveSegment) throws(Errno) {
        endReservation()
        guard max(segment.reservedTo, segment.aheadTo) > segment.size else { return }
        try segment.file.opened().truncate(to: segment.size)
        // The cut after the last batch must become durable.
        if segment.aheadTo > segment.size { markCut() }
    }

    /// Gives back the room and the zeros of a log to which nothing was appended since the last checkpoint.
    ///
    /// A start after a kill then finds nothing to cut off; the next sync makes that durable.
    func giveBackIdle() {
        guard let segment = active, endOffset == endAtCheckpoint else { return }
        let isReserved = reservation != nil && !configuration.preallocate
        guard segment.aheadTo > segment.size || isReserved else { return }
        smallSyncs = 0
        // Where the disk refuses, they stay until the segment is closed.
        guard (try? giveBack(segment)) != nil else { return }
        forgetRoom()
        // A log that gets a record now and then does not take the room again each time.
        guard isReserved else { return }
        // Without room it has no tail, so after a pause a busy log that uses the journal must get it back soon.
        let pieceBytes: Int? = link.isInUse ? journal?.pieceBytes : nil
        active?.reservedTo = segment.size + (pieceBytes.map { $0 / 4 } ?? Self.minStepBytes)
    }
}
