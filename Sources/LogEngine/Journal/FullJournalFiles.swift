/// The files of a journal that take no more entries, and are used again when their segments are synced.
struct FullJournalFiles: Sendable {
    private var files: [Full] = []
    /// How many segments of the oldest file the sync that is under way covers.
    private var syncing = 0
    /// The segments that keep a descriptor only for these files.
    private var open: Set<JournalKey> = []

    private struct Full {
        let file: JournalFile
        let segments: [JournalKey: JournaledSegment]
        /// Those that are still to be synced.
        var pending: [JournaledSegment]
    }

    /// The limit on one background sync, because the journal's next write must wait for it.
    private static let share = (segments: 32, bytes: 2 << 20, pacedBytes: 256 << 10)

    var isEmpty: Bool { files.isEmpty }

    var pending: [JournaledSegment] { files.flatMap(\.pending) }

    var openCount: Int { open.count }

    /// Notes that a segment now keeps its descriptor for a later file.
    mutating func handOver(_ key: JournalKey) { open.remove(key) }

    func segment(with key: JournalKey) -> JournaledSegment? {
        files.lazy.compactMap { $0.segments[key] }.first
    }

    /// The `open` segments are synced first, because the others may need their descriptors.
    mutating func add(
        _ file: JournalFile, with segments: [JournalKey: JournaledSegment],
        open: Set<JournalKey> = []
    ) {
        let all = segments.values.sorted { $0.key < $1.key }
        let pending = all.filter { !open.contains($0.key) } + all.filter { open.contains($0.key) }
        files.append(Full(file: file, segments: segments, pending: pending))
        self.open.formUnion(open)
    }

    /// Whether segments are to be synced now.
    ///
    /// With the bytes of the next lap as `pace`, the last one is due when these are half of the file's.
    func isDue(pacedBy pace: Int?) -> Bool {
        guard let pace, files.count == 1 else { return !files.isEmpty }
        let count: Int = files[0].segments.count
        return (count - files[0].pending.count) * files[0].file.position <= 2 * pace * count
    }

    /// Returns the next segments of the oldest file to sync, if any are due.
    ///
    /// If more than one file is full, the journal has none to write to, so the limit in bytes is ignored.
    mutating func beginSync(pacedBy pace: Int?) -> [JournaledSegment] {
        syncing = 0
        guard let oldest = files.first, isDue(pacedBy: pace) else { return [] }
        let shareBytes: Int = pace == nil ? Self.share.bytes : Self.share.pacedBytes
        let bySize = oldest.segments.count * shareBytes / max(oldest.file.position, 1) + 1
        let count = files.count > 1 ? Self.share.segments : min(bySize, Self.share.segments)
        let next = Array(oldest.pending.suffix(count))
        syncing = next.count
        return next
    }

    /// Notes that they are synced.
    ///
    /// - Returns: the oldest file, if these were its last ones.
    mutating func endSync() -> JournalFile? {
        guard !files.isEmpty else { return nil }
        open.subtract(files[0].pending.suffix(syncing).map(\.key))
        files[0].pending.removeLast(syncing)
        syncing = 0
        return files[0].pending.isEmpty ? files.removeFirst().file : nil
    }

    /// Gives up segments that cannot be synced.
    mutating func remove(_ failed: [JournaledSegment]) {
        open.subtract(failed.map(\.key))
        for index in files.indices {
            files[index].pending.removeAll { segment in failed.contains { $0 === segment } }
        }
    }
}
