package import Avro
package import Bytes
package import Encoding
import KafkaProtocol
import SchemaCore

/// Writes an object container file of Avro, with the codec deflate.
///
/// It holds the compressed blocks, and one block that is not yet compressed.
package struct AvroFileWriter {
    /// The uncompressed size at which a block ends, which bounds the writer's buffer.
    private static let blockSize: Int = 64 << 10

    private let schema: AvroSchema
    private let marker: [UInt8]
    private var file: [UInt8] = ContainerForm.magic
    private var block: [UInt8] = []
    private var valuesInBlock: Int64 = 0

    /// Begins a file.
    ///
    /// The schema must be valid; `marker` separates the blocks, and should be random.
    package init(schema text: JSON, metadata: [(String, String)] = [], marker: Uuid) {
        let text = text.text
        schema = AvroSchema(own: text)
        self.marker = [marker.high, marker.low].flatMap { half in
            (0..<8).map { UInt8(truncatingIfNeeded: half >> (8 * $0)) }
        }
        let pairs = [("avro.schema", text), ("avro.codec", "deflate")] + metadata
        ContainerForm.metadata.append(.record(pairs.map { ($0.0, .string($0.1)) }), to: &file)
        file += self.marker
    }

    /// About how large the file is so far.
    package var byteCount: Int { file.count + block.count / 4 }

    /// Appends a value, which must fit the schema.
    package mutating func append(_ value: AvroValue) {
        schema.append(value, to: &block)
        valuesInBlock += 1
        if block.count >= Self.blockSize { endBlock() }
    }

    /// The whole file.
    package mutating func finish() -> [UInt8] {
        if valuesInBlock > 0 { endBlock() }
        return file
    }

    private mutating func endBlock() {
        let data = AvroValue.bytes(Deflate.compressed(block))
        ContainerForm.block.append(
            .record([("count", .long(valuesInBlock)), ("data", data), ("marker", .bytes(marker))]),
            to: &file)
        block = []
        valuesInBlock = 0
    }
}

/// Reads an object container file of Avro, one block at a time.
package struct AvroFileReader {
    /// The maximum size of a decompressed block, so that a damaged file cannot exhaust memory.
    private static let maxBlockBytes: Int = 64 << 20

    private let name: String
    private let file: [UInt8]
    private let schema: AvroSchema
    private let codec: BlockCodec
    private let marker: [UInt8]
    private var position: Int
    private var block: [UInt8] = []
    private var positionInBlock: Int = 0
    private var valuesInBlock: Int64 = 0

    /// Reads the header.
    ///
    /// Errors begin with `name`.
    package init(_ file: [UInt8], name: String) throws(TableError) {
        var position = ContainerForm.magic.count
        guard file.starts(with: ContainerForm.magic),
            let metadata = try? ContainerForm.metadata.value(in: file, at: &position),
            let text = metadata["avro.schema"].string,
            let schema = try? AvroSchema(parsing: text, references: []), file.count >= position + 16
        else { throw .unreadable("\(name) is no Avro file") }
        let word = metadata["avro.codec"].string ?? "null"
        guard let codec = BlockCodec(rawValue: word) else {
            throw .unreadable("\(name) has the codec \(word), which Strom does not read")
        }
        self.name = name
        self.file = file
        self.schema = schema
        self.codec = codec
        marker = Array(file[position..<position + 16])
        self.position = position + 16
    }

    /// The next value; nil at the end of the file.
    package mutating func next() throws(TableError) -> AvroValue? {
        while valuesInBlock == 0 {
            guard position < file.count else { return nil }
            try beginBlock()
        }
        valuesInBlock -= 1
        do throws(DataError) {
            return try schema.value(in: block, at: &positionInBlock)
        } catch {
            throw .unreadable("\(name) is damaged: \(error)")
        }
    }

    private mutating func beginBlock() throws(TableError) {
        guard let stored = try? ContainerForm.block.value(in: file, at: &position),
            stored["marker"].bytes == marker, let data = stored["data"].bytes,
            let bytes = codec.expanded(data, limit: Self.maxBlockBytes),
            let count = stored["count"].long, 0...Int64(bytes.count) ~= count
        else { throw .unreadable("\(name) has a damaged block") }
        block = bytes
        positionInBlock = 0
        valuesInBlock = count
    }
}

/// How other writers may compress the blocks.
private enum BlockCodec: String {
    case null, deflate, snappy, zstandard

    func expanded(_ data: [UInt8], limit: Int) -> [UInt8]? {
        guard self != .null else { return data }
        guard self != .deflate else { return Deflate.expanded(data, limit: limit) }
        var buffer = ByteBuffer()
        do {
            // A block of snappy ends with a checksum.
            try Decompression.expand(
                unsafe data.span.bytes.extracting(droppingLast: self == .snappy ? 4 : 0),
                codec: self == .snappy ? .snappy : .zstd, limit: limit, into: &buffer)
        } catch {
            return nil
        }
        return unsafe buffer.bytes.withUnsafeBytes { unsafe [UInt8]($0) }
    }
}

/// The parts of a container file, described in Avro's own terms.
private enum ContainerForm {
    static let magic: [UInt8] = Array("Obj\u{1}".utf8)
    static let metadata: AvroSchema = AvroSchema(own: #"{"type":"map","values":"bytes"}"#)
    static let block: AvroSchema = AvroSchema(
        own: """
            {"type":"record","name":"block","fields":[{"name":"count","type":"long"},\
            {"name":"data","type":"bytes"},\
            {"name":"marker","type":{"type":"fixed","name":"marker","size":16}}]}
            """)
}

extension AvroSchema {
    /// A schema that Strom has made, and that is therefore valid.
    init(own text: String) {
        do throws(SchemaError) {
            try self.init(parsing: text, references: [])
        } catch {
            preconditionFailure("a schema of Strom's own is invalid: \(error)")
        }
    }
}
