import Bytes
import KafkaProtocol
package import LogEngine
package import ObjectStorage
import Syscalls

/// Writing objects; the caller waits for the object store.
extension TieredLog {
    /// Uploads a segment.
    func store(
        _ copy: SegmentCopy, _ throttle: @escaping @Sendable (Int) -> Bool
    ) throws(ObjectStoreError) {
        let body = ThrottledCopy(copy: copy, throttle: throttle, noteMemory: tier.noteMemory)
        defer { body.notePiece(of: 0) }
        try tier.store.putAndCheck(folder.key(of: copy.segment), body)
    }

    /// Uploads a manifest under a new name, and before it the pages that it fills.
    ///
    /// - Returns: the pointer to it; nil if there never was a segment.
    func store(
        _ manifest: TierManifest, from startOffset: Offset
    ) throws(ObjectStoreError) -> TierPointer? {
        guard manifest.endOffset != nil else { return nil }
        var manifest = manifest
        try manifest.fillPages(of: tier.segmentsInPage) { contents throws(ObjectStoreError) in
            try store(contents) { folder.key(ofPage: $0, in: folder.cluster) }
        }
        let (id, byteCount) = try store(manifest, as: folder.key(ofManifest:))
        return manifest.pointer(id, byteCount: byteCount, from: startOffset)
    }

    private func store(
        _ list: TierManifest, as key: (Uuid) -> String
    ) throws(ObjectStoreError) -> (Uuid, byteCount: Int) {
        let id = tier.newID()
        let bytes = list.bytes(for: folder)
        try tier.store.putAndCheck(key(id), bytes)
        tier.manifests.keep(list, bytes.count, as: id)
        return (id, bytes.count)
    }

    /// Stores a manifest that names the segments of the same partition in another cluster.
    ///
    /// Nothing of that cluster is copied or changed.
    package func inherit(
        _ pointer: TierPointer, of cluster: String
    ) throws(ObjectStoreError) -> TierPointer? {
        let origin = TierFolder(
            cluster: cluster, topicID: folder.topicID, partition: folder.partition)
        var manifest = try TierObjects(in: origin, of: tier.store).manifest(pointer)
        manifest.inherit(from: cluster)
        return try store(manifest, from: pointer.startOffset)
    }
}

/// A segment that is uploaded no faster than allowed.
private struct ThrottledCopy: ObjectBody {
    let copy: SegmentCopy
    let throttle: @Sendable (Int) -> Bool
    let noteMemory: @Sendable (Int) -> Void
    /// The size of the piece that is in memory: a store holds one at a time.
    let piece = Lock(0)

    var count: Int { copy.count }

    func bytes(in range: Range<Int>) throws(Errno) -> [UInt8] {
        guard throttle(range.count) else { throw .wouldBlock }
        notePiece(of: range.count)
        return try copy.bytes(in: range)
    }

    func notePiece(of byteCount: Int) {
        let before = piece.withLock { piece in
            defer { piece = byteCount }
            return piece
        }
        noteMemory(byteCount - before)
    }
}
