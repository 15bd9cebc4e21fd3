package import Encoding

/// A growable buffer of JSON text that is safe to print.
///
/// The decoders write each record into one reused writer, without building a tree. The writer formats
/// and escapes single values. The caller writes the commas and brackets.
@safe @usableFromInline package struct JSONWriter: ~Copyable {
    @usableFromInline var storage: UnsafeMutableRawPointer
    @usableFromInline var capacity: Int = 256
    @usableFromInline var end: Int = 0
    /// The bytes of JSON that one binary payload may become.
    package var room: Int = SchemaLimits.decodedSize

    package init() {
        unsafe storage = .allocate(byteCount: capacity, alignment: 1)
    }

    deinit { unsafe storage.deallocate() }

    /// The number of bytes so far.
    @inlinable package var count: Int { end }

    /// The text so far.
    package var text: String {
        unsafe String(decoding: UnsafeRawBufferPointer(start: storage, count: end), as: UTF8.self)
    }

    /// The bytes so far.
    package var bytes: RawSpan {
        @_lifetime(borrow self) get {
            let span = unsafe RawSpan(_unsafeStart: storage, byteCount: end)
            return unsafe _overrideLifetime(span, borrowing: self)
        }
    }

    /// The last byte so far.
    @inlinable package var last: UInt8? {
        end == 0 ? nil : unsafe storage.load(fromByteOffset: end &- 1, as: UInt8.self)
    }

    /// Forgets the text, and keeps its memory.
    @inlinable package mutating func removeAll() { end = 0 }

    /// Forgets all but the first `count` bytes.
    @inlinable package mutating func truncate(to count: Int) {
        precondition(count >= 0 && count <= end)
        end = count
    }

    /// Appends a bracket, a comma or a colon.
    @inlinable @inline(__always) package mutating func write(_ character: Unicode.Scalar) {
        write(packed: UInt64(UInt8(ascii: character)), count: 1)
    }

    /// Appends up to eight bytes of JSON text, the lowest byte of `word` first.
    @inlinable @inline(__always) package mutating func write(packed word: UInt64, count: Int) {
        precondition(UInt(bitPattern: count) <= 8)
        reserve(8)
        let start = end
        unsafe storage.storeBytes(of: word.littleEndian, toByteOffset: start, as: UInt64.self)
        end = start &+ count
    }

    /// Appends bytes that are JSON text already, such as a field's name with its quotation marks.
    @inlinable @inline(__always) package mutating func write(verbatim text: RawSpan) {
        let count = text.byteCount
        reserve(count)
        let target = unsafe storage + end
        end &+= count
        // For a short text, two overlapping fixed-size copies are faster than a call of `copyMemory`.
        if count >= 8 && count <= 16 {
            unsafe Self.copy(text, to: target, asTwo: UInt64.self)
        } else if count >= 4 && count < 8 {
            unsafe Self.copy(text, to: target, asTwo: UInt32.self)
        } else if count > 16 && count <= 32 {
            unsafe Self.copy(text, to: target, asTwo: SIMD2<UInt64>.self)
        } else if count > 0 {
            unsafe text.withUnsafeBytes {
                unsafe UnsafeMutableRawBufferPointer(start: target, count: count)
                    .copyMemory(from: $0)
            }
        }
    }

    /// Appends any value.
    package mutating func write(value: JSON) { write(verbatim: value.text) }

    /// Appends `null`.
    @inlinable @inline(__always) package mutating func writeNull() {
        write(packed: 0x6c6c_756e, count: 4)
    }

    /// Appends `true` or `false`.
    @inlinable @inline(__always) package mutating func write(boolean: Bool) {
        write(packed: boolean ? 0x6575_7274 : 0x65_736c_6166, count: boolean ? 4 : 5)
    }

    /// Divides the digits from offset `first` to the end by 10^`places`: puts a point among them, or `0.0…` in front.
    package mutating func insertPoint(before places: Int, ofDigitsFrom first: Int) {
        precondition(places > 0 && first >= 0 && first < end)
        let moved = min(places, end - first)
        let added = moved < end - first ? 1 : places - moved + 2
        reserve(added)
        let gap = unsafe storage + (end - moved)
        unsafe (gap + added).copyMemory(from: gap, byteCount: moved)
        if added > 1 { unsafe gap.initializeMemory(as: UInt8.self, repeating: 0x30, count: added) }
        unsafe gap.storeBytes(of: 0x2e, toByteOffset: added > 1 ? 1 : 0, as: UInt8.self)
        end += added
    }

    /// Appends a text that is JSON already.
    package mutating func write(verbatim text: String) {
        var text = text
        text.withUTF8 { write(verbatim: unsafe UnsafeRawBufferPointer($0).bytes) }
    }

    @inlinable @inline(__always) mutating func reserve(_ count: Int) {
        if capacity &- end < count { grow(by: count) }
    }

    @usableFromInline @inline(never) mutating func grow(by count: Int) {
        capacity = max(2 * capacity, end + count)
        let larger = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 1)
        unsafe larger.copyMemory(from: storage, byteCount: end)
        unsafe storage.deallocate()
        unsafe storage = larger
    }

    /// Copies a text that is at least as long as one `Part`, and at most as long as two.
    @inlinable @inline(__always) static func copy<Part: BitwiseCopyable>(
        _ text: RawSpan, to target: UnsafeMutableRawPointer, asTwo _: Part.Type
    ) {
        let offset = text.byteCount &- MemoryLayout<Part>.size
        let head = unsafe text.unsafeLoadUnaligned(fromUncheckedByteOffset: 0, as: Part.self)
        let tail = unsafe text.unsafeLoadUnaligned(fromUncheckedByteOffset: offset, as: Part.self)
        unsafe target.storeBytes(of: head, as: Part.self)
        unsafe target.storeBytes(of: tail, toByteOffset: offset, as: Part.self)
    }
}
