import Encoding
import Fields

/// What all values of a column have in common, which gives the narrowest type that loses nothing of them.
struct ColumnGuess {
    private struct Kinds: OptionSet {
        let rawValue: UInt8

        static let boolean: Kinds = Kinds(rawValue: 1)
        static let number: Kinds = Kinds(rawValue: 2)
        static let date: Kinds = Kinds(rawValue: 4)
        /// A date such as 03/04/2026, whose order the user has not named.
        static let doubtfulDate: Kinds = Kinds(rawValue: 8)
        static let text: Kinds = Kinds(rawValue: 16)
        static let list: Kinds = Kinds(rawValue: 32)
        static let object: Kinds = Kinds(rawValue: 64)
    }

    /// The numbers of a column, if it has one decimal mark.
    private struct Digits {
        var whole: Int = 0
        var scale: Int = 0
        var fitsLong: Bool = true
        var fitsDouble: Bool = true
        var isFloating: Bool = false

        mutating func add(_ number: NumberText) {
            whole = max(whole, number.wholeDigits)
            scale = max(scale, number.scale)
            fitsLong = fitsLong && (number.wholeDigits < 19 || Int64(number.plain) != nil)
            fitsDouble = fitsDouble && number.fitsDouble
            isFloating = isFloating || number.hasExponent
        }
    }

    private var kinds: Kinds = []
    /// Nil once a value is no number with that mark.
    private var point: Digits? = Digits()
    private var comma: Digits? = Digits()
    private var hasPoint: Bool = false
    private var hasComma: Bool = false
    private var times: (hasTime: Bool, hasZone: Bool, hasNanoseconds: Bool) = (false, false, false)
    /// The members of objects, or the one guess for the items of arrays.
    private var parts: [(name: String, guess: ColumnGuess)] = []
    private var positions: [String: Int] = [:]
    /// How many of its values are sure not to be null.
    private var valueCount: Int = 0
    /// The first number that has a point or a comma, for a message.
    private(set) var example: String?

    /// An object with more names than this, in all rows together, has data in its names, and stays JSON text.
    private static let maxMembers: Int = 200
    /// Amounts have at most so many digits behind the point; numbers with more are measurements.
    private static let maxAmountScale: Int = 4

    /// Takes a cell of CSV.
    mutating func add(cell: JSON, _ options: FileOptions) {
        guard let text = cell.string, !FileColumn.isNull(text) else { return }
        valueCount += 1
        guard !kinds.contains(.text) else { return }
        if FileColumn.notFinite(text) != nil {
            point?.isFloating = true
            comma?.isFloating = true
            kinds.insert(.number)
        } else if !add(number: text) {
            FileColumn.boolean(text) == nil ? add(text: text, options) : kinds.formUnion(.boolean)
        }
    }

    /// Takes a value of JSON.
    mutating func add(_ value: JSON, _ options: FileOptions) {
        if case .null = value { return }
        valueCount += 1
        guard !kinds.contains(.text) else { return }
        switch value {
        case .null: break
        case .bool: kinds.insert(.boolean)
        case .string(let text): add(text: text, options)
        case .int, .double, .decimal:
            comma = nil
            if !add(number: value.text) { kinds.insert(.text) }
        case .array(let items):
            kinds.insert(.list)
            for item in items { add(item, as: "", options) }
        case .object(let members):
            kinds.insert(max(members.count, parts.count) > Self.maxMembers ? .text : .object)
            for (name, member) in members where !kinds.contains(.text) {
                add(member, as: name, options)
            }
        }
    }

    private mutating func add(_ part: JSON, as name: String, _ options: FileOptions) {
        let position: Int = positions[name] ?? parts.count
        if position == parts.count {
            positions[name] = position
            parts.append((name, ColumnGuess()))
        }
        parts[position].guess.add(part, options)
    }

    private mutating func add(number text: String) -> Bool {
        let (withPoint, withComma): (NumberText?, NumberText?) = (
            NumberText(text, .point), NumberText(text, .comma)
        )
        guard withPoint != nil || withComma != nil else { return false }
        if let withPoint { point?.add(withPoint) } else { point = nil }
        if let withComma { comma?.add(withComma) } else { comma = nil }
        hasPoint = hasPoint || text.utf8.contains(UInt8(ascii: "."))
        hasComma = hasComma || text.utf8.contains(UInt8(ascii: ","))
        if example == nil, hasPoint || hasComma { example = text }
        kinds.insert(.number)
        return true
    }

    private mutating func add(text: String, _ options: FileOptions) {
        guard let date = DateText(text, order: options.dates) else {
            let isDate: Bool =
                options.dates == nil
                && FileOptions.DateOrder.allCases.contains { DateText(text, order: $0) != nil }
            return kinds.formUnion(isDate ? .doubtfulDate : .text)
        }
        kinds.insert(.date)
        times = (
            times.hasTime || date.hasTime, times.hasZone || date.hasZone,
            times.hasNanoseconds || date.hasNanoseconds
        )
    }

    /// Whether one of so many rows may have null in this column.
    func mayLackValues(of rowCount: Int) -> Bool { valueCount < rowCount }

    /// Whether its values are dates whose order is not known.
    var hasDoubtfulDates: Bool { kinds.subtracting(.date) == .doubtfulDate }

    /// The decimal marks with which all its values are numbers; both if its values leave a doubt, or if they have no marks.
    ///
    /// A point alone groups thousands only where semicolons separate the cells, as they do beside decimal commas.
    func marks(withSemicolons: Bool) -> [FileOptions.DecimalMark] {
        guard kinds == .number else { return [] }
        return (point == nil ? [] : [.point])
            + (comma != nil && (hasComma || withSemicolons || !hasPoint) ? [.comma] : [])
    }

    /// Returns the column of a new table; `mark` is nil if its values are no numbers.
    func column(named name: String, _ mark: FileOptions.DecimalMark?, _ options: FileOptions)
        -> FileColumn
    {
        func column(_ kind: FileColumn.Kind) -> FileColumn { FileColumn(name: name, kind: kind) }
        switch kinds {
        case .boolean: return column(.boolean)
        case .number:
            guard let digits = mark.flatMap({ $0 == .point ? point : comma }) else {
                return column(.string)
            }
            if digits.scale == 0, !digits.isFloating {
                return column(digits.fitsLong ? .long : .string)
            }
            let isMeasured: Bool =
                digits.isFloating || digits.scale > Self.maxAmountScale || options.storesJSON
            if isMeasured, digits.fitsDouble { return column(.double) }
            // A later file may have cents where this one has none.
            let scale: Int = max(digits.scale, 2)
            guard !digits.isFloating, !options.storesJSON, digits.whole + scale <= 38 else {
                return column(.string)
            }
            return FileColumn(
                name: name, kind: .decimal, precision: digits.whole + scale <= 14 ? 18 : 38,
                scale: scale)
        case .date:
            guard times.hasTime else { return column(.date) }
            guard !options.storesJSON else {
                return column(times.hasNanoseconds || !times.hasZone ? .string : .timestamptz)
            }
            return column(
                times.hasNanoseconds
                    ? times.hasZone ? .timestampNanos : .localNanos
                    : times.hasZone ? .timestamptz : .timestamp)
        case .list:
            return FileColumn(
                name: name, kind: .list,
                fields: [
                    (parts.first?.guess ?? ColumnGuess()).column(named: "element", .point, options)
                ])
        case .object where !parts.isEmpty:
            let fields: [FileColumn] = parts.map {
                $0.guess.column(named: $0.name, .point, options)
            }
            let named: [FileColumn]? =
                options.storesJSON ? fields : try? FileColumn.withPlainNames(fields)
            return named.map { FileColumn(name: name, kind: .record, fields: $0) }
                ?? column(.string)
        default: return column(.string)
        }
    }
}
