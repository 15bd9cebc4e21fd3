import Bytes
package import KafkaProtocol
package import LogEngine
package import ObjectStorage
import Syscalls

/// Which objects a manifest names, and whether the store has them; the caller waits for the object store.
extension TieredLog {
    /// Returns those of `keys` that the pointer refers to.
    ///
    /// If a manifest or a page cannot be read, all keys that it might refer to are included.
    package func references(to keys: [String], from pointer: TierPointer) -> [String] {
        guard let manifest = try? manifest(pointer) else { return keys }
        return manifest.references(to: keys, as: pointer.manifest, in: folder, contents(of:))
    }

    /// Checks that the store has each segment from `next` on with its size, so that copies on the
    /// disk can go.
    ///
    /// `next` moves behind each segment that is there, also if an error follows. It stops at one that is lost.
    package func confirm(_ pointer: TierPointer, from next: inout Offset) throws(ObjectStoreError) {
        let manifest = try manifest(pointer)
        next = max(next, pointer.startOffset)
        do throws(ObjectStoreError) {
            while let segment = try manifest.list(holding: next, contents(of:))
                .segment(holding: next)
            {
                try objects.checkSize(of: segment)
                next = segment.endOffset
            }
        } catch {
            guard error.isLoss else { throw error }
        }
    }
}

extension TierObjects {
    /// Which of the objects a pointer of a catalog refers to, or may refer to.
    ///
    /// A catalog can be older than the last sweep. The newest manifest then stands in for the one that is gone.
    package func references(to keys: [String], from pointer: TierPointer) -> [String] {
        func references(_ pointer: TierPointer) throws(ObjectStoreError) -> [String] {
            try manifest(pointer).references(
                to: keys, as: pointer.manifest, in: folder, contents(of:))
        }
        do throws(ObjectStoreError) {
            do throws(ObjectStoreError) { return try references(pointer) } catch .notFound {}
            return try furthest(after: nil, since: Timestamp(rawValue: 0)).map(references) ?? []
        } catch {
            return keys
        }
    }
}

extension TierManifest {
    /// Returns those of `keys` that the manifest `id` refers to, including all segments in the range of an unreadable
    /// page.
    ///
    /// If the keys are sorted, each page is read only once.
    fileprivate func references(
        to keys: [String], as id: Uuid, in folder: TierFolder, _ read: PageReader
    ) -> [String] {
        let lists = Set(pages.map(folder.key(of:)) + [folder.key(ofManifest: id)])
        var last: (page: Uuid, contents: TierManifest?)?
        var found: [String] = []
        for key in keys {
            guard case .segment(let offset)? = TierObjectName(key)?.kind else {
                if lists.contains(key) { found.append(key) }
                continue
            }
            var list: TierManifest? = self
            if let page = page(holding: offset) {
                if last?.page != page.id { last = (page.id, try? read(page)) }
                list = last?.contents
            }
            let isNamed = list.map { $0.segment(holding: offset).map(folder.key(of:)) == key }
            if isNamed ?? true { found.append(key) }
        }
        return found
    }
}
