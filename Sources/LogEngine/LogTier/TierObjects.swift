import Bytes
import KafkaProtocol
package import LogEngine
package import ObjectStorage
package import Syscalls

/// Reads and checks the objects of a partition without a cache; the caller waits for the object store.
package struct TierObjects: Sendable {
    /// Is told of objects that are missing or damaged, and of stores that refuse to answer.
    package typealias Report = @Sendable (_ key: String, ObjectStoreError) -> Void

    package let folder: TierFolder
    private let store: any ObjectStore
    private let report: Report

    package init(
        in folder: TierFolder, of store: any ObjectStore, report: @escaping Report = { _, _ in }
    ) {
        self.folder = folder
        self.store = store
        self.report = report
    }

    // MARK: Manifests

    /// The manifest that a pointer names.
    package func manifest(_ pointer: TierPointer) throws(ObjectStoreError) -> TierManifest {
        try manifest(pointer.manifest, byteCount: pointer.manifestByteCount)
    }

    private func manifest(_ id: Uuid, byteCount: Int) throws(ObjectStoreError) -> TierManifest {
        let key = folder.key(ofManifest: id)
        guard let manifest = TierManifest(try read(key, in: 0..<byteCount), of: folder) else {
            throw damaged(key)
        }
        return manifest
    }

    /// Whether a partition can do without a lost manifest, because all its tiered records are deleted.
    ///
    /// A wrong store lacks the manifest too, but it has no object of the cluster at all.
    package func isSpent(_ pointer: TierPointer) throws(ObjectStoreError) -> Bool {
        guard pointer.startOffset == pointer.endOffset else { return false }
        return try !store.list("\(folder.cluster)/", after: nil).isEmpty
    }

    /// The segments of a page that still count.
    package func segments(of page: ManifestPage) throws(ObjectStoreError) -> [TieredSegment] {
        Array(page.segments(in: try contents(of: page)))
    }

    /// What the object of a page lists.
    func contents(of page: ManifestPage) throws(ObjectStoreError) -> TierManifest {
        let key = folder.key(of: page)
        guard var contents = TierManifest(try read(key, in: 0..<page.byteCount), of: folder),
            contents.pages.isEmpty, page.segments(in: contents).span == page.span
        else { throw damaged(key) }
        if let origin = page.origin { contents.inherit(from: origin) }
        return contents
    }

    /// The pointer that reaches furthest: `known`, or that to a manifest which was stored after it and since `time`.
    ///
    /// A manifest names only committed records whose objects are stored, so it can be used without the metadata log.
    /// A backup of the cluster writes to the same folder, so a manifest counts only if it continues `known`. If the
    /// folder `isShared` with one, it must also keep all that `known` has.
    package func furthest(
        after known: TierPointer?, since time: Timestamp, isShared: Bool = false
    ) throws(ObjectStoreError) -> TierPointer? {
        let objects = try store.listAll(folder.manifestPrefix)
        let knownKey = known.map { folder.key(ofManifest: $0.manifest) }
        let earliest = max(time, objects.first { $0.key == knownKey }?.modified ?? time)
        var best = known
        for object in objects where object.modified >= earliest && object.key != knownKey {
            guard let id = id(ofManifest: object) else { continue }
            do throws(ObjectStoreError) {
                let manifest = try manifest(id, byteCount: object.size)
                let start = known?.startOffset ?? .zero
                guard let found = manifest.pointer(id, byteCount: object.size, from: start),
                    best.map({ ($0.lastEpoch, $0.endOffset) < (found.lastEpoch, found.endOffset) })
                        ?? true
                else { continue }
                if let known {
                    let keepsAll = found.startOffset == start && found.cleanedTo == known.cleanedTo
                    guard keepsAll || !isShared, try continues(manifest, known) else { continue }
                }
                best = found
            } catch {
                guard error.isLoss else { throw error }
            }
        }
        return best
    }

    /// The stored manifests whose last record `known` does not have in the same epoch, and has not expired.
    package func manifests(
        withRecordsMissingIn known: TierPointer?
    ) throws(ObjectStoreError) -> [TierPointer] {
        var own = TierManifest()
        if let known { own = try manifest(known) }
        var found: [TierPointer] = []
        for object in try store.listAll(folder.manifestPrefix) {
            guard let id = id(ofManifest: object), id != known?.manifest else { continue }
            do throws(ObjectStoreError) {
                let other = try manifest(id, byteCount: object.size)
                guard let pointer = other.pointer(id, byteCount: object.size, from: .zero),
                    pointer.endOffset > max(pointer.startOffset, known?.startOffset ?? .zero)
                else { continue }
                let last = pointer.endOffset.advanced(by: -1)
                let epoch = try own.list(holding: last, contents(of:)).epochs.epoch(at: last)
                if last >= own.endOffset ?? .zero || epoch != pointer.lastEpoch {
                    found.append(pointer)
                }
            } catch {
                guard error.isLoss else { throw error }
            }
        }
        return found
    }

    private func id(ofManifest object: StoredObject) -> Uuid? {
        Uuid(String(object.key.dropFirst(folder.manifestPrefix.count)))
    }

    /// Whether a manifest has the last record of `known`, or has expired it.
    private func continues(
        _ later: TierManifest, _ known: TierPointer
    ) throws(ObjectStoreError) -> Bool {
        guard later.endOffset ?? .zero >= known.endOffset else { return false }
        let last = known.endOffset.advanced(by: -1)
        let list = try later.list(holding: last, contents(of:))
        guard let segment = list.segment(holding: last) else { return true }
        guard list.epochs.epoch(at: last) == known.lastEpoch else { return false }
        // Two histories can have the same epochs, but no object in common. Compaction replaces objects.
        guard later.cleanedTo <= max(segment.baseOffset, known.cleanedTo) else { return true }
        do throws(ObjectStoreError) {
            return try manifest(known).segments.last.map { $0.id == segment.id } ?? true
        } catch {
            guard error.isLoss else { throw error }
            return true
        }
    }

    /// Reads what is known of the producers at the end of a manifest; nil if that has expired.
    package func producers(atEndOf manifest: TierManifest) throws(ObjectStoreError)
        -> ProducerStates?
    {
        var snapshot: [UInt8] = manifest.producers
        if let last = manifest.segments.last { snapshot = try details(of: last).producers }
        return manifest.endOffset.flatMap { ProducerStates(snapshot: snapshot, end: $0) }
    }

    // MARK: Segments

    /// Checks a segment's size and the checksum of its details, and with `wholly` that of each
    /// batch (OB2).
    package func check(_ segment: TieredSegment, wholly: Bool) throws(TierFailure) {
        let details = try TierFailure.ofStore { () throws(ObjectStoreError) in
            try self.details(of: segment)
        }
        if wholly { try forEachBatch(of: segment, details) { _, _ in true } }
    }

    /// Checks that the store has a segment with its size.
    func checkSize(of segment: TieredSegment) throws(ObjectStoreError) {
        try checkSize(of: folder.key(of: segment), is: segment.byteCount + segment.detailsByteCount)
    }

    func details(of segment: TieredSegment) throws(ObjectStoreError) -> SegmentDetails {
        let key = folder.key(of: segment)
        let end = segment.byteCount + segment.detailsByteCount
        let bytes = try read(key, in: segment.byteCount..<end)
        guard let details = SegmentDetails(bytes, of: segment) else { throw damaged(key) }
        return details
    }

    /// Checks and shows the batches of a segment until `body` returns false; one chunk is in memory at a time.
    func forEachBatch(
        of segment: TieredSegment, _ details: SegmentDetails,
        _ body: (borrowing RecordBatch, _ isLast: Bool) throws(LogError) -> Bool
    ) throws(TierFailure) {
        let key = folder.key(of: segment)
        for chunk in details.chunks.indices {
            let range = details.range(of: chunk, in: segment)
            let bytes = try TierFailure.ofStore { () throws(ObjectStoreError) in
                try read(key, in: range)
            }
            let span = unsafe bytes.span.bytes
            var position = 0
            var next = details.chunks[chunk].baseOffset
            while position < range.count {
                let rest = span.extracting(position...)
                guard let batch = try? RecordBatch(atFrontOf: rest), (try? batch.validate()) != nil,
                    batch.header.hasPossibleOffsets, batch.header.baseOffset >= next,
                    batch.header.nextOffset <= details.end(of: chunk, in: segment)
                else { throw .store(damaged(key)) }
                position += batch.header.byteCount
                next = batch.header.nextOffset
                do throws(LogError) {
                    guard try body(batch, range.lowerBound + position == segment.byteCount) else {
                        return
                    }
                } catch {
                    throw .log(error)
                }
            }
        }
    }

    // MARK: Bytes

    /// Reads a part of an object, and reports what an operator should know.
    func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try reporting(key) { () throws(ObjectStoreError) in try store.read(key, in: range) }
    }

    func checkSize(of key: String, is expected: Int) throws(ObjectStoreError) {
        let size = try reporting(key) { () throws(ObjectStoreError) in try store.size(of: key) }
        guard size == expected else { throw damaged(key) }
    }

    private func reporting<Value>(
        _ key: String, _ body: () throws(ObjectStoreError) -> Value
    ) throws(ObjectStoreError) -> Value {
        do throws(ObjectStoreError) {
            return try body()
        } catch {
            if case .unavailable = error {} else { report(key, error) }
            throw error
        }
    }

    /// Reports that an object has other bytes than were stored.
    func damaged(_ key: String) -> ObjectStoreError {
        let error = ObjectStoreError.damaged("\(key) is damaged")
        report(key, error)
        return error
    }
}
