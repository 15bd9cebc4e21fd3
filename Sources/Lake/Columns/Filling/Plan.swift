import Bytes
import Parquet
import SchemaCore
import SchemaFormats

/// A schema or a mode, compiled for the columns of one table.
struct Plan {
    let format: Source.Format
    private let decodeText: Source.TextDecoder?
    /// The last is that of the root.
    private let steps: [Step]
    private let texts: [UInt8]

    /// Nil if the table must evolve first.
    ///
    /// Throws if it cannot.
    init?(_ source: Source, for part: RecordPart, in table: TableColumns) throws(SchemaError) {
        var (root, list) = (source.root, source.steps)
        guard try table.placing(&root, of: part) == table else { return nil }
        list.compile(root, columns: table[part], leaves: table.leaves(of: part))
        (format, steps, texts) = (source.format, list.steps, list.texts)
        decodeText = source.decodeText
    }

    /// About the memory that it takes.
    var byteCount: Int { steps.count * MemoryLayout<Step>.stride + texts.count }

    /// Gives each leaf of the key or the value its cells.
    ///
    /// After an error some leaves have theirs.
    @inline(__always) func fill(_ payload: RawSpan, _ cells: inout Cells) throws(DataError) {
        let (steps, texts) = (steps.span, unsafe texts.span.bytes)
        var root = steps.count &- 1
        if steps[root].action == .whole {
            cells.nulls(steps[root].absent, of: steps, 0)
            root = steps[root].parts.lowerBound
        }
        cells.begin(payloadOf: payload.byteCount)
        switch format {
        case .plain: try Self.fill(steps[root], with: payload, &cells)
        case .avro:
            var filler = AvroFiller(payload, steps: steps, texts: texts, decodeText: decodeText)
            try filler.fill(root, &cells)
        case .protobuf:
            try ProtobufFiller(payload, steps: steps, texts: texts, decodeText: decodeText).fill(
                root, &cells)
        case .json:
            var filler = JSONFiller(try JSONScanner(payload), steps: steps, texts: texts)
            try filler.fill(root, &cells)
        }
    }

    private static func fill(_ step: Step, with payload: RawSpan, _ cells: inout Cells)
        throws(DataError)
    {
        switch step.action {
        case .json:
            var scanner = try JSONScanner(payload)
            try scanner.value()
            try scanner.finish()
            cells.rows.append(payload, to: step.leaf)
        case .variant:
            try cells.variant.encode(payload)
            cells.rows.append(cells.variant.metadata, to: step.leaf)
            cells.rows.append(cells.variant.value, to: step.leaf + 1)
            cells.isLossy = cells.variant.isLossy
        default: try cells.string(payload, step.leaf, 0)
        }
    }
}
