internal import Bytes
internal import CZlib
internal import KafkaProtocol

/// The header of a page: `PageHeader` in parquet.thrift, with data pages of version 1.
struct Page {
    enum Kind: Int {
        case data = 0
        case dictionary = 2
    }

    enum Encoding: Int {
        case plain = 0
        /// The older name of both encodings in a chunk with a dictionary, which Java still writes.
        case plainDictionary = 2
        case runLengths = 3
        case dictionary = 8
    }

    let kind: Kind
    let encoding: Encoding
    /// How many entries it has, with nulls.
    let count: Int

    /// Writes the header and the compressed body, and returns their size before compression.
    func write(_ body: RawSpan, through scratch: inout ByteBuffer, to thrift: inout ThriftWriter)
        -> Int
    {
        scratch.removeAll()
        Compression(.zstd, level: 1).compress(body, into: &scratch)
        let start = thrift.output.count
        let size = body.byteCount
        let storedSize = scratch.count
        let checksum = Self.checksum(of: scratch.bytes)
        thrift.writeStruct { header in
            header.write(1, int32: kind.rawValue)
            header.write(2, int32: size)
            header.write(3, int32: storedSize)
            header.write(4, int32: Int(checksum))
            header.write(kind == .data ? 5 : 7) { details in
                details.write(1, int32: count)
                details.write(2, int32: encoding.rawValue)
                guard kind == .data else { return }
                details.write(3, int32: Encoding.runLengths.rawValue)
                details.write(4, int32: Encoding.runLengths.rawValue)
            }
        }
        let headerSize = thrift.output.count - start
        thrift.output.write(scratch.bytes)
        return headerSize + size
    }

    /// Reads the next page, and puts its body of at most `limit` bytes into the buffer.
    ///
    /// A data page of version 2 comes out as one of version 1.
    static func read(
        from reader: inout ByteReader, limit: Int, codec: Codec = .zstd, isForeign: Bool = false,
        body: inout ByteBuffer
    )
        throws(ParquetError) -> Page
    {
        var details = ThriftIntegers()
        let header = reader.readThrift { reader, _ in
            details = reader.readThrift()
            return true
        }
        let stored = reader.readBytes(header[3] ?? -1)
        let isVersion2: Bool = isForeign && header[1] == 3
        guard !reader.failed, let kind = isVersion2 ? .data : header[1].flatMap(Kind.init),
            let encoding = details[isVersion2 ? 4 : 2].flatMap(Encoding.init),
            let count = details[1], count >= 0
        else { throw .damaged("a page has no valid header") }
        let isUnchecked: Bool = isForeign && header[4] == nil
        guard header[4] == Int(checksum(of: stored)) || isUnchecked else {
            throw .damaged("a page has a wrong checksum")
        }
        body.removeAll()
        var start: Int = 0
        // In version 2, the header has the sizes of both kinds of levels, and only the values may be compressed.
        for size in [details[6] ?? 0, details[5] ?? 0] where isVersion2 && size > 0 {
            guard size <= stored.byteCount - start else { throw .damaged("a page is too short") }
            body.append(UInt32(size).byteSwapped)
            body.append(stored.extracting(start..<start + size))
            start += size
        }
        let isPlain: Bool = isVersion2 && (details[7] == 0 || start == stored.byteCount)
        do {
            try Decompression.expand(
                stored.extracting(droppingFirst: start), codec: isPlain ? .none : codec,
                limit: limit, into: &body)
        } catch {
            throw .damaged("a page cannot be decompressed")
        }
        return Page(kind: kind, encoding: encoding, count: count)
    }

    /// The CRC-32 that gzip uses too.
    static func checksum(of bytes: RawSpan) -> Int32 {
        let sum = unsafe bytes.withUnsafeBytes { bytes in
            unsafe crc32_z(0, bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), bytes.count)
        }
        return Int32(truncatingIfNeeded: sum)
    }
}
