package import Bytes
package import KafkaProtocol
package import LogEngine
package import ObjectStorage
package import Scheduling
package import Syscalls

/// The object store of a cluster, and what this broker keeps of it: manifests and details in memory, batches on the disk.
///
/// Nobody waits for the object store on an event loop: see ``TieredLog``.
package final class Tier: Sendable {
    /// What a tier works with.
    package struct Dependencies: Sendable {
        package var store: any ObjectStore
        /// The files of the data directory, beside which the cache lies.
        package var files: OpenFiles
        package var clock: @Sendable () -> Instant
        /// How many bytes of batches may lie on the disk.
        package var cacheBytes: Int
        /// How many bytes of manifests, details and producers may lie in memory.
        package var memoryBytes: Int
        /// Is told of bytes that are taken into memory, and with a negative number of those that are freed.
        package var noteMemory: @Sendable (Int) -> Void
        /// Runs loads, which may wait for the object store.
        package var run: Execution.Scheduler
        /// Is called before batches are loaded for readers; it may wait, and returns false to give up.
        package var throttle: @Sendable (Int) -> Bool
        /// Gives new objects their names.
        package var random: any RandomNumberGenerator & Sendable
        package var report: TierObjects.Report
        /// How many segments a new page of a manifest lists.
        package var segmentsInPage: Int

        package init(
            store: any ObjectStore, files: OpenFiles,
            clock: @escaping @Sendable () -> Instant, cacheBytes: Int, memoryBytes: Int,
            noteMemory: @escaping @Sendable (Int) -> Void = { _ in },
            run: @escaping Execution.Scheduler,
            throttle: @escaping @Sendable (Int) -> Bool = { _ in true },
            random: any RandomNumberGenerator & Sendable,
            segmentsInPage: Int = ManifestPage.usualCount,
            report: @escaping TierObjects.Report
        ) {
            self.store = store
            self.files = files
            self.clock = clock
            self.cacheBytes = cacheBytes
            self.memoryBytes = memoryBytes
            self.noteMemory = noteMemory
            self.run = run
            self.throttle = throttle
            self.random = random
            self.report = report
            self.segmentsInPage = segmentsInPage
        }
    }

    struct ChunkKey: Hashable {
        let segment: Uuid
        let chunk: Int
    }

    struct SegmentPart: Hashable {
        let segment: Uuid
        let offsets: Range<Offset>
    }

    /// The limit on the entries of ``latestRecords``, which is emptied when it is full.
    static let maxLatestRecords = 4096

    /// So many bytes are loaded at a time, or one batch.
    package static var maxChunkBytes: Int { SegmentDetails.maxChunkBytes }

    /// The directory of the cache.
    package static let directory = "tier.cache"

    package let store: any ObjectStore
    let cache: ChunkFiles
    /// Manifests, and the objects of their pages.
    let manifests: SharedLoads<Uuid, TierManifest>
    let details: SharedLoads<Uuid, SegmentDetails>
    let producers: SharedLoads<Uuid, ProducerStates>
    let chunks: SharedLoads<ChunkKey, ClosedSegment>
    let freshChunks = Lock(FreshChunks<ChunkKey>())
    /// The first record with the largest timestamp, in the chunks where a lookup has searched for it.
    let latestRecords = Lock<[SegmentPart: TimedOffset?]>([:])
    let segmentsInPage: Int
    let noteMemory: @Sendable (Int) -> Void
    let diskShare = Lock(Int.max)
    let clock: @Sendable () -> Instant
    private let random: Lock<any RandomNumberGenerator & Sendable>
    let throttle: @Sendable (Int) -> Bool
    let report: TierObjects.Report

    /// Begins with an empty cache.
    package init(_ dependencies: Dependencies) throws(Errno) {
        let clock = dependencies.clock
        let run = dependencies.run
        self.clock = clock
        store = dependencies.store
        random = Lock(dependencies.random)
        throttle = dependencies.throttle
        report = dependencies.report
        segmentsInPage = dependencies.segmentsInPage
        let memoryBytes = dependencies.memoryBytes
        let note = dependencies.noteMemory
        noteMemory = note
        let cache = try ChunkFiles(in: Self.directory, dependencies.files)
        self.cache = cache
        manifests = SharedLoads(limit: memoryBytes / 2, clock: clock, run: run, noteGrowth: note)
        producers = SharedLoads(limit: memoryBytes / 4, clock: clock, run: run, noteGrowth: note)
        details = SharedLoads(limit: memoryBytes / 4, clock: clock, run: run, noteGrowth: note)
        chunks = SharedLoads(
            limit: dependencies.cacheBytes, clock: clock, run: run, discard: { cache.remove($0) })
    }

    /// The part of a partition's log that the object store holds.
    package func log(of topicID: Uuid, _ partition: PartitionIndex, in cluster: String) -> TieredLog
    {
        TieredLog(
            self, TierFolder(cluster: cluster, topicID: topicID, partition: partition))
    }

    /// A name that no other object has.
    package func newID() -> Uuid { random.withLock { Uuid.random(using: &$0) } }
}
