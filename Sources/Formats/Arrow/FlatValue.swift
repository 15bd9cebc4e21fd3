import Bytes

/// A value of FlatBuffers, in which Arrow describes its schemas and batches.
///
/// References point forward, so a value is written before those inside it. Each field of a table takes eight bytes: that
/// aligns them all, and a little-endian number is then right whatever its declared size.
enum FlatValue {
    case number(Int)
    case text(String)
    /// The fields in the order of their declaration; nil leaves one out.
    case table([FlatValue?])
    case tables([FlatValue])
    /// A vector of structs of two 64-bit numbers.
    case pairs([(Int, Int)])

    /// Appends it as the root of a buffer; `bytes` must end at a multiple of eight, and does so again afterwards.
    func append(asRootTo bytes: inout ByteBuffer) {
        bytes.append(Int32(0))
        append(to: &bytes, referredFrom: bytes.count - 4)
        bytes.pad()
    }

    private func append(to bytes: inout ByteBuffer, referredFrom slot: Int) {
        func begin(with word: Int) {
            bytes.pad(to: 4)
            bytes.overwrite(at: slot, with: Int32(bytes.count - slot).byteSwapped)
            bytes.append(Int32(word).byteSwapped)
        }
        switch self {
        case .number(let number): bytes.overwrite(at: slot, with: Int64(number).byteSwapped)
        case .text(let text):
            begin(with: text.utf8.count)
            for byte in text.utf8 + [0] { bytes.append(byte) }
        case .pairs(let pairs):
            begin(with: pairs.count)
            for number in pairs.flatMap({ [$0, $1] }) { bytes.append(Int64(number).byteSwapped) }
        case .tables(let tables):
            begin(with: tables.count)
            Self.append(tables, slotBytes: 4, to: &bytes)
        case .table(let fields):
            bytes.pad()
            let vtable: Int = bytes.count
            let places: [Int] = fields.indices.map { fields[$0] == nil ? 0 : 4 + 8 * $0 }
            for number in [4 + 2 * fields.count, 4 + 8 * fields.count] + places {
                bytes.append(UInt16(number).byteSwapped)
            }
            bytes.pad(to: 4)
            begin(with: bytes.count - vtable)
            Self.append(fields, slotBytes: 8, to: &bytes)
        }
    }

    private static func append(_ values: [FlatValue?], slotBytes: Int, to bytes: inout ByteBuffer) {
        let first: Int = bytes.count
        for _ in 0..<values.count * slotBytes / 4 { bytes.append(Int32(0)) }
        for (index, value) in values.enumerated() {
            value?.append(to: &bytes, referredFrom: first + index * slotBytes)
        }
    }
}

extension ByteBuffer {
    /// Appends zeros until the size leaves this remainder when it is divided by eight.
    mutating func pad(to remainder: Int = 0) {
        while count % 8 != remainder { append(UInt8(0)) }
    }
}
