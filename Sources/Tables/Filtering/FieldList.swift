package import Encoding
import Fields

/// The fields that are shown in the place of a record, such as `key, customer.country`.
package final class FieldList {
    private var fields: [(name: String, isList: Bool)] = []
    package private(set) var paths: [FieldPath] = []

    package init(_ text: String) throws(FilterError) {
        var reader = try FilterReader(text, maxBytes: FilterReader.maxTokenBytes)
        repeat {
            guard paths.count < FilterReader.maxFields else {
                throw reader.error("a list has at most \(FilterReader.maxFields) fields")
            }
            let start = reader.position
            let path = try FieldPath(from: &reader)
            let name = reader.text(from: start)
            guard !fields.contains(where: { $0.name == name }) else { continue }
            fields.append((name, path.steps.contains(.element(nil))))
            paths.append(path)
        } while reader.take(",")
        guard reader.isAtEnd else { throw reader.expected("a comma or the end") }
    }

    /// An object with the fields of a record, each as JSON text.
    ///
    /// A field of more than `limit` bytes is truncated and becomes a string. `first` is the number that the record view has for
    /// the list's first path. `reserve` is told the size to which the fields have grown.
    package func object(
        of record: borrowing RecordView, first: Int, limit: Int, reserve: (Int) throws -> Void
    ) rethrows -> (json: JSON, isCut: Bool) {
        var size = 0
        var members: [(String, JSON)] = []
        var isCut = false
        for (index, field) in fields.enumerated() {
            var bytes = Array((field.isList ? "[" : "").utf8)
            var isText = false
            _ = record.any(index, of: paths, first: first, for: .display) { found, encoding in
                if bytes.count > 1 { bytes.append(UInt8(ascii: ",")) }
                func add(_ piece: RawSpan) {
                    bytes.add(piece.extracting(first: max(0, limit + 1 - bytes.count)))
                }
                if case .text = encoding { isText = JSONText(found)?.isContainer != true }
                if isText { add(found) } else { JSONText.forEachPiece(of: found, add) }
                return bytes.count > limit
            }
            size += bytes.count
            try reserve(size)
            if field.isList { bytes.append(UInt8(ascii: "]")) }
            if bytes.count > limit {
                isText = true
                isCut = true
            }
            let kept = unsafe bytes.span.bytes.characters(upTo: limit).byteCount
            let text = String(decoding: bytes.prefix(kept), as: UTF8.self)
            members.append(
                (field.name, isText ? .string(text) : kept == 0 ? .null : .decimal(text)))
        }
        return (.object(members), isCut)
    }
}
