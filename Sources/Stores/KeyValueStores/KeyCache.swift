import Bytes
import KafkaProtocol
import LogEngine

/// The sizes of a cache of values.
package struct KeyCacheLimits: Sendable {
    /// The most keys that it can find.
    let slotCount: Int
    /// The largest size of its file.
    var ringBytes: Int
    /// The file is written in pieces of this size, which is also the limit of an entry.
    let pieceBytes: Int

    package init(slotCount: Int, ringBytes: Int, pieceBytes: Int) {
        self.slotCount = slotCount
        self.ringBytes = ringBytes
        self.pieceBytes = pieceBytes
    }
}

/// The newest values of some keys, in a file that is written as a ring, with a hash table of their positions.
///
/// An entry is a checksum of 4 bytes, the lengths of its key and its value in 2 bytes each, and these two. Positions count all
/// bytes that were ever written, and the checksum begins with the position. So whatever else the file gives there is a
/// miss: damage, a write that has failed, or an entry of another lap. A hash has at most one slot, so no older value of a key can be found.
struct KeyCache: ~Copyable {
    /// Where an entry is, or was.
    struct EntryLocation {
        let position: Int
        /// At least the size of the entry.
        let byteCount: Int
    }

    /// In a slot, 32 bits of a key's hash precede the size of its entry and its position; 0 is a free one.
    private var slots: [UInt64] = []
    private var usedCount: Int = 0
    /// The entries from `pieceStart` on, which the file does not have yet.
    private var piece: ByteBuffer = ByteBuffer()
    /// It begins behind 0, and never goes back.
    private var pieceStart: Int
    private(set) var file: (any DiskFile)?
    let limits: KeyCacheLimits
    private let open: @Sendable () -> (any DiskFile)?

    static let headBytes: Int = 8
    /// The slots of a bucket fill one line of the processor's cache.
    private static let bucketSlots: Int = 8
    /// A slot counts positions in units of this size, with 28 bits; the other 4 are the logarithm of the entry's size.
    private static let unitBytes: Int = 16
    private static let positionMask: Int = (1 << 28) - 1

    /// `open` creates the file when the first piece is full.
    init(_ limits: KeyCacheLimits, open: @escaping @Sendable () -> (any DiskFile)?) {
        var limits: KeyCacheLimits = limits
        let pieceCount: Int = min(limits.ringBytes, 1 << 30) / limits.pieceBytes
        limits.ringBytes = max(pieceCount, 1) * limits.pieceBytes
        self.limits = limits
        self.open = open
        pieceStart = limits.ringBytes
    }

    static func hash(of key: RawSpan) -> UInt32 {
        // A checksum is linear, so keys that count up would crowd into few buckets without the product.
        UInt32(truncatingIfNeeded: (UInt64(CRC32C.checksum(key)) &* 0x9e37_79b9_7f4a_7c15) >> 32)
            | 1 << 31
    }

    // MARK: Reading

    func location(of hash: UInt32) -> EntryLocation? {
        guard let index = index(of: hash), let position = position(in: slots[index]) else {
            return nil
        }
        let size: Int = Self.unitBytes << Int(slots[index] >> 28 & 15)
        return EntryLocation(position: position, byteCount: size)
    }

    /// Returns the bytes at a place, if they are not in the file yet.
    func unwritten(at location: EntryLocation) -> [UInt8]? {
        guard location.position >= pieceStart else { return nil }
        return piece.bytes.extracting(droppingFirst: location.position - pieceStart)
            .extracting(first: location.byteCount).array
    }

    /// Returns where the value lies in bytes that were read at a place; nil unless they are that entry of this key.
    static func value(of key: [UInt8], in bytes: [UInt8], at location: EntryLocation) -> Range<Int>?
    {
        guard bytes.count >= headBytes else { return nil }
        let entry: RawSpan = unsafe bytes.span.bytes
        let start: Int = headBytes + Int(entry.integer(at: 4, as: UInt16.self))
        let end: Int = start + Int(entry.integer(at: 6, as: UInt16.self))
        guard end <= bytes.count, bytes[headBytes..<start] == key[...],
            entry.integer(at: 0, as: UInt32.self)
                == checksum(entry.extracting(4..<end), at: location.position)
        else { return nil }
        return start..<end
    }

    private static func checksum(_ bytes: RawSpan, at position: Int) -> UInt32 {
        CRC32C.checksum(bytes, continuing: UInt32(truncatingIfNeeded: position / unitBytes))
    }

    private func bucket(of hash: UInt32) -> Range<Int> {
        let first: Int = (Int(hash) &* Self.bucketSlots) & (slots.count &- 1)
        return slots.isEmpty ? 0..<0 : first..<first &+ Self.bucketSlots
    }

    private func index(of hash: UInt32) -> Int? {
        for index in bucket(of: hash) where slots[index] >> 32 == UInt64(hash) { return index }
        return nil
    }

    /// Nil if the slot is free, or the ring has overwritten its entry.
    private func position(in slot: UInt64) -> Int? {
        let end: Int = pieceStart + piece.count
        let units: Int = (end / Self.unitBytes &- Int(truncatingIfNeeded: slot)) & Self.positionMask
        let position: Int = end - units * Self.unitBytes
        return slot != 0 && units > 0 && position >= pieceStart - limits.ringBytes ? position : nil
    }

    // MARK: Writing

    mutating func remove(_ hash: UInt32) {
        guard let index = index(of: hash) else { return }
        slots[index] = 0
        usedCount -= 1
    }

    /// Forgets all keys, and empties the file.
    mutating func removeAll() {
        slots = []
        usedCount = 0
        piece = ByteBuffer()
        pieceStart += limits.ringBytes - pieceStart % limits.ringBytes
        try? file?.truncate(to: 0)
    }

    /// Keeps the value of a key in the place of any other, unless it is too large.
    mutating func keep(_ value: RawSpan, of key: RawSpan) {
        let hash: UInt32 = Self.hash(of: key)
        let size: Int = Self.headBytes + key.byteCount + value.byteCount
        remove(hash)
        guard size <= min(limits.pieceBytes, 1 << 16) else { return }
        if piece.count + size > limits.pieceBytes { writePiece() }
        let start: Int = piece.count
        piece.append(UInt32(0))
        piece.append(UInt16(key.byteCount))
        piece.append(UInt16(value.byteCount))
        piece.append(key)
        piece.append(value)
        let position: Int = pieceStart + start
        let checksum: UInt32 = Self.checksum(
            piece.bytes.extracting(droppingFirst: start + 4), at: position)
        piece.overwrite(at: start, with: checksum)
        while piece.count % Self.unitBytes != 0 { piece.append(UInt8(0)) }
        let logarithm: Int = Int.bitWidth - ((size - 1) / Self.unitBytes).leadingZeroBitCount
        // The table grows with the keys, so that a small index takes little memory.
        if usedCount >= slots.count / 2, slots.isEmpty || 2 * slots.count <= limits.slotCount {
            rebuild(slotCount: max(2 * slots.count, Self.bucketSlots))
        }
        enter(
            UInt64(hash) << 32
                | UInt64(logarithm << 28 | (position / Self.unitBytes) & Self.positionMask))
    }

    private mutating func writePiece() {
        if file == nil { file = open() }
        try? file?.write(piece.bytes, at: pieceStart % limits.ringBytes)
        piece.removeAll()
        pieceStart += limits.pieceBytes
        // No slot may get so old that its 28 bits stand for a recent position.
        if pieceStart % limits.ringBytes == 0 { rebuild(slotCount: slots.count) }
    }

    /// A full bucket gives up its oldest entry.
    private mutating func enter(_ slot: UInt64) {
        var oldest: (index: Int, position: Int) = (0, .max)
        for index in bucket(of: UInt32(slot >> 32)) {
            let position: Int = slots[index] == 0 ? .min : position(in: slots[index]) ?? -1
            if position < oldest.position { oldest = (index, position) }
        }
        if slots[oldest.index] == 0 { usedCount += 1 }
        slots[oldest.index] = slot
    }

    /// Moves the slots whose entries are still there into a new table.
    private mutating func rebuild(slotCount: Int) {
        let old: [UInt64] = slots
        slots = [UInt64](repeating: 0, count: slotCount)
        usedCount = 0
        for slot in old where position(in: slot) != nil { enter(slot) }
    }
}
