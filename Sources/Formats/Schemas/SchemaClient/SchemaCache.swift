package import SchemaCore
package import SchemaFormats
import Syscalls

/// The parsed schemas of a broker, which the registry, validation, the HTTP API, indexes and tables share.
///
/// A schema is found by its text and the texts that it refers to. An entry therefore never goes stale, and gives
/// nobody a schema whose text they could not read.
///
/// The cache itself keeps only the newest entries alive. But it finds and counts every entry that anybody holds, so the
/// readers of a table share one copy of its versions, even if those exceed the limit.
package final class SchemaCache: Sendable {
    /// A schema, or something that was made from schemas; its memory counts for as long as it is held.
    package final class Entry: Sendable {
        /// About its memory.
        let byteCount: Int
        fileprivate let key: Key
        fileprivate let value: any Sendable
        /// The schemas that it was made from.
        private let parts: [Entry]
        private let count: @Sendable (Int) -> Void

        fileprivate init(
            _ value: any Sendable, for key: Key, byteCount: Int, parts: [Entry],
            count: @escaping @Sendable (Int) -> Void
        ) {
            self.value = value
            self.key = key
            self.byteCount = byteCount
            self.parts = parts
            self.count = count
            count(byteCount)
        }

        deinit { count(-byteCount) }
    }

    fileprivate struct Source: Hashable, Sendable {
        let type: SchemaType
        /// These are bytes, because Swift takes some different strings for equal.
        let texts: [[UInt8]]
    }

    fileprivate struct Key: Hashable, Sendable {
        let valueType: ObjectIdentifier
        let sources: [Source]
    }

    private struct Held {
        weak var entry: Entry?
    }

    /// Both tables go by the hashes of keys, so that an entry takes its texts with it.
    private struct Entries {
        var held: [Int: Held] = [:]
        /// The size at which `held` is next cleared of entries that are gone.
        var maxHeld: Int = 0
        var newest: BoundedCache<Int, Entry>
    }

    private let entries: Lock<Entries>
    private let maxBytes: Int
    private let count: @Sendable (Int) -> Void

    /// The default limit is enough for some hundred schemas of a usual size.
    ///
    /// `count` is told each change of the memory, on any thread, and must take no lock.
    package init(maxBytes: Int = 8 << 20, count: @escaping @Sendable (Int) -> Void = { _ in }) {
        entries = Lock(Entries(newest: BoundedCache(limit: maxBytes)))
        self.maxBytes = maxBytes
        self.count = count
    }

    /// Parses a schema unless the cache has it; no lock is held meanwhile.
    package func parse(_ text: String, as type: SchemaType, references: [SchemaSource])
        throws(SchemaError) -> (value: any Schema, entry: Entry)
    {
        let texts = ([text] + references.flatMap { [$0.name, $0.text] }).map { Array($0.utf8) }
        return try value(
            of: [Source(type: type, texts: texts)],
            byteCount: texts.reduce(2048) { $0 + 16 * $1.count }, parts: []
        ) { () throws(SchemaError) -> any Schema in try type.parse(text, references: references) }
    }

    /// Returns the one value of a type that belongs to these schemas; it must take about as much memory as they do.
    package func value<Value: Sendable>(of schemas: [CompiledSchema], make: () -> Value) -> (
        value: Value, entry: Entry
    ) {
        let parts: [Entry] = schemas.map(\.entry)
        return value(
            of: parts.flatMap(\.key.sources), byteCount: parts.reduce(0) { $0 + $1.byteCount },
            parts: parts, make: make)
    }

    private func value<Value: Sendable, Failure>(
        of sources: [Source], byteCount: Int, parts: [Entry], make: () throws(Failure) -> Value
    ) throws(Failure) -> (value: Value, entry: Entry) {
        let key: Key = Key(valueType: ObjectIdentifier(Value.self), sources: sources)
        let hash: Int = key.hashValue
        func found(_ entry: Entry?) -> (value: Value, entry: Entry)? {
            guard let entry, entry.key == key, let value = entry.value as? Value else { return nil }
            return (value, entry)
        }
        if let known = found(entries.withLock { $0.held[hash]?.entry }) { return known }
        let value: Value = try make()
        let new: Entry = Entry(value, for: key, byteCount: byteCount, parts: parts, count: count)
        let cost: Int = parts.reduce(byteCount) { $0 + $1.byteCount }
        // Another thread may have been faster.
        let rival: Entry? = entries.withLock { entries in
            if let rival = entries.held[hash]?.entry { return rival }
            if entries.held.count >= entries.maxHeld {
                entries.held = entries.held.filter { $0.value.entry != nil }
                entries.maxHeld = 2 * entries.held.count + 64
            }
            entries.held[hash] = Held(entry: new)
            if cost <= maxBytes { entries.newest.keep(new, for: hash, cost: cost) }
            return nil
        }
        return found(rival) ?? (value, new)
    }
}
