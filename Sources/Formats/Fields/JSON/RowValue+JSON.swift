package import Avro
package import Encoding
package import Parquet
import SchemaCore

/// A row's values as text, in the forms of a printed record.
extension RowValue {
    /// The parts of a struct, a list or a map.
    package var parts: [RowValue] { if case .group(let parts) = self { parts } else { [] } }
    /// Nil unless it is bytes or a text.
    package var bytes: [UInt8]? { if case .bytes(let bytes) = self { bytes } else { nil } }
    /// Nil unless it is a whole number, a boolean or a time.
    package var integer: Int64? { if case .integer(let number) = self { number } else { nil } }

    /// Its JSON, or the characters of a string.
    package func text(in column: Column) -> [UInt8] {
        if let bytes, column.kind == .string || column.kind == .json { return bytes }
        let json = json(in: column)
        return Array((json.string ?? json.text).utf8)
    }

    /// The fields of a struct that are not null; a former column counts only if no other has its field.
    package func members(in columns: [Column]) -> [(String, JSON)] {
        var keys: Set<[UInt8]?> = []
        return zip(parts, columns).flatMap { value, column -> [(String, JSON)] in
            guard value != .null, keys.insert(column.keys.first).inserted || !column.isFormer else {
                return []
            }
            guard column.kind != .extra else {
                return (try? JSON.read(value.bytes ?? [], numbers: .exact))?.members ?? []
            }
            return [
                (String(decoding: column.keys.first ?? [], as: UTF8.self), value.json(in: column))
            ]
        }
    }

    /// The format in which each kind of time is printed.
    package static let timeFormats: [Column.Kind: TimeFormat] = [
        .date: .date, .timestamp: .localMicros, .timestamptz: .timestampMicros,
        .timeMillis: .timeMillis,
        .timeMicros: .timeMicros, .timestampNanos: .timestampNanos, .localNanos: .localNanos,
    ]

    /// Its value as a printed record has it; a nested text in JSON is kept as it is.
    package func json(in column: Column) -> JSON {
        var writer = JSONWriter()
        switch (self, column.kind) {
        case (.null, _): return .null
        case (.integer(let number), let kind):
            guard let format = Self.timeFormats[kind] else {
                return kind == .boolean ? .bool(number != 0) : .int(number)
            }
            format.write(number, to: &writer)
        case (.floating(let number), .float): writer.write(float: Float(number))
        case (.floating(let number), _): writer.write(double: number)
        case (.bytes(let bytes), .binary): return .string(Base64.text(bytes))
        case (.bytes(let bytes), let kind):
            guard case .decimal(_, let scale) = column.field.type else {
                let text = String(decoding: bytes, as: UTF8.self)
                // A decimal is printed as it is, which JSON text needs too.
                return kind == .string ? .string(text) : .decimal(text)
            }
            DecimalNumber.write(unsafe bytes.span.bytes, precision: .max, scale: scale, to: &writer)
        case (.group(let parts), .variant):
            return .decimal(
                Variant(metadata: parts[0].bytes ?? [], value: parts[1].bytes ?? [])
                    .text(isOwn: column.parts.isEmpty))
        case (.group(let parts), .list): return .array(parts.map { $0.json(in: column.parts[0]) })
        case (.group(let parts), .map):
            return .object(
                stride(from: 0, to: parts.count, by: 2).map { index in
                    let key = String(
                        decoding: parts[index].text(in: column.parts[0]), as: UTF8.self)
                    return (key, parts[index + 1].json(in: column.parts[1]))
                })
        case (.group, .union): return members(in: column.parts).first?.1 ?? .null
        case (.group, _): return .object(members(in: column.parts))
        }
        let text = writer.text
        return text.first == "\"" ? .string(String(text.dropFirst().dropLast())) : .decimal(text)
    }
}
