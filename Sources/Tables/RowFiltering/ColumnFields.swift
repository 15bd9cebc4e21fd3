import Encoding
import Fields
import Filtering
import LakeColumns
import Parquet
import RecordText
import SchemaFormats

/// The fields of a row's key or value: from the record's bytes if the row has kept them, and else from its columns.
///
/// A Variant is its JSON, as users see it, although its record has only bytes.
final class ColumnFields: PartFields {
    /// The columns to which one path of the filter can lead.
    struct Ways {
        /// Whether it names the whole key or value.
        var isRoot: Bool = false
        var steps: [PathStep] = []
        /// The column paths if the value is a record with a column for each field, and if one column holds the whole key or value.
        var inRecord: [ColumnPath] = []
        var inWhole: [ColumnPath] = []

        var all: [ColumnPath] { inRecord + inWhole }
    }

    /// The topmost columns that the paths need.
    let columns: [Column]
    /// The column paths for each of the filter's paths, in the filter's order.
    let ways: [Ways]
    /// The present row's values in these columns, and whether one of them is its whole key or value.
    var row: RowValue = .null
    var isWhole: Bool = true
    /// The reader of the current row's stored bytes; nil if the row has not kept them.
    var stored: (any PartFields)?
    /// The ``RowSchema/lossyPaths`` of the current row; `gap` is one of these paths that found no value.
    var lossyPaths: [Int: RowSchema.Loss] = [:]
    var gap: Int?
    /// A path that the columns could not answer as the record would, and why.
    var doubt: (path: Int, reason: String)?
    private let rests: [[PathStep]]
    private let json: FieldReader

    init(_ part: RecordPart, of table: TableColumns, for paths: [FieldPath]) {
        let all: [Column] = table[part].map(\.showingVariants)
        let steps: [ArraySlice<PathStep>?] = paths.map { path in
            guard path.root.rawValue == part.rawValue else { return nil }
            return part == .key ? path.steps[...] : Self.withoutEnvelopes(path.steps, in: table)
        }
        let needsAll: Bool = part == .key || all.contains(where: \.mayBeWhole)
        var named: [Column] = []
        for case .member(let name)? in steps.map({ $0?.first }) { named += all.named(name) }
        let columns = all.filter { column in
            steps.compactMap(\.self).contains {
                needsAll || $0.isEmpty || named.contains(column) || column.kind == .extra
            }
        }
        self.columns = columns
        ways = steps.map { steps in
            guard let steps else { return Ways() }
            let wholes = columns.indices.filter { part == .key || columns[$0].mayBeWhole }
            return Ways(
                isRoot: steps.isEmpty, steps: Array(steps),
                inRecord: part == .key ? [] : ColumnPath.all(steps, among: columns),
                inWhole: wholes.flatMap { ColumnPath.all(steps, in: columns[$0], after: .part($0)) }
            )
        }
        rests = ways.flatMap(\.all).map(\.rest)
        json = FieldReader(rests, of: part, supplier: nil)
    }

    /// Drops the steps into the envelopes of Connect and Debezium, for which the table has no columns.
    private static func withoutEnvelopes(_ path: [PathStep], in table: TableColumns) -> ArraySlice<
        PathStep
    > {
        var steps = path[...]
        let columns = table[.value]
        for name in table.unwraps ? ["payload", "after"] : ["payload"]
        where steps.count > 1 && steps.first == .member(Array(name.utf8)) {
            let mayBeField: Bool = columns.contains {
                $0.isNamed(by: steps.first)
                    || !table.unwraps && ($0.kind == .extra || $0.kind == .json && $0.mayBeWhole)
            }
            if !mayBeField { steps.removeFirst() }
        }
        return steps
    }

    func any(_ path: Int, in bytes: RawSpan, for use: FieldUse, _ body: Predicate) -> Bool {
        if let stored {
            if stored.any(path, in: bytes, for: use, body) { return true }
            if stored.any(path, in: bytes, for: .presence, { _, _ in true }),
                !(ways[path].isRoot ? columns : ways[path].all.map(\.end)).storeVariants
            {
                return false
            }
        }
        if ways[path].isRoot, !isWhole {
            let results: [Bool] = [row, row.verbatim(among: columns)].map {
                Self.test(JSON.object($0.members(in: columns)).text, body)
            }
            if results[0] != results[1] { doubt = (path, Self.spellingReason) }
            return results[0]
        }
        let own: [ColumnPath] = isWhole ? ways[path].all : ways[path].inRecord
        var isPresent: Bool = false
        let holds: Bool = own.contains { way in
            way.any(in: row) { value in
                let holds: Bool = test(value, at: way, for: use) {
                    isPresent = true
                    return body($0, $1)
                }
                if holds, way.isShared { doubt = (path, "shares a column with another field") }
                if use != .presence, let reason = Self.loss(of: value, in: way.end, holds, body) {
                    doubt = (path, reason)
                }
                return holds
            }
        }
        guard !isPresent, let loss = lossyPaths[path] else { return holds }
        gap = path
        if case .zero(let zeros) = loss, !zeros.contains(where: { Self.test($0, body) }) {
            return false
        }
        if use != .presence { doubt = (path, Self.gapReason) }
        return false
    }

    static let gapReason: String =
        "may have a zero, a default or another name in records whose rows lack it"
    private static let spellingReason: String =
        "has a zero, a time or a number that its record may write otherwise; name the field"

    /// Returns what the column has lost of a value, if `body` might give another result than `holds` for the original record.
    private static func loss(
        of value: RowValue, in column: Column, _ holds: Bool, _ body: Predicate
    )
        -> String?
    {
        if column.isWidened, case .floating(let number) = value, number.isFinite,
            let short = Float(exactly: number), test("\(short)", body) != holds
        {
            return "was widened, and the result depends on whether a record had a float"
        }
        if case .floating(let number) = value, let whole = Int64(exactly: number),
            column.kind == .double, whole.magnitude < 1 << 53, test("\(whole)", body) != holds
        {
            return
                "is a number whose original text the table does not keep; compare it without quotes"
        }
        if !column.parts.isEmpty, column.kind != .variant,
            case let text = value.verbatim(among: column.parts).text(in: column),
            test(String(decoding: text, as: UTF8.self), body) != holds
        {
            return spellingReason
        }
        let firstField = String(decoding: column.parts.first?.keys.last ?? [], as: UTF8.self)
        return ["google.protobuf.Duration#1", "google.protobuf.FieldMask#1"].contains(firstField)
            ? "is a struct in the table, and can be compared only by its fields" : nil
    }

    private static func test(_ text: String, _ body: Predicate) -> Bool {
        let bytes = Array(text.utf8)
        return body(unsafe bytes.span.bytes, .text)
    }

    func testText(of bytes: RawSpan, _ body: (RawSpan) -> Bool) -> Bool {
        preconditionFailure("a filter of rows has no search")
    }

    private func test(_ value: RowValue, at way: ColumnPath, for use: FieldUse, _ body: Predicate)
        -> Bool
    {
        let text = value.text(in: way.end)
        let bytes = unsafe text.span.bytes
        guard [.json, .extra, .variant].contains(way.end.kind),
            let rest = rests.firstIndex(of: way.rest)
        else { return body(bytes, value.encoding(in: way.end)) }
        json.read(json: bytes)
        return json.any(rest, in: bytes, for: use, body)
    }
}

extension [Column] {
    /// Whether one of them, at any depth, is the struct that stores a Variant.
    fileprivate var storeVariants: Bool {
        contains { $0.kind == .variant && !$0.parts.isEmpty || $0.parts.storeVariants }
    }
}

extension Column {
    /// Whether this is the column `value`, which holds non-record values, unless a record has a field of that name.
    var mayBeWhole: Bool { keys.first?.elementsEqual("value".utf8) ?? false }

    /// Whether a record's JSON can write one value of this column in several ways, which the column does not preserve.
    var losesSpelling: Bool { kind.unit != nil || [.float, .double, .decimal].contains(kind) }

    /// Whether ``losesSpelling`` holds for this column or for any column nested in it.
    var hasLostSpelling: Bool { losesSpelling || parts.contains(where: \.hasLostSpelling) }

    /// Whether it belongs to a field of Protobuf, which has its number among the keys.
    var isProtobuf: Bool { keys.joined().contains(UInt8(ascii: "#")) }

    fileprivate func isNamed(by step: PathStep?) -> Bool {
        (keys + [Array(name.utf8)]).contains { step == .member($0) }
    }
}
