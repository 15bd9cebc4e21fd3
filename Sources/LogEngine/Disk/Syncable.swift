package import KafkaProtocol
package import Syscalls

/// What a ``SyncQueue`` makes durable: a log.
///
/// Both functions are called from a thread of the queue, never at the same time for the same log,
/// and while the queue holds no lock.
package protocol Syncable: AnyObject, Sendable {
    /// The disk that it is on; nil for the first one of the queue. Any thread may ask.
    var syncedDisk: (any Disk)? { get }

    /// Its status in the queue; it must always be the same object.
    var syncTicket: SyncQueue.Ticket { get }

    /// What there is to sync now; nil where there is nothing, or the log is out of service.
    func takeSyncWork() -> SyncWork?

    /// Tells how the work went.
    func synced(_ result: SyncResult)
}

extension Syncable {
    /// For a log that is always on the first disk.
    package var syncedDisk: (any Disk)? { nil }
}

/// What makes a log durable up to its present end.
package struct SyncWork: Sendable {
    /// All that lies before it will be durable.
    package let end: Offset
    /// The log's truncation count when the work was taken; the result is ignored if the log was truncated since.
    package let generation: Int
    /// Empty if there is a ``growth``, which names its file without an array.
    private let dirtyFiles: [any DiskFile]
    /// The directories in which names have changed, in the order in which they are to be synced.
    package let directories: [String]
    /// The disk with these directories; nil for that of the queue.
    private let disk: (any Disk)?
    /// Segments that may have bytes which only the journal makes durable.
    var journaled: [JournaledSegment] = []
    /// The appended bytes that can be written to the journal instead of syncing the files.
    var growth: SegmentGrowth?

    package init(
        end: Offset, generation: Int, files: [any DiskFile], directories: [String] = [],
        of disk: (any Disk)? = nil
    ) {
        self.disk = disk
        self.end = end
        self.generation = generation
        dirtyFiles = files
        self.directories = directories
    }

    /// The files that may be dirty, oldest first.
    package var files: [any DiskFile] { growth.map { [$0.file] } ?? dirtyFiles }

    /// Returns the bytes that a journal may take; a log that has moved may still be in the queue of its former disk.
    func growth(for journal: Journal) -> SegmentGrowth? { disk === journal.disk ? growth : nil }

    /// The number of files with pages to write.
    var dirtyCount: Int { files.isEmpty ? journaled.count : files.count }

    /// Lets the kernel write all of them at once; an error is reported again by the sync.
    func startWriteBack() {
        for file in files { try? file.startWriteBack() }
        for segment in journaled where files.isEmpty { segment.startWriteBack() }
    }

    /// Makes all of it durable, without the journal.
    package func run(on disk: any Disk) throws(Errno) {
        var done = try growth?.segment.sync(withTimeout: false)
        for segment in journaled { done = try segment.sync(withTimeout: false) }
        for file in files where file !== done { try file.syncWithoutTimeout() }
        for directory in directories {
            try (self.disk ?? disk).syncDirectoryWithoutTimeout(directory)
        }
    }
}

/// How a ``SyncWork`` went.
package struct SyncResult: Sendable {
    package let work: SyncWork
    /// What the kernel said, if it refused.
    ///
    /// Then the files are never trusted again: a later sync of them that succeeds does not mean
    /// that their bytes are on the disk (ST3).
    package let failure: Errno?

    /// Whether the sync has timed out, or no file descriptor was free to open a directory.
    ///
    /// No data or directory entry is lost in these cases, so the work can be retried (ST5).
    package var isPostponed: Bool { failure?.isWantOfDescriptors == true || failure == .inProgress }

    package init(_ work: SyncWork, failure: Errno? = nil) {
        self.work = work
        self.failure = failure
    }
}
