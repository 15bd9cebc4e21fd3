internal import Bytes

/// Decodes the pages of one column chunk into a ``ColumnBuffer``, up to the size that the footer states.
struct ChunkReader: ~Copyable {
    private let column: Footer.Column
    private let entryCount: Int
    private var missingEntries: Int
    private var missingBytes: Int
    private var missingRows: Int
    private var dictionary: ByteBuffer = ByteBuffer()
    private var entries: [Range<Int>] = []

    /// Appends the entries of the chunk whose bytes these are.
    ///
    /// After an error the buffer holds a part of them.
    static func read(
        _ bytes: RawSpan, chunk: Footer.Chunk, of column: Footer.Column, rowCount: Int,
        into buffer: inout ColumnBuffer
    ) throws(ParquetError) {
        var decoder = ChunkReader(
            column: column, entryCount: chunk.count, missingEntries: chunk.count,
            missingBytes: chunk.isForeign ? Footer.maxForeignBytes : chunk.valueByteCount,
            missingRows: rowCount)
        var pages = ByteReader(bytes)
        var body = ByteBuffer()
        // Encoded levels and indices can be a little larger than in a buffer.
        let limit = chunk.isForeign ? Footer.maxForeignBytes : 2 * chunk.bufferByteCount + 256
        while pages.remaining > 0 {
            let page = try Page.read(
                from: &pages, limit: limit, codec: chunk.codec, isForeign: chunk.isForeign,
                body: &body)
            var reader = ByteReader(body.bytes)
            switch page.kind {
            case .dictionary: decoder.readDictionary(page, from: &reader)
            case .data: decoder.readData(page, from: &reader, into: &buffer)
            }
            guard !reader.failed, reader.remaining == 0 || chunk.isForeign else {
                throw .damaged("a page cannot be decoded")
            }
        }
        guard decoder.missingEntries == 0, decoder.missingBytes == 0 || chunk.isForeign,
            decoder.missingRows == 0
        else { throw .damaged("a column chunk differs from what the footer says") }
    }

    private mutating func readDictionary(_ page: Page, from reader: inout ByteReader) {
        guard entries.isEmpty, page.count <= min(reader.remaining / 4, 1 << 22),
            column.physical != .boolean
        else {
            return reader.fail()
        }
        var whole = reader
        dictionary.append(whole.readBytes(reader.remaining))
        for _ in 0..<page.count {
            let start = reader.position
            skipValue(in: &reader)
            entries.append(start..<reader.position)
        }
    }

    private mutating func readData(
        _ page: Page, from reader: inout ByteReader, into buffer: inout ColumnBuffer
    ) {
        guard page.count <= missingEntries else { return reader.fail() }
        let isFirst: Bool = missingEntries == entryCount
        missingEntries -= page.count
        let repetitions = Self.levels(count: page.count, upTo: column.repetition, from: &reader)
        let definitions = Self.levels(count: page.count, upTo: column.definition, from: &reader)
        guard !reader.failed, repetitions.first == 0 || !isFirst else { return reader.fail() }
        var present = 0
        for index in 0..<page.count {
            let repetition = Int(repetitions[index])
            let definition = Int(definitions[index])
            guard repetition <= column.repetition, definition <= column.definition else {
                return reader.fail()
            }
            buffer.appendLevels(repetition: repetition, definition: definition)
            if repetition == 0 { missingRows &-= 1 }
            if definition == column.definition { present &+= 1 }
        }
        let before = buffer.values.count
        switch page.encoding {
        case .dictionary, .plainDictionary:
            readIndices(count: present, from: &reader, into: &buffer.values)
        case .plain: readPlain(count: present, from: &reader, into: &buffer.values)
        case .runLengths where column.physical == .boolean:
            for bit in Self.levels(count: present, upTo: 1, from: &reader) {
                buffer.values.append(UInt8(bit & 1))
            }
        case .runLengths: reader.fail()
        }
        missingBytes -= buffer.values.count - before
        if missingBytes < 0 { reader.fail() }
    }

    private static func levels(count: Int, upTo largest: Int, from reader: inout ByteReader)
        -> [UInt32]
    {
        guard largest > 0 else { return [UInt32](repeating: 0, count: count) }
        let outer = reader.enter(Int(reader.read(UInt32.self).byteSwapped))
        let bits = RunLengths.bitCount(upTo: largest)
        let levels = RunLengths.read(count: count, bits: bits, from: &reader)
        reader.leave(for: outer)
        return levels
    }

    private func readIndices(
        count: Int, from reader: inout ByteReader, into values: inout ByteBuffer
    ) {
        let bits = Int(reader.read(UInt8.self))
        let end = values.count + missingBytes
        for index in RunLengths.read(count: count, bits: bits, from: &reader) {
            guard index < entries.count, values.count < end else { return reader.fail() }
            values.append(dictionary.bytes.extracting(entries[Int(index)]))
        }
    }

    private func readPlain(
        count: Int, from reader: inout ByteReader, into values: inout ByteBuffer
    ) {
        guard column.physical != .boolean else {
            var bits: [UInt32] = []
            RunLengths.unpack(count: count, bits: 1, from: &reader, to: &bits)
            for bit in bits { values.append(UInt8(bit)) }
            return
        }
        var whole = reader
        for _ in 0..<count { skipValue(in: &reader) }
        values.append(whole.readBytes(reader.position - whole.position))
    }

    private func skipValue(in reader: inout ByteReader) {
        reader.skip(column.width > 0 ? column.width : Int(reader.read(UInt32.self).byteSwapped))
    }
}
