import Bytes
import Testing

@testable import Parquet

@Suite struct ParquetReaderTests {
    private static let name: Field = Field(id: 4, name: "name", type: .string)
    private static let paid: Field = Field(id: 5, name: "paid", type: .boolean)
    private static let id: Field = Field(id: 1, name: "id", type: .long, isRequired: true)

    private static func fields(item: [Field]) -> [Field] {
        let element = Field(id: 3, name: "element", type: .struct(item))
        return [id, Field(id: 2, name: "items", type: .list(element))]
    }

    private static let fields: [Field] = fields(item: [name, paid])

    /// Its rows have no list, an empty one, a null item, and two items.
    private let file: MemoryFile = MemoryFile(fields) { rows in
        for row in 0..<12 {
            rows.append(Int64(row), to: 0)
            if row % 4 < 3 { rows.appendNull(to: 1..<3, definition: row % 4) }
            for index in 0..<2 where row % 4 == 3 {
                rows.append(bytes: "socks".utf8, to: 1, repetition: index)
                rows.append(index == 0, to: 2, repetition: index)
            }
            rows.endRow()
        }
    }

    private func isDamaged(_ file: MemoryFile, as fields: [Field] = Self.fields) -> Bool {
        do {
            _ = try file.copy(as: fields)
            return false
        } catch {
            return if case ParquetError.damaged = error { true } else { false }
        }
    }

    @Test func `a copy is the same file`() throws {
        #expect(try file.copy(as: Self.fields).bytes == file.bytes)
    }

    @Test func `a new field is null wherever its struct is present`() throws {
        let wider = Self.fields(item: [Field(id: 6, name: "size", type: .int)])
        let expected = MemoryFile(wider) { rows in
            for row in 0..<12 {
                rows.append(Int64(row), to: 0)
                rows.appendNull(to: 1..<2, definition: row % 4)
                if row % 4 == 3 { rows.appendNull(to: 1..<2, repetition: 1, definition: 3) }
                rows.endRow()
            }
        }
        #expect(try file.copy(as: wider).bytes == expected.bytes)
    }

    @Test func `one column is read alone`() throws {
        let reader = try ParquetReader(byteCount: file.bytes.count, source: file.source)
        var rows = RowGroup(fields: [Self.id])
        var sizes: [Int] = []
        try reader.read(rowGroup: 0, into: &rows) { range, buffer in
            sizes.append(range.count)
            file.source(range, &buffer)
        }
        let ids = rows.integers(of: 0)
        #expect(ids == Array(0..<12))
        #expect(sizes == [file.summary.columns[0].byteCount])
    }

    @Test(arguments: [
        [Field(id: 1, name: "id", type: .int, isRequired: true)],
        [Field(id: 1, name: "id", type: .long)],
        [Field(id: 9, name: "new", type: .long, isRequired: true)],
        [Field(id: 2, name: "items", type: .list(Field(id: 9, name: "element", type: .int)))],
    ])
    func `fields that evolution cannot make are refused`(fields: [Field]) {
        #expect(isDamaged(file, as: fields))
    }

    @Test func `a file that is cut is refused`() {
        var cut = file
        var accepted: [Int] = []
        while cut.bytes.popLast() != nil {
            if !isDamaged(cut) { accepted.append(cut.bytes.count) }
        }
        #expect(accepted == [])
    }

    @Test(arguments: [0x01, 0x02, 0x80] as [UInt8])
    func `a flipped bit never changes the rows`(bit: UInt8) {
        let changed = file.bytes.indices.filter { index in
            var damaged = file
            damaged.bytes[index] ^= bit
            return !isDamaged(damaged) && (try? damaged.copy(as: Self.fields))?.bytes != file.bytes
        }
        #expect(changed == [])
    }

    @Test(arguments: [0x01, 0x10, 0xFE] as [UInt8])
    func `a wrong footer with a right checksum is refused or read, without a trap`(bits: UInt8) {
        let start = file.summary.columns.reduce(8) { $0 + $1.byteCount }
        let footer = start..<file.bytes.count - 8
        let refused = footer.count { index in
            var damaged = file
            damaged.bytes[index] ^= bits
            let bytes = Array(damaged.bytes[footer])
            let sum = Page.checksum(of: unsafe bytes.span.bytes)
            for byte in 0..<4 {
                damaged.bytes[start - 1 - byte] = UInt8(truncatingIfNeeded: sum >> (8 * byte))
            }
            return isDamaged(damaged)
        }
        #expect(refused > 0)
        #expect(refused < footer.count)
    }

    @Test func `a source that fails leaves no half rows`() throws {
        let reader = try ParquetReader(byteCount: file.bytes.count, source: file.source)
        var rows = RowGroup(fields: Self.fields)
        try? reader.read(rowGroup: 0, into: &rows) { range, buffer in
            guard range.lowerBound == 4 else { throw MalformedMessage() }
            file.source(range, &buffer)
        }
        let ids = rows.integers(of: 0)
        #expect(ids == [])
    }

    @Test(arguments: [(9, 10), (9, 38), (10, 18), (18, 19), (19, 38)])
    func `floats and decimals are read as wider ones, and never as narrower ones`(
        old: Int, new: Int
    ) throws {
        func fields(_ precision: Int) -> [Field] {
            let element = Field(
                id: 2, name: "element", type: .decimal(precision: precision, scale: 2))
            return [
                Field(id: 1, name: "a", type: .list(element)),
                Field(id: 3, name: "b", type: precision == old ? .float : .double),
            ]
        }
        let files: [MemoryFile] = [old, new].map { precision in
            MemoryFile(fields(precision)) { rows in
                rows.appendNull(to: 0..<2)
                rows.endRow()
                rows.append(decimal: -999_999_999, to: 0)
                rows.appendNull(to: 0..<1, repetition: 1, definition: 2)
                rows.append(decimal: 7, to: 0, repetition: 1)
                if precision == old {
                    rows.append(Float(0.1), to: 1)
                } else {
                    rows.append(Double(Float(0.1)), to: 1)
                }
                rows.endRow()
            }
        }
        #expect(try files[0].copy(as: fields(new)).bytes == files[1].bytes)
        #expect(throws: ParquetError.self) { try files[1].copy(as: fields(old)) }
    }
}
