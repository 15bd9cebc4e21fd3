import Configuration
import Encoding
import Filtering
package import KafkaClient
package import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats

/// How a key or a value is represented in JSON.
package enum PartEncoding: String, Sendable {
    case text, json, base64, schema
}

/// Writes records as the HTTP API shows them, each on one line.
///
/// ``RecordReader`` reads them again.
package final class RecordWriter {
    /// What is shown of a record.
    package struct Style {
        /// The encoding of keys; nil chooses the first one that fits the bytes.
        package var keyEncoding: PartEncoding?
        package var valueEncoding: PartEncoding?
        /// A key, a value, a field, and all headers together are cut after so many bytes.
        package var previewBytes: Int = 1 << 40

        package init() {}
    }

    private let decoder: MaskingDecoder
    private let style: Style
    private var output: [UInt8] = []
    private var masked: [JSON] = []
    private var truncated: [JSON] = []

    package init(_ decoder: MaskingDecoder, _ style: Style) {
        self.decoder = decoder
        self.style = style
    }

    /// The JSON of a record.
    package func text(
        of record: borrowing Record, at place: RecordPosition, in partition: Int32
    ) throws -> [UInt8] {
        defer {
            output = []
            masked = []
            truncated = []
        }
        output.reserveCapacity(256)
        add("{\"partition\":\(partition)")
        write("offset", JSON(place.offset.rawValue))
        write("timestamp", JSON(place.timestamp))
        if let mark = place.uncommitted { write("transaction", .string(mark.rawValue)) }
        try decoder.loadHeaders(of: record)
        if let fields = decoder.options.fields {
            try write(fields, of: record, (partition, place.offset.rawValue, place.timestamp))
        } else {
            try write(decoder.key, of: record, as: style.keyEncoding)
            try write(decoder.value, of: record, as: style.valueEncoding)
            try writeHeaders()
        }
        if decoder.hidesHeader { masked.append("headers") }
        if !masked.isEmpty { write("masked", .array(masked)) }
        if !truncated.isEmpty { write("truncated", .array(truncated)) }
        output += "}".utf8
        return output
    }

    private func write(_ list: FieldList, of record: borrowing Record, _ facts: RecordView.Facts)
        throws
    {
        for part in [decoder.key, decoder.value] { try part.read(record, needsText: false) }
        let (json, isCut) = try decoder.fields(
            list, facts, key: record.key, value: record.value, limit: style.previewBytes)
        write("fields", json)
        if isCut { truncated.append("fields") }
        for part in [decoder.key, decoder.value] { noteFlaws(of: part) }
    }

    private func noteFlaws(of part: MaskingPartDecoder) {
        if let error = part.decodingError {
            write(
                part.part.rawValue + "Error", part.mask == nil ? "\(error)" : "it cannot be decoded"
            )
        }
        if part.masking != .untouched { masked.append(.string(part.part.rawValue)) }
    }

    private func write(
        _ part: MaskingPartDecoder, of record: borrowing Record, as asked: PartEncoding?
    )
        throws
    {
        let name = part.part.rawValue
        guard let stored = record.bytes(of: part.part) else {
            for suffix in ["", "Encoding", "Size"] { write(name + suffix, .null) }
            return
        }
        if part.mask == nil, let asked, asked != .schema {
            try write(name, stored, stored: stored, as: asked)
            return write(name + "Size", JSON(stored.byteCount))
        }
        do {
            try part.read(record, needsText: true)
        } catch let error as RegistryError {
            // No filter depends on this part, so the record is shown although the registry is unavailable.
            try part.leaveUndecoded(stored, because: DataError(error.description))
        }
        try part.withText(of: stored) { shown in
            if let format = part.format { return try write(key: shown, in: format) }
            // Stored bytes can have more in them than decoding shows, such as a field that is sent twice.
            let isOpen = part.mask == nil || (part.masking == .untouched && part.frame == nil)
            try write(
                name, shown, stored: isOpen ? stored : nil, as: part.frame == nil ? nil : .schema)
        }
        write(name + "Size", part.masking == .untouched ? JSON(stored.byteCount) : .null)
        if let frame = part.frame { write(part.part.schemaField, frame.json) }
        noteFlaws(of: part)
    }

    private func write(key json: RawSpan, in format: KeyFormat) throws {
        begin("key")
        let count =
            format == .hex ? min(json.byteCount, style.previewBytes / 2 * 2 + 2) : json.byteCount
        if count < json.byteCount { truncated.append("key") }
        try reserve(count)
        // The last byte is the closing quotation mark of what is cut.
        output.add(json.extracting(first: count - 1))
        output.add(json.extracting(last: 1))
        write("keyEncoding", .string(format.rawValue))
    }

    private func write(_ name: String, _ shown: RawSpan, stored: RawSpan?, as asked: PartEncoding?)
        throws
    {
        begin(name)
        let isCut = max(shown.byteCount, stored?.byteCount ?? 0) > style.previewBytes
        if isCut { truncated.append(.string(name)) }
        guard !isCut, let json = Self.json(shown, asked) else {
            let text = shown.characters(upTo: style.previewBytes)
            let isText = asked != .base64 && text.isUTF8 && (asked == .text || !text.looksBinary)
            try quote(isText ? text : shown.extracting(first: style.previewBytes), asText: isText)
            return write(name + "Encoding", isText ? "text" : "base64")
        }
        try reserve(shown.byteCount)
        JSONText.forEachPiece(of: shown) { output.add($0) }
        write(name + "Encoding", asked == .schema ? "schema" : "json")
        guard asked == .schema || !json.isCompact, let stored else { return }
        output += ",\"\(name)Original\":".utf8
        try quote(stored, asText: false)
    }

    /// Nil unless the bytes are shown as JSON.
    ///
    /// The text `null` is not, because it would become a tombstone, and neither is text with a byte order mark.
    private static func json(_ bytes: RawSpan, _ asked: PartEncoding?) -> JSONText? {
        guard asked != .text, asked != .base64, bytes.endOfByteOrderMark == 0,
            let json = JSONText(bytes)
        else { return nil }
        return json.isContainer || asked == .schema || (asked == .json && !json.isNull) ? json : nil
    }

    private func writeHeaders() throws {
        let headers = decoder.headers
        try decoder.memory.need(
            output.count + 16 * min(style.previewBytes, headers.byteCount + 16 * headers.count),
            for: .record)
        var listed: [JSON] = []
        var room = style.previewBytes
        for index in 0..<headers.count where room >= 0 {
            _ = headers.test(index) { name, value in
                let text = String(decoding: name.characters(upTo: room).array, as: UTF8.self)
                listed.append(JSON(header: text, value?.characters(upTo: room).array))
                room -= max(8, name.byteCount + (value?.byteCount ?? 0))
                return true
            }
        }
        write("headers", .array(listed))
        if room < 0 { truncated.append("headers") }
    }

    private func write(_ name: String, _ value: JSON) {
        begin(name)
        add(value.text)
    }

    private func begin(_ name: String) {
        add(",\"")
        add(name)
        add("\":")
    }

    private func add(_ text: String) {
        var text = text
        text.withUTF8 { unsafe output.append(contentsOf: $0) }
    }

    /// Writes bytes as a JSON string in pieces, so that a large value is in memory only once.
    ///
    /// The size of a piece is a multiple of 3, so that base64 has no padding between pieces.
    private func quote(_ bytes: RawSpan, asText: Bool) throws {
        try reserve(asText ? bytes.quotedCount : bytes.byteCount / 3 * 4)
        output += "\"".utf8
        var writer = JSONWriter()
        var done = 0
        while done < bytes.byteCount {
            let rest = bytes.extracting(droppingFirst: done)
            let piece = asText ? rest.characters(upTo: 3072) : rest.extracting(first: 3072)
            writer.removeAll()
            if asText { try writer.write(utf8: piece) } else { writer.write(base64: piece) }
            output.add(writer.bytes.extracting(1..<writer.count - 1))
            done += piece.byteCount
        }
        output += "\"".utf8
    }

    private func reserve(_ byteCount: Int) throws {
        try decoder.memory.need(2 * output.count + byteCount, for: .record)
        output.reserveCapacity(output.count + byteCount + byteCount / 16 + 128)
    }
}

extension JSON {
    /// A header, as `{"name":"a","value":"b"}`.
    init(header name: String, _ value: [UInt8]?) {
        self = .object([("name", .string(name)), Self.member("value", value)])
    }

    /// A member with bytes; those that are not UTF-8 are in base64, and the name then ends with 64.
    private static func member(_ name: String, _ bytes: [UInt8]?) -> (String, JSON) {
        guard let bytes else { return (name, .null) }
        guard let text = String(validating: bytes, as: UTF8.self) else {
            return (name + "64", .string(Base64.text(bytes)))
        }
        return (name, .string(text))
    }
}
