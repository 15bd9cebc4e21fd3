import Bytes
package import KafkaProtocol
package import ObjectStorage
package import Syscalls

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

    /// A place in the object store.
    private struct Place {
        let segment: TieredSegment
        let details: SegmentDetails
        var chunk: Int
    }

    // MARK: Batches

    /// What a reader gets.
    package struct Batches: Sendable {
        package let slice: FileSlice
        /// An offset behind all batches, and at or before the next one.
        package let end: Offset
        /// The aborted transactions to which records of them may belong.
        package let aborted: [AbortedTransaction]
    }

    /// Finds whole batches, beginning with the one that holds `offset`.
    ///
    /// The parameters are those of ``LogView/read(from:upTo:maxBytes:wholeFirstBatch:)``.
    ///
    /// - Returns: nil if no batch may be given.
    package func read(
        from offset: Offset, upTo end: Offset, maxBytes: Int, wholeFirstBatch: Bool,
        in pointer: TierPointer, for reader: TierReader
    ) throws(TierPause) -> Batches? {
        let manifest = try manifest(pointer, for: reader)
        var next = offset
        while next < min(end, pointer.endOffset) {
            let place = try place(of: next, in: manifest, for: reader)
            let chunk = try chunk(place, for: reader)
            readAhead(of: place, in: manifest)
            let view = LogView(of: chunk, from: chunk.baseOffset)
            let found = try slice(place, for: reader) { () throws(LogError) in
                try view.slice(
                    from: max(next, chunk.baseOffset), upTo: end, maxBytes: maxBytes,
                    wholeFirstBatch: wholeFirstBatch)
            }
            if let (batches, behind) = found {
                if batches.offset + batches.count == chunk.size {
                    let now = tier.clock()
                    tier.freshChunks.withLock { $0.notePassed(key(of: place), at: now) }
                }
                let aborted = place.details.aborted.filter {
                    $0.lastOffset >= offset && $0.firstOffset < behind
                }
                return Batches(slice: batches, end: behind, aborted: aborted)
            }
            // The last records of a chunk may have been compacted away.
            let isBehindAll = try slice(place, for: reader) { () throws(LogError) in
                try view.batch(at: max(next, chunk.baseOffset)) == nil
            }
            guard isBehindAll else { return nil }
            next = chunk.endOffset
        }
        return nil
    }

    /// Reads a chunk; one whose file is gone is loaded again.
    private func slice<Result>(
        _ place: Place, for reader: TierReader, _ body: () throws(LogError) -> Result
    ) throws(TierPause) -> Result {
        do throws(LogError) {
            return try body()
        } catch {
            tier.chunks.forget(key(of: place))
            _ = try chunk(place, for: reader)
            throw .failed(.unavailable("the cached segment cannot be read: \(error)"))
        }
    }

    // MARK: Times

    /// Finds the first record before `end` whose timestamp is not smaller.
    ///
    /// The parameters are those of ``LogView/offset(atOrAfter:upTo:expandingTo:taking:)``.
    package func offset(
        atOrAfter timestamp: Timestamp, upTo end: Offset, in pointer: TierPointer,
        from start: Offset, for reader: TierReader,
        expandingTo limit: Int = Decompression.largestBatch,
        taking memory: Decompression.Memory = { _ in }
    ) throws(TierPause) -> TimedOffset? {
        let time = timestamp.rawValue
        for segment in try manifest(pointer, for: reader).segments
        where segment.largestTimestamp >= time && segment.endOffset > start
            && segment.baseOffset < end
        {
            let details = try details(of: segment, for: reader)
            for (number, chunk) in details.chunks.enumerated()
            where chunk.largestTimestamp >= time && details.end(of: number, in: segment) > start
                && chunk.baseOffset < end
            {
                let place = Place(segment: segment, details: details, chunk: number)
                let file = try self.chunk(place, for: reader)
                let view = LogView(of: file, from: max(start, file.baseOffset))
                let found = try slice(place, for: reader) { () throws(LogError) in
                    try view.offset(
                        atOrAfter: timestamp, upTo: end, expandingTo: limit, taking: memory)
                }
                if let found { return found }
            }
        }
        return nil
    }

    /// The largest timestamp of a record in the object store; -1 if there is none.
    ///
    /// Records before `start` may count too, if their segment has later ones.
    package func largestTimestamp(
        in pointer: TierPointer, from start: Offset, for reader: TierReader
    ) throws(TierPause) -> Timestamp {
        let segments = try manifest(pointer, for: reader).segments.filter {
            $0.endOffset > start
        }
        return Timestamp(rawValue: segments.map(\.largestTimestamp).max() ?? -1)
    }

    // MARK: Producers

    /// What is known of the producers at the end of the last segment: a follower begins there.
    ///
    /// - Returns: nil if all segments have expired.
    package func producers(
        atEndOf pointer: TierPointer, for reader: TierReader
    ) throws(TierPause) -> ProducerStates? {
        guard let last = try manifest(pointer, for: reader).segments.last else { return nil }
        let states = try tier.producers.value(of: last.id, for: reader) {
            () throws(ObjectStoreError) in
            guard let states = try producers(atEndOf: last) else {
                throw objects.damaged(folder.key(of: last))
            }
            return (states, last.detailsByteCount)
        }
        // Who needs them needs them once.
        tier.producers.forget(last.id)
        return states
    }

    // MARK: What is loaded

    /// The manifest that a pointer names.
    func manifest(
        _ pointer: TierPointer, for reader: TierReader?
    ) throws(TierPause) -> TierManifest {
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

    private func place(
        of offset: Offset, in manifest: TierManifest, for reader: TierReader
    ) throws(TierPause) -> Place {
        guard let segment = manifest.place(of: offset).map({ manifest.segments[$0] }) else {
            throw .failed(.damaged("the manifest has no segment with offset \(offset)"))
        }
        let details = try details(of: segment, for: reader)
        return Place(segment: segment, details: details, chunk: details.chunk(holding: offset))
    }

    private func details(
        of segment: TieredSegment, for reader: TierReader?
    ) throws(TierPause) -> SegmentDetails {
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

    private func key(of place: Place) -> Tier.ChunkKey {
        Tier.ChunkKey(segment: place.segment.id, chunk: place.chunk)
    }

    private func chunk(
        _ place: Place, for reader: TierReader?
    ) throws(TierPause) -> ClosedSegment {
        try tier.chunks.value(of: key(of: place), for: reader) { () throws(ObjectStoreError) in
            let (chunk, now) = (try download(place), tier.clock())
            tier.freshChunks.withLock { $0.noteStored(key(of: place), at: now) }
            return (chunk, chunk.size)
        }
    }

    private func download(_ place: Place) throws(ObjectStoreError) -> ClosedSegment {
        let key = folder.key(of: place.segment)
        let range = place.details.range(of: place.chunk, in: place.segment)
        guard tier.pace(range.count) else { throw .unavailable("the broker stops") }
        let bytes = try objects.read(key, in: range)
        tier.makeRoom()
        let stored: ClosedSegment?
        do throws(Errno) {
            stored = try tier.cache.store(
                bytes, from: place.details.chunks[place.chunk].baseOffset,
                to: place.details.end(of: place.chunk, in: place.segment))
        } catch {
            throw .unavailable("\(key) cannot be cached on the disk: \(error)")
        }
        guard let stored else { throw objects.damaged(key) }
        return stored
    }

    /// Has the next chunks loaded, also those of the next segment.
    private func readAhead(of place: Place, in manifest: TierManifest) {
        // In a small cache the next chunks would take the place of the one that is read.
        guard tier.cacheCapacity >= 4 * Self.readAhead * SegmentDetails.largestChunk else {
            return
        }
        var place = place
        for _ in 0..<Self.readAhead {
            if place.chunk + 1 < place.details.chunks.count {
                place.chunk += 1
            } else {
                guard let next = manifest.place(of: place.segment.endOffset),
                    let details = try? details(of: manifest.segments[next], for: nil)
                else { return }
                place = Place(segment: manifest.segments[next], details: details, chunk: 0)
            }
            _ = try? chunk(place, for: nil)
        }
    }
}

extension LogView {
    /// One chunk of a segment.
    fileprivate init(of chunk: ClosedSegment, from startOffset: Offset) {
        self.init(
            startOffset: startOffset, endOffset: chunk.endOffset, closed: [chunk], active: nil,
            removals: 0, lease: ReaderLease())
    }
}
