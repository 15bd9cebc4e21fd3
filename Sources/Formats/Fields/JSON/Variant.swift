import Avro
import Encoding
import SchemaCore

/// A Variant as `VariantEncoder` writes it; other types and damaged parts read as null.
struct Variant {
    let metadata: [UInt8]
    let value: [UInt8]

    /// Valid JSON nests no deeper.
    private static let maxDepth: Int = 128

    func json(at start: Int = 0, depth: Int = 0) -> JSON {
        let header = value.number(at: start, 1) >> 2
        switch (value.number(at: start, 1) & 3, header) {
        case (0, 1...2): return .bool(header == 1)
        case (0, 3...6):
            let unused = 64 - (8 << (header - 3))
            return .int(Int64(value.number(at: start + 1, 8) << unused) >> unused)
        case (0, 7):
            return .double(
                Double(bitPattern: UInt64(truncatingIfNeeded: value.number(at: start + 1, 8))))
        case (0, 10):
            var writer = JSONWriter()
            let digits: [UInt8] = value.dropFirst(start + 2).prefix(16).reversed()
            let scale = value.number(at: start + 1, 1)
            DecimalNumber.write(
                unsafe digits.span.bytes, precision: .max, scale: scale, to: &writer)
            return .decimal(writer.text)
        case (0, 16): return .string(value.text(at: start + 5, value.number(at: start + 1, 4)))
        case (1, _): return .string(value.text(at: start + 1, header))
        case (let type, _) where type >= 2 && depth < Self.maxDepth:
            let width = header & 3 + 1
            let idWidth = type == 2 ? (header >> 2) & 3 + 1 : 0
            let ids = start + (header & (type == 2 ? 16 : 4) == 0 ? 2 : 5)
            let count = min(value.number(at: start + 1, ids - start - 1), value.count)
            let offsets = ids + count * idWidth
            let first = offsets + (count + 1) * width
            let items: [JSON] = (0..<count).map {
                json(at: first + value.number(at: offsets + $0 * width, width), depth: depth + 1)
            }
            guard type == 2 else { return .array(items) }
            return .object(
                items.enumerated().map { (name(value.number(at: ids + $0 * idWidth, idWidth)), $1) }
            )
        default: return .null
        }
    }

    private func name(_ id: Int) -> String {
        let width = metadata.number(at: 0, 1) >> 6 + 1
        func word(_ index: Int) -> Int { metadata.number(at: 1 + index * width, width) }
        let start = word(id + 1)
        return metadata.text(at: 1 + (word(0) + 2) * width + start, max(word(id + 2) - start, 0))
    }
}

extension [UInt8] {
    fileprivate func number(at start: Int, _ width: Int) -> Int {
        dropFirst(start).prefix(width).reversed().reduce(0) { $0 << 8 | Int($1) }
    }

    fileprivate func text(at start: Int, _ count: Int) -> String {
        String(decoding: dropFirst(start).prefix(count), as: UTF8.self)
    }
}
