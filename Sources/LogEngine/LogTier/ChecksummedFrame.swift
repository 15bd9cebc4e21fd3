import Bytes

/// The frame of what Strom writes to the object store, all big-endian.
///
/// | bytes | |
/// |---|---|
/// | 2 | what it is |
/// | 2 | the version of the format |
/// | 4 | CRC-32C of all that follows |
enum ChecksummedFrame {
    /// What a frame holds.
    enum Kind: UInt16 {
        /// `SM`
        case manifest = 0x534D
        /// `SD`
        case details = 0x5344
        /// `SC`
        case catalog = 0x5343
        /// `SW`
        case walIndex = 0x5357
    }

    private static let headerByteCount = 8

    /// A writer that has written the header.
    static func writer(_ kind: Kind, version: UInt16 = 1, capacity: Int) -> ByteWriter {
        var writer = ByteWriter(capacity: headerByteCount + capacity)
        writer.write(kind.rawValue)
        writer.write(version)
        writer.write(UInt32(0))
        return writer
    }

    /// The bytes with their checksum.
    static func seal(_ writer: consuming ByteWriter) -> [UInt8] {
        var buffer = writer.intoBuffer()
        let checksum = CRC32C.checksum(buffer.bytes.extracting(headerByteCount...))
        buffer.overwrite(at: 4, with: checksum)
        return unsafe buffer.bytes.withUnsafeBytes { unsafe Array($0) }
    }

    /// Reads the header and returns the version; the reader has failed unless the bytes are whole and of this kind.
    @discardableResult
    static func open(
        _ kind: Kind, upTo newest: UInt16 = 1, _ reader: inout ByteReader, of bytes: RawSpan
    ) -> UInt16 {
        let found = reader.read(UInt16.self)
        let version = reader.read(UInt16.self)
        let checksum = reader.read(UInt32.self)
        if found != kind.rawValue || !(1...newest ~= version) || reader.failed
            || checksum != CRC32C.checksum(bytes.extracting(headerByteCount...))
        {
            reader.fail()
        }
        return version
    }
}
