internal import Configuration
import Syscalls

/// Appends that wait in the tail of a ``BufferedFile``, because nobody is told of them before their sync.
extension PartitionLog {
    /// Adds bytes that belong at `position`, the end of the active segment, to its tail.
    ///
    /// - Returns: false if they must be held or written.
    func deferWrite(of bytes: RawSpan, at position: Int) -> Bool {
        guard link.isInUse, configuration.durability == .sync, held.isEmpty, let journal,
            position + bytes.byteCount <= active?.roomTo ?? 0
        else { return false }
        // This keeps the file open, so that all readers get the one with the tail.
        markDirty()
        guard let file = unsynced[unsynced.count - 1].writer else { return false }
        return whileRoomIsKept {
            file.append(bytes, at: position, pieceBytes: journal.tailPieceBytes, journal.ledger)
        }
    }

    /// Writes all that was appended into the page cache.
    func flush() throws(LogError) {
        try writeHeld()
        do throws(Errno) {
            try growActiveAtAnyCost { () throws(Errno) in try active?.file.flush() }
        } catch {
            throw LogError(writing: error)
        }
    }
}
