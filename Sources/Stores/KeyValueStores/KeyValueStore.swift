package import LogEngine

/// An ordered key-value store on disk, implemented by ``RocksStore`` and by the simulation.
///
/// Keys are ordered by their bytes. Any thread may call, and a call may wait for the disk. A crash
/// keeps a prefix of the batches, which includes those before the last ``sync()``. Damage causes an
/// error, never a wrong result.
package protocol KeyValueStore: AnyObject, Sendable {
    /// Opens the store in a folder, or makes both; the folder's parent must exist.
    ///
    /// It keeps to about `memoryBytes`. Whoever removes the folder of a closed store destroys it.
    init(in folder: String, on disk: any Disk, memoryBytes: Int) throws(KeyValueStoreError)

    /// The size of a cache in front of such a store.
    static func cacheLimits(memoryBytes: Int) -> KeyCacheLimits

    /// The value of a key.
    func get(_ key: [UInt8]) throws(KeyValueStoreError) -> [UInt8]?

    /// Calls `visit` with each key in `start..<end` and its value, as of this call, until `visit` returns false.
    ///
    /// `visit` may read the store.
    func scan(
        from start: [UInt8], below end: [UInt8], _ visit: ([UInt8], [UInt8]) -> Bool
    ) throws(KeyValueStoreError)

    /// Makes all changes of a batch, in order, or none; after an error the store must be opened again.
    func write(_ batch: KeyBatch) throws(KeyValueStoreError)

    /// Makes all batches durable.
    func sync() throws(KeyValueStoreError)

    /// The bytes of its files.
    var byteCount: Int { get }

    /// Closes the files without a sync; later calls throw.
    func close()
}

extension KeyValueStore {
    /// The table takes up to a quarter of the memory, with 8 bytes for a key, and a usual entry has about 200 bytes.
    package static func cacheLimits(memoryBytes: Int) -> KeyCacheLimits {
        let slotCount: Int = 1 << (Int.bitWidth - 1 - max(memoryBytes / 32, 8).leadingZeroBitCount)
        return KeyCacheLimits(
            slotCount: slotCount, ringBytes: 200 * slotCount, pieceBytes: 64 << 10)
    }

    /// Opens such a store behind a cache of its values.
    package static func cached(in folder: String, on disk: any Disk, memoryBytes: Int)
        throws(KeyValueStoreError) -> any KeyValueStore
    {
        try CachedKeyValueStore<Self>(in: folder, on: disk, memoryBytes: memoryBytes)
    }
}

/// Why a ``KeyValueStore`` does not work.
package enum KeyValueStoreError: Error, Equatable, CustomStringConvertible {
    /// The store is unusable: close it, remove its folder, and fill a new one.
    case damaged(String)
    /// It may work when it is opened again: the disk is full, or the library is missing.
    case unavailable(String)

    package var description: String {
        switch self {
        case .damaged(let reason), .unavailable(let reason): reason
        }
    }
}

/// Changes that a ``KeyValueStore`` makes together.
package struct KeyBatch: Sendable {
    /// What a change does with its two operands.
    package enum Kind: UInt32 {
        case put, remove, removeRange, merge
    }

    /// For each change its kind, and the lengths of its operands.
    package private(set) var shapes: [UInt32] = []
    /// The operands.
    package private(set) var bytes: [UInt8] = []
    /// The numbers of the puts whose values are likely to be asked for.
    private(set) var wanted: [Int] = []

    package init() {}

    /// Gives a key its value; a cache keeps one that `isWanted`.
    package mutating func put(_ key: [UInt8], _ value: [UInt8], isWanted: Bool = false) {
        if isWanted { wanted.append(shapes.count / 3) }
        add(.put, key, value)
    }

    /// Replaces a part of a key's value without reading it.
    ///
    /// Such a value consists of slots in any order. Each has a number and a length of 32 bits, big-endian, and so many
    /// bytes. The new slot takes the place of the one with its number.
    package mutating func merge(_ key: [UInt8], slot: [UInt8]) { add(.merge, key, slot) }

    /// Removes a key, if it is there.
    package mutating func remove(_ key: [UInt8]) { add(.remove, key, []) }

    /// Removes the keys from `start` on and below `end`; that costs as much as a sync.
    package mutating func remove(from start: [UInt8], below end: [UInt8]) {
        add(.removeRange, start, end)
    }

    private mutating func add(_ kind: Kind, _ first: [UInt8], _ second: [UInt8]) {
        shapes.append(kind.rawValue)
        shapes.append(UInt32(first.count))
        shapes.append(UInt32(second.count))
        bytes += first
        bytes += second
    }
}
