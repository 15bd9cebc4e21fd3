import Fields
import Spooling

/// The location of the last record with given key bytes in one partition, which is the record that compaction keeps.
struct KeyLocation {
    let partition: Int32
    let offset: Int64
    let timeMs: Int64
    /// Whether it is no tombstone.
    let isLive: Bool
    /// The number that the key audit has assigned to the encoding of the record's key.
    let form: UInt8
    let traits: KeyTraits

    /// Within a partition the offset decides, and between partitions the timestamp does, as for a lookup.
    func isNewer(than other: KeyLocation) -> Bool {
        partition == other.partition
            ? offset > other.offset : (timeMs, partition) > (other.timeMs, other.partition)
    }
}

extension KeyLocation {
    static let width: Int = 3

    var numbers: [Int64] {
        let small: Int64 = Int64(form) << 16 | Int64(traits.rawValue) << 8 | (isLive ? 1 : 0)
        return [Int64(partition) << 32 | small, offset, timeMs]
    }

    init(_ numbers: ArraySlice<Int64>) {
        let packed: Int64 = numbers[numbers.startIndex]
        self.init(
            partition: Int32(packed >> 32), offset: numbers[numbers.startIndex + 1],
            timeMs: numbers[numbers.startIndex + 2], isLive: packed & 1 != 0,
            form: UInt8(truncatingIfNeeded: packed >> 16),
            traits: KeyTraits(rawValue: UInt8(truncatingIfNeeded: packed >> 8)))
    }
}

/// A key's location, with the hash of the decoded key.
struct IdentifiedLocation: SpooledFacts {
    static let width: Int = 2 + KeyLocation.width

    let identity: KeyHash
    let place: KeyLocation

    var numbers: [Int64] { [identity.high, identity.low] + place.numbers }

    mutating func add(later: IdentifiedLocation) { self = later }
}

extension IdentifiedLocation {
    init(in bytes: [UInt8], from start: Int) {
        identity = KeyHash(high: bytes.number(start), low: bytes.number(start + 1))
        place = KeyLocation((start + 2..<start + Self.width).map(bytes.number)[...])
    }
}

/// A summary of all locations of one decoded key, across partitions and encodings.
struct IdentityLocations: SpooledFacts {
    static let width: Int = 2 * KeyLocation.width + 1

    private(set) var newest: KeyLocation
    /// One of the older locations that still have a live record.
    private(set) var stale: KeyLocation?
    /// Whether an older live record is in another partition than a newer one (split), or in the same one with other key bytes.
    private(set) var isSplit: Bool = false
    private(set) var isRespelled: Bool = false

    init(_ place: KeyLocation) { newest = place }

    init(in bytes: [UInt8], from start: Int) {
        self.init((start..<start + Self.width).map(bytes.number)[...])
    }

    init(_ numbers: ArraySlice<Int64>) {
        newest = KeyLocation(numbers)
        isSplit = (numbers.last ?? 0) & 1 != 0
        isRespelled = (numbers.last ?? 0) & 2 != 0
        stale = isSplit || isRespelled ? KeyLocation(numbers.dropFirst(KeyLocation.width)) : nil
    }

    var numbers: [Int64] {
        newest.numbers + (stale ?? newest).numbers + [(isSplit ? 1 : 0) | (isRespelled ? 2 : 0)]
    }

    mutating func add(later: IdentityLocations) {
        var older: KeyLocation = later.newest
        if older.isNewer(than: newest) { swap(&older, &newest) }
        stale = stale ?? later.stale ?? (older.isLive ? older : nil)
        let isBeside: Bool = older.partition == newest.partition
        isSplit = isSplit || later.isSplit || older.isLive && !isBeside
        isRespelled = isRespelled || later.isRespelled || older.isLive && isBeside
    }
}
