import Bytes
package import LogEngine
package import Syscalls

/// Remembers where the newest batches of a broker's logs lie in its write-ahead log, and those that it has uploaded
/// ahead of a lagging consumer.
///
/// An entry of the WAL is a copy of a range of a segment. So a leader can tell a relay in another zone where the store
/// has the bytes of a reply, and need not upload them again. A diskless log is never truncated, so an open file and a
/// position in it name the same bytes for ever. A file that was closed and opened again is simply not found.
package final class WalLocations: Sendable {
    /// An object of the WAL, or an extent of a relay object.
    package struct Object: Sendable, Equatable {
        package let key: String
        package let range: Range<Int>
        /// The CRC-32C of all these bytes.
        package let checksum: UInt32

        package init(key: String, range: Range<Int>, checksum: UInt32) {
            self.key = key
            self.range = range
            self.checksum = checksum
        }
    }

    private struct Entry {
        /// Where the batches lie in their file, and where they begin in the object.
        let positions: Range<Int>
        let start: Int
        let object: Object
        let end: Instant
    }

    private struct File {
        /// It tells this file from a later one at the same address.
        weak var file: (any DiskFile)?
        var entries: [Entry] = []
    }

    private struct State {
        var files: [ObjectIdentifier: File] = [:]
        /// Nothing is remembered after this time.
        var wantedUntil: Instant?
    }

    private let state: Lock<State> = Lock(State())

    /// A relay downloads whole objects, which pays only while its other consumers need them too.
    private static let keptMs: Int64 = 10_000
    private static let wantedMs: Int64 = 60_000

    package init() {}

    /// Notes that a relay fetches from this broker; otherwise no place is remembered.
    package func noteRelay(at now: Instant) {
        state.withLock { $0.wantedUntil = now.advanced(byMilliseconds: Self.wantedMs) }
    }

    /// Remembers an object that ends with the bytes of these slices.
    package func add(
        _ bytes: [UInt8], as key: String, endingWith slices: [FileSlice], at now: Instant
    ) {
        guard let end = state.withLock({ $0.wantedUntil }), now < end else { return }
        let object: Object = Object(
            key: key, range: bytes.indices, checksum: CRC32C.checksum(unsafe bytes.span.bytes))
        add(
            slices, in: object, from: slices.reduce(bytes.count) { $0 - $1.count },
            keptMs: Self.keptMs, at: now)
    }

    /// Remembers for at most so long that these slices follow each other in an object.
    package func add(
        _ slices: [FileSlice], in object: Object, from first: Int, keptMs: Int64, at now: Instant
    ) {
        let end: Instant = now.advanced(byMilliseconds: min(keptMs, Self.keptMs))
        var start: Int = first
        state.withLock { state in
            for slice in slices {
                let id: ObjectIdentifier = ObjectIdentifier(slice.file)
                if state.files[id]?.file == nil { state.files[id] = File(file: slice.file) }
                state.files[id]?.entries.append(
                    Entry(
                        positions: slice.offset..<slice.offset + slice.count, start: start,
                        object: object, end: end))
                start += slice.count
            }
        }
    }

    /// Returns the ranges of objects that make up a slice; nil unless all of it is found.
    package func find(_ slice: FileSlice, at now: Instant) -> [(object: Object, range: Range<Int>)]?
    {
        let entries: [Entry] = state.withLock { state in
            state.files[ObjectIdentifier(slice.file)].flatMap { $0.file == nil ? nil : $0.entries }
                ?? []
        }
        var rest: Range<Int> = slice.offset..<slice.offset + slice.count
        var places: [(object: Object, range: Range<Int>)] = []
        for entry in entries
        where !rest.isEmpty && now <= entry.end && entry.positions.contains(rest.lowerBound) {
            let part: Range<Int> = rest.clamped(to: entry.positions)
            let start: Int = entry.start + part.lowerBound - entry.positions.lowerBound
            places.append((entry.object, start..<start + part.count))
            rest = part.upperBound..<rest.upperBound
        }
        return rest.isEmpty ? places : nil
    }

    /// Forgets the old entries.
    package func expire(at now: Instant) {
        state.withLock { state in
            state.files = state.files.compactMapValues { file in
                var file: File = file
                file.entries.removeAll { now > $0.end }
                return file.entries.isEmpty ? nil : file
            }
        }
    }
}
