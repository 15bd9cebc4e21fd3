internal import Bytes

/// Rows in memory, a buffer for each ``Leaf``.
///
/// Give each leaf at least one entry, in any order of leaves, then call ``endRow()``. A leaf's first entry in a
/// row has the repetition level 0. A later one has the level of the list or map that it continues, 1 for
/// the outermost. A value of the wrong type for its leaf is a bug.
@safe @usableFromInline package struct RowGroup: ~Copyable {
    /// The buffers, in raw memory: an array cannot hold them, and objects would be retained for each value.
    @usableFromInline let columns: UnsafeMutableBufferPointer<ColumnBuffer>
    package let leaves: [Leaf]
    /// The leaves that have all rows; the others must not be read.
    package let filledLeaves: [Int]
    /// How many rows have ended.
    package private(set) var rowCount: Int = 0
    /// The size of those rows in the buffers.
    package private(set) var byteCount: Int = 0

    /// The size at which a row group should be written: 16 MiB.
    package static let fullByteCount: Int = 16 << 20

    /// No rows of these fields, which lie at most 100 deep.
    ///
    /// The buffers take no memory yet. With `only`, rows need entries only in the topmost fields with these ids.
    package init(fields: [Field], only wanted: Set<Int>? = nil) {
        leaves = Leaf.all(of: fields)
        filledLeaves = fields.flatMap {
            repeatElement(wanted?.contains($0.id) ?? true, count: $0.type.leafCount)
        }.enumerated().compactMap { $1 ? $0 : nil }
        unsafe columns = .allocate(capacity: leaves.count)
        for (index, leaf) in leaves.enumerated() {
            precondition(leaf.definition <= UInt8.max, "fields lie too deep")
            let column = ColumnBuffer(width: leaf.type.width, definition: leaf.definition)
            unsafe columns.initializeElement(at: index, to: column)
        }
    }

    deinit {
        unsafe columns.deinitialize()
        unsafe columns.deallocate()
    }

    @inlinable subscript(leaf: Int) -> ColumnBuffer {
        unsafeAddress { unsafe UnsafePointer(address(of: leaf)) }
        unsafeMutableAddress { unsafe address(of: leaf) }
    }

    @inlinable func address(of leaf: Int) -> UnsafeMutablePointer<ColumnBuffer> {
        precondition(unsafe leaf >= 0 && leaf < columns.count, "no such leaf")
        return unsafe columns.baseAddress.unsafelyUnwrapped + leaf
    }

    /// Whether it is time to write it.
    package var isFull: Bool { byteCount >= Self.fullByteCount }

    /// The memory that the buffers take, with their spare room.
    package var memoryByteCount: Int {
        var sum = leaves.count * MemoryLayout<ColumnBuffer>.stride
        for leaf in leaves.indices {
            sum += self[leaf].levels.capacity + self[leaf].values.capacity
        }
        return sum
    }
}

// MARK: - Entries

extension RowGroup {
    /// Appends a `boolean`.
    @inlinable @inline(always)
    package mutating func append(_ value: Bool, to leaf: Int, repetition: Int = 0) {
        self[leaf].append(bits: value ? 1 : 0 as UInt8, repetition: repetition)
    }

    /// Appends an `int` or a `date`.
    @inlinable @inline(always)
    package mutating func append(_ value: Int32, to leaf: Int, repetition: Int = 0) {
        self[leaf].append(bits: value, repetition: repetition)
    }

    /// Appends a `long` or a timestamp.
    @inlinable @inline(always)
    package mutating func append(_ value: Int64, to leaf: Int, repetition: Int = 0) {
        self[leaf].append(bits: value, repetition: repetition)
    }

    /// Appends a `float`.
    @inlinable package mutating func append(_ value: Float, to leaf: Int, repetition: Int = 0) {
        self[leaf].append(bits: value.bitPattern, repetition: repetition)
    }

    /// Appends a `double`.
    @inlinable @inline(always)
    package mutating func append(_ value: Double, to leaf: Int, repetition: Int = 0) {
        self[leaf].append(bits: value.bitPattern, repetition: repetition)
    }

    /// Appends `binary`, a part of a Variant, or a `string` that the caller has checked.
    @inlinable @inline(always)
    package mutating func append(_ value: RawSpan, to leaf: Int, repetition: Int = 0) {
        self[leaf].append(bytes: value, repetition: repetition)
    }

    /// Appends the digits of a `decimal`.
    ///
    /// The caller has checked that they fit its precision.
    package mutating func append(decimal: Int128, to leaf: Int, repetition: Int = 0) {
        self[leaf].append(decimal: decimal, repetition: repetition)
    }

    /// Appends a null, or an empty list or map, to all the leaves of a field.
    ///
    /// `definition` counts the levels that are present: 0 for a null column, 1 for an optional list that is empty.
    @inlinable package mutating func appendNull(
        to leaves: Range<Int>, repetition: Int = 0, definition: Int = 0
    ) {
        for leaf in leaves {
            precondition(definition < self[leaf].definition, "a null at the level of a value")
            self[leaf].appendLevels(repetition: repetition, definition: definition)
        }
    }
}

// MARK: - Rows

extension RowGroup {
    /// Ends the row.
    ///
    /// It cannot be taken back afterwards.
    package mutating func endRow() {
        endRows(1)
    }

    mutating func endRows(_ count: Int) {
        rowCount += count
        var sum = 0
        for index in filledLeaves.indices {
            let leaf: Int = filledLeaves[index]
            precondition(self[leaf].rowCount == rowCount, "a leaf has another number of rows")
            sum &+= self[leaf].levels.count &+ self[leaf].values.count
        }
        byteCount = sum
    }

    /// Discards what these leaves, or all, were given since the last row ended.
    ///
    /// Each buffer knows where its open row begins, so the caller need not save a position.
    package mutating func discardRow(in range: Range<Int>? = nil) {
        for leaf in range ?? leaves.indices where self[leaf].rowCount > rowCount {
            self[leaf].removeLastRow()
        }
    }

    /// Removes all rows; the memory stays.
    package mutating func removeAll() {
        for leaf in leaves.indices { self[leaf].removeAll() }
        rowCount = 0
        byteCount = 0
    }

    /// Shows the entries of a leaf: a byte for the repetition level and one for the definition level of each, and the values.
    package func withEntries(of leaf: Int, _ body: (_ levels: RawSpan, PlainValues) throws -> Void)
        rethrows
    {
        try body(
            self[leaf].levels.bytes, PlainValues(self[leaf].values.bytes, width: self[leaf].width))
    }

    /// The values of a leaf of `Int32` or `Int64`, without its nulls.
    package func integers(of leaf: Int) -> [Int64] {
        let width = self[leaf].width
        precondition(width == 4 || width == 8, "a leaf of another type")
        var reader = ByteReader(self[leaf].values.bytes)
        var integers: [Int64] = []
        while reader.remaining > 0 {
            integers.append(
                width == 4
                    ? Int64(reader.read(Int32.self).byteSwapped)
                    : reader.read(Int64.self).byteSwapped)
        }
        return integers
    }
}
