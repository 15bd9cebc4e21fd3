import Bytes
import Encoding
package import SchemaCore

/// A column that holds a default in the rows of a schema that is older than its field.
package struct ColumnDefault {
    package let id: Int
    package let leaves: Range<Int>
    /// The definition level of the null in whose place it stands.
    package let definition: Int
    let step: Int
}

/// A schema or a mode, compiled for the columns of one table or for some paths.
///
/// Names, types and Parquet levels are resolved once, into a flat list of `Step` values. A column decoder for
/// the payload's format then follows the steps and appends directly to the column buffers. No tree of
/// values is built for a record.
package final class Plan {
    package let format: Source.Format
    package let defaults: [ColumnDefault]
    /// The fields of the row in a change event, in the order of the source table; empty unless it unwraps.
    package private(set) var layout: [SourceColumn] = []
    /// The last is that of the root.
    let steps: [Step]
    let texts: [UInt8]
    private let labels: [Int]
    private let printers: [MappedSchema.Printer]
    private let program: Program

    /// Compiles a source whose fields `Evolution` has placed in these columns; with `only`, it fills those with these ids.
    package convenience init(
        _ source: Source, columns: [Column], leaves: Range<Int>, only wanted: Set<Int>? = nil
    ) {
        self.init(
            StepList(source, columns: columns, leaves: leaves, only: wanted),
            source.schema?.format ?? .plain)
        if source.envelope != nil { layout = source.root.parts.map(SourceColumn.init) }
    }

    /// Compiles a plan that fills nothing, and only checks that payloads fit a schema.
    package convenience init(checking schema: any Schema) throws(SchemaError) {
        let mapped = MappedSchema(schema, version: .first)
        self.init(try mapped.field(mapped.root(message: []), .reading), of: mapped)
    }

    /// Compiles a field that fills no columns.
    convenience init(_ field: SourceField, of schema: MappedSchema) {
        self.init(StepList(field, of: schema), schema.format)
    }

    private init(_ list: StepList, _ format: Source.Format) {
        self.format = format
        defaults = list.defaults
        steps = list.steps
        texts = list.texts
        labels = list.labels
        printers = list.printers
        program = Program(
            format: format, steps: list.steps, texts: list.texts, printers: list.printers)
    }

    /// About the memory that it takes.
    package var byteCount: Int { steps.count * MemoryLayout<Step>.stride + texts.count }

    /// Whether a JSON Schema gives 32 bits to the integers of a leaf.
    package func hasShortIntegers(in leaf: Int) -> Bool {
        steps.contains { $0.leaf == leaf && $0.action == .long && $0.isShort }
    }

    /// The letter of the unwrapped change event that was filled last, or 0, and whether it had a row.
    package func change(in cells: borrowing Cells) -> (op: UInt8, hasRow: Bool) {
        (cells.tape.bytes.count == 1 ? cells.tape.bytes.bytes[at: 0] : 0, cells.hasRow)
    }

    /// Whether an Avro payload is null in the place of the record whose fields are the columns.
    package func isNull(_ payload: RawSpan) -> Bool {
        // Avro writes the number of a branch in zigzag encoding, which doubles it.
        payload.byteCount == 1 && Int(payload[at: 0]) == 2 * steps[steps.count - 1].nullBranch
    }

    /// Appends one of its defaults to the leaves of that column.
    package func fill(_ value: ColumnDefault, repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let (steps, texts, printers) = (steps, texts, printers)
        let bytes = unsafe texts.span.bytes
        cells.begin(payloadOf: texts.count)
        try AvroColumnDecoder(bytes, steps: steps.span, texts: bytes, printers: printers.span)
            .fill(default: value.step, repetition, &cells)
    }

    @inline(__always) func has(_ position: Int, among range: Range<Int>) -> Bool {
        for index in range where labels[index] == position { return true }
        return false
    }

    /// Appends the JSON of a step's value.
    func print(_ bytes: RawSpan, _ step: Step, to writer: inout JSONWriter) throws(DataError) {
        _ = try printers[step.printer](step.type, bytes, writer.room, &writer)
    }

    /// Decodes a payload into the leaves of the key or the value.
    ///
    /// After an error some leaves have cells already, and the caller must discard them.
    package func fill(_ payload: RawSpan, _ cells: inout Cells) throws(DataError) {
        try program.fill(payload, &cells)
    }
}

/// What a column decoder needs of a plan; it cannot be copied, so that running it retains no array.
private struct Program: ~Copyable {
    let format: Source.Format
    let steps: [Step]
    let texts: [UInt8]
    let printers: [MappedSchema.Printer]

    @inline(never) func fill(_ payload: RawSpan, _ cells: inout Cells) throws(DataError) {
        let steps = steps.span
        let texts = unsafe texts.span.bytes
        let printers = printers.span
        var root = steps.count &- 1
        if steps[root].action == .whole {
            cells.end(root, of: steps, 0)
            root = steps[root].parts.lowerBound
        }
        cells.begin(payloadOf: payload.byteCount)
        switch format {
        case .plain: try Self.fill(steps[root], with: payload, &cells)
        case .avro:
            var decoder = AvroColumnDecoder(payload, steps: steps, texts: texts, printers: printers)
            try decoder.fill(root, &cells)
        case .protobuf:
            try ProtobufColumnDecoder(payload, steps: steps, texts: texts, printers: printers).fill(
                root, &cells)
        case .json:
            var decoder = JSONColumnDecoder(JSONScanner(payload), steps: steps, texts: texts)
            try decoder.fill(root, &cells)
        }
    }

    private static func fill(_ step: Step, with payload: RawSpan, _ cells: inout Cells)
        throws(DataError)
    {
        switch step.action {
        case .json:
            var scanner = JSONScanner(payload)
            scanner.value()
            if !scanner.finish() { try scanner.check() }
            cells.put(payload.extracting(droppingFirst: payload.endOfByteOrderMark), step.leaf, 0)
        case .variant:
            try cells.variant.encode(payload)
            guard step.leaf >= 0 else { return }
            cells.rows.append(cells.variant.metadata, to: step.leaf)
            cells.rows.append(cells.variant.value, to: step.leaf + 1)
            cells.isLossy = cells.variant.isLossy
        default: try cells.string(payload, step.leaf, 0)
        }
    }
}
