import Bytes
package import KafkaProtocol
package import LogEngine
package import ObjectStorage

/// Which objects a manifest names, and whether the store has them; the caller waits for the object store.
extension TieredLog {
    /// Which of the objects a pointer refers to.
    ///
    /// Those count too that a manifest or a page may name which cannot be read.
    package func references(to keys: [String], from pointer: TierPointer) -> [String] {
        guard let manifest = try? manifest(pointer) else { return keys }
        let lists = Set(
            manifest.pages.map(folder.key(of:)) + [folder.key(ofManifest: pointer.manifest)])
        var unreadable: Set<Uuid> = []
        return keys.filter { key in
            guard case .segment(let offset)? = TierObjectName(key)?.kind else {
                return lists.contains(key)
            }
            let page = manifest.page(holding: offset)
            if let page, unreadable.contains(page.id) { return true }
            do throws(ObjectStoreError) {
                return try segment(holding: offset, in: manifest).map(folder.key(of:)) == key
            } catch {
                if let page { unreadable.insert(page.id) }
                return true
            }
        }
    }

    /// Has the store show each segment from `next` on with its size, so that copies on the disk can go.
    ///
    /// `next` moves behind each segment that is there, also if an error follows. It stops at one that is lost.
    package func confirm(_ pointer: TierPointer, from next: inout Offset) throws(ObjectStoreError) {
        let manifest = try manifest(pointer)
        next = max(next, pointer.startOffset)
        do throws(ObjectStoreError) {
            while let segment = try segment(holding: next, in: manifest) {
                try objects.checkSize(of: segment)
                next = segment.endOffset
            }
        } catch {
            guard error.isLoss else { throw error }
        }
    }

    private func segment(
        holding offset: Offset, in manifest: TierManifest
    ) throws(ObjectStoreError) -> TieredSegment? {
        guard let page = manifest.page(holding: offset) else {
            return manifest.segment(holding: offset)
        }
        return try contents(of: page).segment(holding: offset)
    }
}
