import CRocks
package import LogEngine

/// A ``KeyValueStore`` in RocksDB, whose library is loaded when the first one is opened.
///
/// `@unchecked Sendable` is safe because the only property is a constant pointer, and `CRocks`
/// synchronizes its use. Calls hold a read lock, closing holds the write lock, and writes also hold a
/// mutex.
@safe package final class RocksStore: KeyValueStore, @unchecked Sendable {
    private let store: OpaquePointer

    private typealias Visit = ([UInt8], [UInt8]) -> Bool

    package init(in folder: String, on disk: any Disk, memoryBytes: Int) throws(KeyValueStoreError)
    {
        guard let disk = disk as? PosixDisk else { throw .unavailable("its disk has no files") }
        var opened: OpaquePointer?
        try unsafe Self.check(rocks_open("\(disk.root)/\(folder)", memoryBytes, &opened))
        guard let opened = unsafe opened else { preconditionFailure("no store and no error") }
        unsafe store = opened
    }

    deinit { unsafe rocks_free(store) }

    package func get(_ key: [UInt8]) throws(KeyValueStoreError) -> [UInt8]? {
        var found: [UInt8]?
        let keep: rocks_visitor = { context, _, _, value, count in
            unsafe context?.assumingMemoryBound(to: [UInt8]?.self).pointee = copied(value, count)
            return true
        }
        try unsafe Self.check(
            withUnsafeMutablePointer(to: &found) {
                unsafe rocks_get(store, key, key.count, keep, $0)
            })
        return found
    }

    package func scan(
        from start: [UInt8], below end: [UInt8], _ visit: ([UInt8], [UInt8]) -> Bool
    ) throws(KeyValueStoreError) {
        let show: rocks_visitor = { context, key, keyCount, value, count in
            let visit = unsafe context?.assumingMemoryBound(to: Visit.self).pointee
            return unsafe visit?(copied(key, keyCount), copied(value, count)) ?? false
        }
        try unsafe Self.check(
            withoutActuallyEscaping(visit) { visit in
                var visit = visit
                return unsafe withUnsafeMutablePointer(to: &visit) {
                    unsafe rocks_scan(store, start, start.count, end, end.count, show, $0)
                }
            })
    }

    package func write(_ batch: KeyBatch) throws(KeyValueStoreError) {
        try unsafe Self.check(rocks_write(store, batch.shapes, batch.shapes.count / 3, batch.bytes))
    }

    package func sync() throws(KeyValueStoreError) { try unsafe Self.check(rocks_sync(store)) }

    package var byteCount: Int { unsafe Int(rocks_size(store)) }

    package func close() { unsafe rocks_close(store) }

    private static func check(_ message: UnsafeMutablePointer<CChar>?) throws(KeyValueStoreError) {
        guard let message = unsafe message else { return }
        let text = unsafe String(cString: message)
        unsafe rocks_free_message(message)
        // The C interface reports errors only as text. Files of a newer library give "Not implemented".
        let isLost =
            ["Corruption", "Not implemented", "Invalid argument"].contains { text.hasPrefix($0) }
            || text.hasSuffix("No such file or directory")
        throw isLost ? .damaged(text) : .unavailable(text)
    }
}

private func copied(_ bytes: UnsafePointer<UInt8>?, _ count: Int) -> [UInt8] {
    unsafe Array(UnsafeBufferPointer(start: bytes, count: count))
}
