import Configuration
import Encoding
import Fields
import KafkaProtocol
import SchemaCore
import SchemaFormats

/// Reads from a change or a row, in any format, whether it is a delete and what its version is.
struct ChangeReader {
    /// What the engine `versioned` knows of a change or a row.
    struct Versioned {
        var isDelete: Bool
        /// Nil if it is null, or if a delete does not tell it.
        var version: Quantity?
        /// Whether the version belongs to Debezium's event, such as `source.lsn`, and not to the row in it.
        var isOfEvent: Bool = false
    }

    private enum Path: Int {
        case operation, given, after, before
    }

    private let unwraps: Bool
    /// Whether the path of the version begins with Debezium's `after`.
    private var isInRow: Bool = false
    private let reader: FieldReader

    init(for engine: MergeEngine, unwraps: Bool, _ schemas: ValueSchemas) {
        self.unwraps = unwraps
        var paths: [[String]] = [["op"]]
        if case .versioned(let path) = engine {
            isInRow = unwraps && path.count > 1 && path[0] == "after"
            let inRow: ArraySlice<String> = path.dropFirst(isInRow ? 1 : 0)
            paths += [path] + (unwraps ? [["after"] + inRow, ["before"] + inRow] : [])
        }
        reader = FieldReader(
            paths.map { $0.map { .member(Array($0.utf8)) } }, of: .value, supplier: schemas)
    }

    /// Whether it is a tombstone, or Debezium's event for a delete.
    func isDelete(_ row: MergedRow) throws -> Bool {
        guard unwraps, let value = row.value else { return row.value == nil }
        return try unsafe read(value.span.bytes, of: row)
    }

    func versioned(_ row: MergedRow) throws -> Versioned {
        guard let value = row.value else { return Versioned(isDelete: true) }
        let bytes: RawSpan = unsafe value.span.bytes
        let isDelete: Bool = try read(bytes, of: row)
        if !isInRow, let version = quantity(at: .given, in: bytes) {
            return Versioned(isDelete: isDelete, version: version, isOfEvent: unwraps)
        }
        guard !isDelete else {
            // Unless the database logs whole old rows, `before` has null or zero in all columns but those of the key.
            let version: Quantity? = quantity(at: .before, in: bytes) ?? nil
            return Versioned(isDelete: true, version: version?.isZero == true ? nil : version)
        }
        guard unwraps, let version = quantity(at: .after, in: bytes) else {
            throw DataError(.noVersion)
        }
        return Versioned(isDelete: false, version: version)
    }

    /// Lets the reader find its fields in a value, and returns whether that is Debezium's event for a delete.
    private func read(_ value: RawSpan, of row: MergedRow) throws -> Bool {
        let header: [UInt8] = row.schemaHeader ?? []
        let outcome: FieldReader.Outcome =
            header.isEmpty
            ? try reader.read(value, header: nil)
            : try unsafe reader.read(value, header: header.span.bytes)
        switch outcome {
        case .bad(let error), .unproven(let error): throw error
        case .plain, .decoded: break
        }
        return unwraps
            && reader.any(Path.operation.rawValue, in: value) { operation in
                reader.test(operation, as: .text) { $0.byteCount == 1 && $0.has("d", at: 0) }
            }
    }

    /// Returns nil if the path leads to nothing that can be compared, and an inner nil if it leads to null.
    private func quantity(at path: Path, in bytes: RawSpan) -> Quantity?? {
        var result: Quantity??
        _ = reader.any(path.rawValue, in: bytes) { found in
            switch found.content {
            case .null: result = .some(nil)
            case .integer(let number): result = .exact(DecimalNumber(Int128(number)))
            case .floating(let number): result = .floating(number)
            case .instant(let time): result = .time(time)
            case .timeOfDay(let time): result = .exact(DecimalNumber(time))
            case .number, .string:
                let isText: Bool = found.content == .string
                _ = reader.test(found, as: .typed) { text in
                    if let quantity = isText
                        ? Quantity(text: text.array) : Quantity(number: text)
                    {
                        result = quantity
                    }
                    return true
                }
            case .binary, .boolean, .unfit, .container: break
            }
            return true
        }
        return result
    }
}
