package import KafkaProtocol
package import LogEngine
package import ObjectStorage
import Syscalls

/// The part of a partition's log that the object store holds.
///
/// Reads return at once: what is not on this broker yet is loaded, and the reader is told when to try again.
package struct TieredLog: Sendable {
    let tier: Tier
    package let folder: TierFolder

    init(_ tier: Tier, _ folder: TierFolder) {
        self.tier = tier
        self.folder = folder
    }

    var objects: TierObjects { TierObjects(in: folder, of: tier.store, report: tier.report) }

    /// So many chunks behind the one that is read are loaded too.
    private static let readAhead = 3

    /// A chunk of a segment in the object store.
    struct ChunkLocation {
        let segment: TieredSegment
        let details: SegmentDetails
        var chunk: Int

        var key: Tier.ChunkKey { Tier.ChunkKey(segment: segment.id, chunk: chunk) }
    }

    // MARK: Batches

    /// Finds whole batches, beginning with the one that holds `offset`.
    ///
    /// The parameters are those of ``LogView/read(from:upTo:maxBytes:wholeFirstBatch:)``.
    ///
    /// - Returns: nil if no batch may be given.
    package func read(
        from offset: Offset, upTo end: Offset, maxBytes: Int, wholeFirstBatch: Bool,
        in pointer: TierPointer, for reader: TierReader
    ) throws(ReadPending) -> RemoteBatches? {
        let manifest = try manifest(pointer, for: reader)
        var next = offset
        while next < min(end, pointer.endOffset) {
            let location = try location(of: next, in: manifest, for: reader)
            guard maxBytes > 0 || wholeFirstBatch else {
                // The fetch is full, or the reader is sent to another broker.
                tier.chunks.renew(location.key)
                return nil
            }
            let chunk = try chunk(location, for: reader, within: tier.cacheCapacity)
            readAhead(of: location, in: manifest)
            let view = LogView(of: chunk, from: chunk.baseOffset)
            let found = try use(location, for: reader) { () throws(LogError) in
                try view.slice(
                    from: max(next, chunk.baseOffset), upTo: end, maxBytes: maxBytes,
                    wholeFirstBatch: wholeFirstBatch)
            }
            if let (batches, behind) = found {
                if batches.offset + batches.count == chunk.size {
                    let now = tier.clock()
                    tier.freshChunks.withLock { $0.notePassed(location.key, at: now) }
                    tier.chunks.release(location.key)
                }
                let aborted = location.details.aborted.filter {
                    $0.lastOffset >= offset && $0.firstOffset < behind
                }
                return RemoteBatches(slice: batches, end: behind, aborted: aborted)
            }
            // The last records of a chunk may have been compacted away.
            let isBehindAll = try use(location, for: reader) { () throws(LogError) in
                try view.batch(at: max(next, chunk.baseOffset)) == nil
            }
            guard isBehindAll else { return nil }
            tier.chunks.release(location.key)
            next = chunk.endOffset
        }
        return nil
    }

    /// Reads a chunk; one whose file is gone is loaded again.
    func use<Result>(
        _ location: ChunkLocation, for reader: TierReader, _ body: () throws(LogError) -> Result
    ) throws(ReadPending) -> Result {
        do throws(LogError) {
            return try body()
        } catch {
            tier.chunks.forget(location.key)
            _ = try chunk(location, for: reader, within: .max)
            throw .failed(.unavailable("the cached segment cannot be read: \(error)"))
        }
    }

    // MARK: Producers

    /// What is known of the producers at the end of the last segment: a follower begins there.
    ///
    /// - Returns: nil if all segments have expired.
    package func producers(
        atEndOf pointer: TierPointer, for reader: TierReader
    ) throws(ReadPending) -> ProducerStates? {
        guard let last = try manifest(pointer, for: reader).segments.last else { return nil }
        let states = try tier.producers.value(of: last.id, for: reader) {
            () throws(ObjectStoreError) in
            guard let states = try producers(atEndOf: last) else {
                throw objects.damaged(folder.key(of: last))
            }
            return (states, last.detailsByteCount)
        }
        // A follower needs them only once, so they need not stay in the cache.
        tier.producers.forget(last.id)
        return states
    }

    // MARK: What is loaded

    /// The manifest that a pointer names.
    func manifest(
        _ pointer: TierPointer, for reader: TierReader?
    ) throws(ReadPending) -> TierManifest {
        try tier.manifests.value(of: pointer.manifest, for: reader) {
            () throws(ObjectStoreError) in try load(pointer)
        }
    }

    /// The manifest that a pointer names; the caller may wait for the object store.
    package func manifest(_ pointer: TierPointer) throws(ObjectStoreError) -> TierManifest {
        try tier.manifests.loaded(pointer.manifest) { () throws(ObjectStoreError) in
            try load(pointer)
        }
    }

    private func load(
        _ pointer: TierPointer
    ) throws(ObjectStoreError) -> (value: TierManifest, byteCount: Int) {
        (try objects.manifest(pointer), pointer.manifestByteCount)
    }

    /// What the object of a page lists.
    func contents(
        of page: ManifestPage, for reader: TierReader?
    ) throws(ReadPending) -> TierManifest {
        try tier.manifests.value(of: page.id, for: reader) { () throws(ObjectStoreError) in
            (try objects.contents(of: page), page.byteCount)
        }
    }

    /// What the object of a page lists, for a caller that may wait for the object store.
    func contents(of page: ManifestPage) throws(ObjectStoreError) -> TierManifest {
        try tier.manifests.loaded(page.id) { () throws(ObjectStoreError) in
            (try objects.contents(of: page), page.byteCount)
        }
    }

    /// The leader epochs of the page that lists an offset, or else of the segments behind the pages.
    package func epochs(
        around offset: Offset, in pointer: TierPointer, for reader: TierReader
    ) throws(ReadPending) -> EpochHistory {
        try list(holding: offset, in: manifest(pointer, for: reader), for: reader).epochs
    }

    private func list(
        holding offset: Offset, in manifest: TierManifest, for reader: TierReader?
    ) throws(ReadPending) -> TierManifest {
        guard let page = manifest.page(holding: offset) else { return manifest }
        return try contents(of: page, for: reader)
    }

    private func location(
        of offset: Offset, in manifest: TierManifest, for reader: TierReader?
    ) throws(ReadPending) -> ChunkLocation {
        let list = try list(holding: offset, in: manifest, for: reader)
        guard let segment = list.segment(holding: offset) else {
            throw .failed(.damaged("the manifest has no segment with offset \(offset)"))
        }
        let details = try details(of: segment, for: reader)
        return ChunkLocation(
            segment: segment, details: details, chunk: details.chunk(holding: offset))
    }

    func details(
        of segment: TieredSegment, for reader: TierReader?
    ) throws(ReadPending) -> SegmentDetails {
        try tier.details.value(of: segment.id, for: reader) { () throws(ObjectStoreError) in
            var details = try objects.details(of: segment)
            // Only those who copy or follow need them.
            details.producers = []
            return (details, details.byteCount)
        }
    }

    /// What is known of the producers at the end of a segment; the caller may wait for the object store.
    package func producers(
        atEndOf segment: TieredSegment
    ) throws(ObjectStoreError) -> ProducerStates? {
        ProducerStates(snapshot: try objects.details(of: segment).producers, end: segment.endOffset)
    }

    /// A chunk, which stays claimed until it is released; the claims of all readers may have `limit` bytes.
    func chunk(
        _ location: ChunkLocation, for reader: TierReader?, within limit: Int
    ) throws(ReadPending) -> ClosedSegment {
        let byteCount = location.details.range(of: location.chunk, in: location.segment).count
        return try tier.chunks.value(
            of: location.key, for: reader, claiming: .init(byteCount: byteCount, limit: limit)
        ) { () throws(ObjectStoreError) in
            let chunk = try download(location)
            let now = tier.clock()
            tier.freshChunks.withLock { $0.noteStored(location.key, at: now) }
            return (chunk, chunk.size)
        }
    }

    private func download(_ location: ChunkLocation) throws(ObjectStoreError) -> ClosedSegment {
        let key = folder.key(of: location.segment)
        let range = location.details.range(of: location.chunk, in: location.segment)
        guard tier.throttle(range.count) else { throw .unavailable("the broker stops") }
        tier.noteMemory(range.count)
        defer { tier.noteMemory(-range.count) }
        let bytes = try objects.read(key, in: range)
        tier.makeRoom()
        let stored: ClosedSegment?
        do throws(Errno) {
            stored = try tier.cache.store(
                bytes, from: location.details.chunks[location.chunk].baseOffset,
                to: location.details.end(of: location.chunk, in: location.segment))
        } catch {
            throw .unavailable("\(key) cannot be cached on the disk: \(error)")
        }
        guard let stored else { throw objects.damaged(key) }
        return stored
    }

    /// Starts to load the next chunks, also those of the next segment, as long as half of the cache
    /// is unclaimed.
    private func readAhead(of location: ChunkLocation, in manifest: TierManifest) {
        // In a small cache the next chunks would take the place of the one that is read.
        let capacity = tier.cacheCapacity
        guard capacity >= 4 * Self.readAhead * SegmentDetails.maxChunkBytes else { return }
        var location = location
        for _ in 0..<Self.readAhead {
            if location.chunk + 1 < location.details.chunks.count {
                location.chunk += 1
            } else {
                let end = location.segment.endOffset
                guard end != manifest.endOffset,
                    let next = try? self.location(of: end, in: manifest, for: nil)
                else { return }
                location = next
            }
            _ = try? chunk(location, for: nil, within: capacity / 2)
        }
    }
}

extension LogView {
    /// One chunk of a segment.
    init(of chunk: ClosedSegment, from startOffset: Offset) {
        self.init(
            startOffset: startOffset, endOffset: chunk.endOffset, closed: [chunk], active: nil,
            removals: 0, lease: ReaderLease())
    }
}
