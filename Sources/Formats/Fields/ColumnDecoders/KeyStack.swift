import Bytes
import Encoding
import SchemaCore

/// The keys of the nested maps and objects that are being decoded.
///
/// The keys of one map are sorted to find duplicates, because DuckDB fails a whole query if a map has a
/// key twice.
struct KeyStack: ~Copyable {
    struct Entry {
        /// In `bytes`.
        fileprivate let key: Range<Int>
        /// For a Variant: the key's id, and where its value begins.
        let id: Int
        let offset: Int
    }

    private(set) var entries: [Entry] = []
    private var bytes: ByteBuffer = ByteBuffer()

    mutating func push(_ key: RawSpan, id: Int = 0, offset: Int = 0) {
        let start = bytes.count
        bytes.append(key)
        entries.append(Entry(key: start..<bytes.count, id: id, offset: offset))
    }

    mutating func push(_ key: borrowing ByteBuffer, id: Int = 0, offset: Int = 0) {
        push(key.bytes, id: id, offset: offset)
    }

    mutating func push(_ key: UInt64) {
        bytes.append(key)
        entries.append(Entry(key: bytes.count - 8..<bytes.count, id: 0, offset: 0))
    }

    /// Sorts the entries from `first` on by their keys, and throws if two are equal.
    mutating func sort(from first: Int) throws(DataError) {
        let count = entries.count - first
        guard count > 1 else { return }
        // Heapsort needs no memory, whatever the keys.
        for root in (0..<count / 2).reversed() { sink(root, count: count, first: first) }
        for last in (1..<count).reversed() {
            entries.swapAt(first, first + last)
            sink(0, count: last, first: first)
        }
        for index in first + 1..<entries.count where compare(index - 1, index) == 0 {
            throw .bad("a key comes twice")
        }
    }

    /// Forgets the entries from `first` on.
    mutating func remove(from first: Int) {
        bytes.truncate(to: first == 0 ? 0 : entries[first - 1].key.upperBound)
        entries.removeLast(entries.count - first)
    }

    @inline(__always) mutating func removeAll() {
        if !entries.isEmpty { remove(from: 0) }
    }

    private func compare(_ left: Int, _ right: Int) -> Int {
        bytes.bytes.extracting(entries[left].key).compare(
            bytes.bytes.extracting(entries[right].key))
    }

    private mutating func sink(_ root: Int, count: Int, first: Int) {
        var parent = root
        while 2 * parent + 1 < count {
            var child = 2 * parent + 1
            if child + 1 < count, compare(first + child, first + child + 1) < 0 { child += 1 }
            guard compare(first + parent, first + child) < 0 else { return }
            entries.swapAt(first + parent, first + child)
            parent = child
        }
    }
}
