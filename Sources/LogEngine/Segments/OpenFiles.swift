package import Syscalls

/// Keeps the number of open segment files bounded, over all logs of a disk.
///
/// A file is opened when it is used. Where more than `limit` are open, one goes that was not used
/// since it was looked at last (the clock algorithm); a file that is dirty stays, so that no error
/// of its write-back is missed. Files also go while the descriptors of the process are tight.
package final class OpenFiles: Sendable {
    /// The disk that the files are on.
    package let disk: any Disk
    /// How many bytes a file can have.
    package let maxFileBytes: Int
    /// The journal through which the disk's logs share one sync for their small appends.
    package let journal: Journal?
    /// The room that the disk's logs have reserved.
    package let reservations: Reservations
    /// The pool of buffers in which the disk's logs collect small appends before writing them.
    let buffers = WriteBuffers()
    /// A log with at most this many bytes after its recovery point may skip its checkpoint; startup rescans them.
    let smallTail: Int
    /// What these files share with connections and other disks.
    package let descriptors: DescriptorLimit
    private let limit: Int
    private let ring: Lock<Ring>

    /// Opening a file examines at most this many others for eviction.
    ///
    /// Dirty files cannot be closed and may exceed `limit`, and each open must not walk through all of them.
    private static let maxVisits = 64

    /// So many files stay open however tight descriptors are, because one request uses several in turn.
    private static let minCount: Int = 16

    private struct Ring {
        var files: [SegmentFile.Handle] = []
        var hand = 0

        mutating func append(_ file: SegmentFile.Handle) {
            file.withLock { [place = files.count] in $0.place = place }
            files.append(file)
        }

        /// Looks at the next file, which must be there, and closes it if it is cold.
        @discardableResult
        mutating func closeNext(sparingShared: Bool = false) -> Bool {
            if hand >= files.count { hand = 0 }
            guard files[hand].withLock({ $0.closeIfCold(sparingShared: sparingShared) }) else {
                hand += 1
                return false
            }
            remove(at: hand)
            return true
        }

        /// Removes the entry at `place`, and moves the last entry there.
        mutating func remove(at place: Int) {
            files.swapAt(place, files.count - 1)
            files.removeLast()
            if place < files.count { files[place].withLock { $0.place = place } }
        }
    }

    package init(
        on disk: any Disk, limit: Int = 1024, within descriptors: DescriptorLimit = .unlimited,
        smallTail: Int = 0, journal: Journal? = nil
    ) {
        self.descriptors = descriptors
        self.journal = journal
        self.disk = disk
        reservations = Reservations(on: disk)
        maxFileBytes = disk.maxFileBytes
        self.smallTail = smallTail
        self.limit = max(limit, 1)
        ring = Lock(Ring())
    }

    /// Opens a file of a log; if no descriptor is free, it closes some clean files and retries once.
    package func open(_ path: String, _ mode: OpenMode) throws(Errno) -> any DiskFile {
        do throws(Errno) {
            return try disk.open(path, mode)
        } catch {
            guard error.isWantOfDescriptors else { throw error }
            journal?.releaseSegments()
            guard closeSome() else { throw error }
            return try disk.open(path, mode)
        }
    }

    /// Closes a few files that are not dirty, whoever used them last.
    ///
    /// - Returns: whether there was one.
    private func closeSome() -> Bool {
        ring.withLock { ring in
            var closed = 0
            var looked = 0
            while !ring.files.isEmpty, closed < Self.fewFiles, looked < Self.maxVisitsInShortage {
                looked += 1
                if ring.closeNext() { closed += 1 }
            }
            return closed > 0
        }
    }

    /// When the process is out of descriptors, up to this many files are closed at once.
    private static let fewFiles = 8
    /// The limit on the files that are examined to find those, since dirty ones must be skipped.
    private static let maxVisitsInShortage = 4096

    /// How many files the ring knows to be open.
    package var count: Int { ring.withLock { $0.files.count } }

    /// Takes in a file that was just opened, and closes others where there are too many.
    ///
    /// Called while the file's own lock is not held.
    func opened(_ file: SegmentFile.Handle) {
        ring.withLock { ring in
            trim(&ring, maxVisits: Self.maxVisits)
            // Add the file only after the eviction, which would close it at once if all other files are dirty.
            ring.append(file)
        }
    }

    /// Closes files while descriptors are tight, and has the journal release its own if that is not enough.
    package func giveWay() {
        ring.withLock { trim(&$0, maxVisits: Self.maxVisitsInShortage) }
        if descriptors.isTight { journal?.releaseSegments() }
    }

    private func trim(_ ring: inout Ring, maxVisits: Int) {
        for _ in 0..<min(2 * ring.files.count, maxVisits) {
            let isTight: Bool = descriptors.isTight
            guard ring.files.count >= (isTight ? min(limit, Self.minCount) : limit) else { return }
            ring.closeNext(sparingShared: !isTight)
        }
    }

    /// Forgets a file for good.
    func forget(_ file: SegmentFile.Handle) {
        ring.withLock { ring in
            let place = file.withLock { $0.place }
            guard ring.files.indices.contains(place), ring.files[place] === file else {
                return
            }
            ring.remove(at: place)
        }
    }
}
