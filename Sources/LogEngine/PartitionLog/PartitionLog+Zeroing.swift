internal import Configuration
import Syscalls

/// Zeros that are written ahead of the log's end, to make small syncs faster.
///
/// A sync after an append must store the bytes, and also the file's new size and blocks, which takes a transaction of
/// the file system's journal. If the append overwrites zeros that were already synced, only the bytes are left, which
/// takes half the time. The price is that everything is written twice. So it is done only when syncs are small and
/// frequent, where latency limits the disk and bandwidth does not.
///
/// Recovery cuts the zeros off like any other tail that is no batch; Kafka leaves such files too, with `preallocate`. A
/// segment that is closed, or idle for a while, ends with its last batch.
extension PartitionLog {
    /// A sync of at most this many bytes counts as small.
    private static var smallSync: Int { 16 << 10 }
    /// After this many small syncs in a row, more are expected.
    private static var fewSyncs: Int { 4 }
    /// The number of zeros written at a time; their sync takes hardly longer than a small one.
    private static var step: Int { 128 << 10 }
    private static let zeros = [UInt8](repeating: 0, count: step)

    /// Writes zeros for a sync that is about to begin, where more small ones are expected and those of
    /// before are used up.
    func zeroAhead() {
        guard configuration.durability == .sync, smallSyncs > Self.fewSyncs, held.isEmpty,
            let size = active?.size, let aheadTo = active?.aheadTo,
            aheadTo - size < Self.smallSync
        else { return }
        writeZeros(from: max(aheadTo, size), behind: size)
    }

    /// Notes that a sync is about to begin.
    ///
    /// - Returns: how many bytes the active segment has got since the last one.
    func countSync() -> Int {
        guard let size = active?.size, let syncedTo = active?.syncedTo, size > syncedTo else {
            return 0
        }
        active?.syncedTo = size
        smallSyncs = size - syncedTo <= Self.smallSync ? smallSyncs + 1 : 0
        return size - syncedTo
    }

    /// Writes zeros behind the last batch; where the disk refuses, they are tried again later.
    private func writeZeros(from position: Int, behind size: Int) {
        let count = min(Self.step, segmentBytes - position)
        guard count > 0, let roomTo = active?.roomTo, let file = try? activeFile() else { return }
        do throws(Errno) {
            try growActive { () throws(Errno) in
                try file.write(unsafe Self.zeros.span.bytes.extracting(0..<count), at: position)
            }
            active?.roomTo = max(roomTo, position + count)
        } catch {
            // The room is given back to those who have something to write there.
            smallSyncs = 0
            forgetRoom()
            guard (try? file.truncate(to: size)) == nil else { return }
        }
        // This also applies if both the write and the truncation failed, because some zeros may remain.
        active?.aheadTo = position + count
    }
}
