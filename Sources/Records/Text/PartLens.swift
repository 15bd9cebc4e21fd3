import Bytes
import Filtering
import KafkaClient
import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats

/// Shows the key or the value of one record after the other, decoded and masked.
final class PartLens {
    let part: RecordPart
    let mask: Mask?
    /// The schema by which the present record is decoded, or why it is not.
    private(set) var frame: SchemaFrame?
    private(set) var flaw: (any Error)?
    private(set) var masking: Mask.Outcome = .untouched
    private let decoder: PartDecoder
    private let headerName: [UInt8]
    private let memory: MemoryMarks
    private var buffers: Buffers = Buffers()

    private struct Buffers: ~Copyable {
        var decoded: JSONWriter = JSONWriter()
        var masked: ByteBuffer = ByteBuffer()
    }

    init(
        _ part: RecordPart, of topic: String, _ mask: Mask?, _ catalog: SchemaCatalog,
        _ memory: MemoryMarks
    ) {
        (self.part, self.mask, self.memory) = (part, mask, memory)
        decoder = PartDecoder(part, of: topic, catalog, checksJSON: false)
        headerName = Array(part.header.utf8)
    }

    /// Gives `body` what may be seen of the part; nothing unless it `isWanted`.
    func show(
        _ record: borrowing Record, isWanted: Bool = true, _ body: (RawSpan?) throws -> Void
    ) throws {
        (frame, flaw, masking) = (nil, nil, .untouched)
        guard isWanted, let stored = record.bytes(of: part) else { return try body(nil) }
        var header: [UInt8]?
        if record.headerCount > 0 {
            record.forEachHeader { if $0.name.equals(headerName) { header = $0.value?.array } }
        }
        try show(stored, header, &buffers, body)
    }

    private func show(
        _ stored: RawSpan, _ header: [UInt8]?, _ buffers: inout Buffers,
        _ body: (RawSpan?) throws -> Void
    ) throws {
        if header != nil || (!stored.isEmpty && stored.integer(at: 0, as: UInt8.self) == 0) {
            try decode(stored, header, into: &buffers.decoded)
        }
        guard frame != nil else { return try show(stored, &buffers.masked, body) }
        try show(buffers.decoded, &buffers.masked, body)
    }

    /// A few bytes can be decoded to many, so the room grows by steps.
    private func decode(_ stored: RawSpan, _ header: [UInt8]?, into writer: inout JSONWriter) throws
    {
        writer.room = min(SchemaLimits.decodedSize, (256 << 10) + stored.byteCount)
        while true {
            try memory.need(2 * writer.room, for: part == .key ? .key : .value)
            writer.removeAll()
            do {
                return frame = try decoder.decode(stored, header: header, into: &writer)
            } catch {
                guard writer.count > writer.room, writer.room < SchemaLimits.decodedSize else {
                    return flaw = error
                }
                writer.room = min(SchemaLimits.decodedSize, 4 * writer.room)
            }
        }
    }

    private func show(
        _ decoded: borrowing JSONWriter, _ masked: inout ByteBuffer,
        _ body: (RawSpan?) throws -> Void
    ) throws {
        try show(decoded.bytes, &masked, body)
    }

    private func show(
        _ text: RawSpan, _ masked: inout ByteBuffer, _ body: (RawSpan?) throws -> Void
    ) throws {
        guard let mask else { return try body(text) }
        try memory.need((frame == nil ? 2 : 4) * text.byteCount, for: part == .key ? .key : .value)
        masking =
            flaw == nil ? mask.apply(to: text, isDecoded: frame != nil, into: &masked) : .hidden
        switch masking {
        case .untouched: try body(text)
        case .changed: try body(masked.bytes)
        case .hidden:
            frame = nil
            let placeholder = Mask.placeholder
            try body(unsafe placeholder.span.bytes)
        }
    }

    /// Throws if the part is not decoded only for now; a filter would miss the record.
    func checkRegistry() throws(RegistryError) {
        guard let flaw, let error = flaw as? RegistryError else { return }
        guard case .unusable = error else { throw error }
    }
}
