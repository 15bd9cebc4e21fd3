package import Bytes
import Encoding
package import KafkaProtocol
package import LogEngine
import ObjectStorage
import Syscalls

/// The list of a partition's segments in the object store.
///
/// A manifest is never changed: each change writes a new one, and the metadata log tells which is valid. Its segments
/// follow each other without a gap (OB1). It lists the newest ones itself, and the others in pages,
/// so that a change moves few bytes.
package struct TierManifest: Sendable, Equatable {
    /// Reads the object of a page.
    typealias PageReader = (ManifestPage) throws(ObjectStoreError) -> TierManifest

    /// Oldest first.
    package private(set) var pages: [ManifestPage] = []
    /// The segments behind the pages, oldest first; at least one if there are pages.
    package private(set) var segments: [TieredSegment] = []
    /// The leader epochs of the records in ``segments``.
    package private(set) var epochs = EpochHistory()

    /// The offset after the last record, also if all segments have expired; nil if there never was one.
    package private(set) var endOffset: Offset?
    /// All records before it were compacted.
    package private(set) var cleanedTo = Offset.zero
    /// The records before ``cleanedTo`` have lost the moved keys of a rescaling to so many partitions; 0 for none.
    ///
    /// Any other number needs cluster version 4.
    var sweptCount: Int32 = 0
    /// The snapshot of the producers at the end, if the partition is diskless and all its segments have expired.
    var producers: [UInt8] = []

    init(
        pages: [ManifestPage] = [], segments: [TieredSegment] = [],
        epochs: EpochHistory = EpochHistory(), endOffset: Offset? = nil, cleanedTo: Offset = .zero
    ) {
        self.pages = pages
        self.segments = segments
        self.epochs = epochs
        self.endOffset = endOffset
        self.cleanedTo = cleanedTo
    }

    /// The size of all segments in bytes.
    var byteCount: Int64 {
        pages.reduce(segments[...].span?.byteCount ?? 0) { $0 + $1.span.byteCount }
    }

    /// The pointer to this manifest, which is stored as `byteCount` bytes under the name `id`.
    ///
    /// - Returns: nil if it never had a segment.
    package func pointer(_ id: Uuid, byteCount: Int, from startOffset: Offset) -> TierPointer? {
        guard let endOffset else { return nil }
        let first = pages.first?.span ?? segments.first?.span
        return TierPointer(
            manifest: id, manifestByteCount: byteCount,
            startOffset: min(max(startOffset, first?.baseOffset ?? endOffset), endOffset),
            endOffset: endOffset, cleanedTo: cleanedTo, lastEpoch: epochs.latest?.epoch ?? .none,
            byteCount: self.byteCount,
            oldestTime: first?.oldestTime ?? .distantFuture)
    }

    /// The page that lists the segment with `offset`.
    package func page(holding offset: Offset) -> ManifestPage? {
        let index = pages.partitionPoint { $0.span.endOffset <= offset }
        return index < pages.count && pages[index].span.baseOffset <= offset ? pages[index] : nil
    }

    /// The contents of the page that lists `offset`, or else this manifest.
    func list(holding offset: Offset, _ read: PageReader) throws(ObjectStoreError) -> TierManifest {
        guard let page = page(holding: offset) else { return self }
        return try read(page)
    }

    /// The one of ``segments`` that holds `offset`.
    func segment(holding offset: Offset) -> TieredSegment? {
        let index = segments.partitionPoint { $0.endOffset <= offset }
        return index < segments.count && segments[index].baseOffset <= offset
            ? segments[index] : nil
    }

    // MARK: The end

    /// Adds a segment that was uploaded.
    mutating func append(_ copy: SegmentCopy) {
        if segments.isEmpty { self = TierManifest() }
        precondition(endOffset ?? copy.segment.baseOffset == copy.segment.baseOffset)
        segments.append(copy.segment)
        endOffset = copy.segment.endOffset
        for entry in copy.epochs { epochs.assign(entry.epoch, at: entry.startOffset) }
    }

    /// Removes the newest segment.
    mutating func removeLast(_ read: PageReader) throws(ObjectStoreError) {
        if segments.count == 1, !pages.isEmpty { try dissolvePages(from: pages.count - 1, read) }
        guard let last = segments.popLast() else { return }
        end(at: last.baseOffset)
    }

    /// Replaces the newest segment with its first part.
    mutating func shortenLast(to part: TieredSegment) {
        segments[segments.count - 1] = part
        end(at: part.endOffset)
    }

    private mutating func end(at offset: Offset) {
        endOffset = offset
        cleanedTo = min(cleanedTo, offset)
        epochs.truncateFromEnd(to: offset)
    }

    // MARK: The beginning

    /// Removes the oldest segments as far as they have expired; it reads a page only if a part of it may have.
    ///
    /// A page that is lost stays until all of it has expired.
    mutating func expire(by retention: TierRetention, _ read: PageReader) throws(ObjectStoreError) {
        var retention = retention
        while let page = pages.first {
            if !retention.takes(page.span) {
                guard retention.mayTakeFirst(of: page.span) else { return }
                do throws(ObjectStoreError) {
                    let left = page.segments(in: try read(page)).drop { retention.takes($0.span) }
                    if let span = left.span { return pages[0].span = span }
                } catch {
                    guard error.isLoss else { throw error }
                    return
                }
            }
            pages.removeFirst()
        }
        removeFirst(segments.prefix { retention.takes($0.span) }.count)
    }

    /// Removes all segments.
    mutating func removeAll() {
        pages = []
        removeFirst(segments.count)
    }

    private mutating func removeFirst(_ count: Int) {
        segments.removeFirst(count)
        guard let start = segments.first?.baseOffset ?? endOffset else { return }
        epochs.truncateFromStart(to: start)
    }

    /// Puts compacted segments in the place of their sources, of which the oldest may have expired.
    ///
    /// Nothing changes if the sources have changed in another way.
    mutating func replace(with part: CompactedPart, _ read: PageReader) throws(ObjectStoreError) {
        var whole = self
        try whole.dissolvePages(from: 0, read)
        guard let start = whole.segments.first?.baseOffset else { return }
        let sources = part.sources.drop { $0.endOffset <= start }
        guard !sources.isEmpty, whole.segments.starts(with: sources) else { return }
        whole.segments.replaceSubrange(
            ..<sources.count, with: part.segments.drop { $0.endOffset <= start })
        whole.cleanedTo = part.cleanedTo
        whole.sweptCount = max(sweptCount, part.sweptCount)
        self = whole
    }

    /// Makes it a manifest for a new cluster; the objects stay in the folder of `cluster`.
    mutating func inherit(from cluster: String) {
        for index in pages.indices where pages[index].origin == nil {
            pages[index].origin = cluster
        }
        for index in segments.indices where segments[index].origin == nil {
            segments[index].origin = cluster
        }
    }

    // MARK: Pages

    /// Moves the oldest of ``segments`` into pages of `count`, until no more than that are left.
    ///
    /// `store` uploads the object of a page, and returns its name and size.
    mutating func fillPages(
        of count: Int, _ store: (TierManifest) throws(ObjectStoreError) -> (Uuid, byteCount: Int)
    ) throws(ObjectStoreError) {
        var rest = segments[...]
        defer { removeFirst(segments.count - rest.count) }
        while rest.count > count, let span = rest.prefix(count).span {
            var contents = TierManifest(segments: Array(rest.prefix(count)), epochs: epochs)
            contents.end(at: span.endOffset)
            contents.epochs.truncateFromStart(to: span.baseOffset)
            let (id, byteCount) = try store(contents)
            pages.append(ManifestPage(id: id, byteCount: byteCount, span: span))
            rest.removeFirst(count)
        }
    }

    /// Takes the segments of the pages from `index` on back into ``segments``.
    mutating func dissolvePages(from index: Int, _ read: PageReader) throws(ObjectStoreError) {
        var older: [TieredSegment] = []
        var entries: [EpochHistory.Entry] = []
        for page in pages[index...] {
            let contents = try read(page)
            older += page.segments(in: contents)
            entries += contents.epochs.entries
        }
        entries += epochs.entries
        pages = Array(pages[..<index])
        segments = older + segments
        epochs = EpochHistory()
        for entry in entries { epochs.assign(entry.epoch, at: entry.startOffset) }
        if let start = segments.first?.baseOffset { epochs.truncateFromStart(to: start) }
    }
}
