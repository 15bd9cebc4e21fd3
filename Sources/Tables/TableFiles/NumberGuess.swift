import Encoding
import TableWriting

/// What the numbers of a column have in common, with either decimal mark.
struct NumberGuess {
    /// The numbers of a column, if it has one decimal mark.
    private struct Digits {
        /// The most digits that a number has written, and that its value needs.
        var written: (whole: Int, scale: Int) = (0, 0)
        var needed: (whole: Int, scale: Int) = (0, 0)
        var fitsInt: Bool = true
        var fitsLong: Bool = true
        var fitsDouble: Bool = true
        var hasExponent: Bool = false
        var sum: Double = 0

        mutating func add(_ number: NumberText, _ text: RawSpan) {
            written = (max(written.whole, number.wholeDigits), max(written.scale, number.scale))
            if number.mayExceed(needed) {
                let own: (whole: Int, scale: Int) = number.value.needed
                needed = (max(needed.whole, own.whole), max(needed.scale, own.scale))
            }
            fitsLong =
                fitsLong && needed.scale == 0 && (needed.whole < 19 || number.value.integer != nil)
            fitsInt =
                fitsInt && fitsLong
                && (needed.whole < 10 || number.value.integer.flatMap(Int32.init(exactly:)) != nil)
            fitsDouble = fitsDouble && number.fitsDouble(text)
            hasExponent = hasExponent || number.hasExponent
            sum += number.value.double
        }
    }

    var hasNaN: Bool = false
    private var isNotFinite: Bool = false
    /// Nil once a value is no number with that mark.
    private var point: Digits? = Digits()
    private var comma: Digits? = Digits()
    /// The number that has ruled out a mark, or else the first that depends on the mark, with a comma if there is one.
    private(set) var example: Cell?
    /// Whether a number has both groups of thousands and a fraction, so that it can be no list and no version.
    private(set) var isCertain: Bool = false

    /// Amounts have at most so many digits behind the point; numbers with more are measurements.
    private static let maxAmountScale: Int = 4
    private static let maxPrecision: Int = 38
    /// The whole digits of a long, which a widened decimal keeps at least.
    private static let longDigits: Int = 19

    /// Takes a text, and returns whether it is a number.
    mutating func add(_ text: RawSpan, at line: Int) -> Bool {
        let withPoint: NumberText? = NumberText(text, .point)
        let needsComma: Bool = withPoint.map { $0.hasMark && comma != nil } ?? true
        let withComma: NumberText? = needsComma ? NumberText(text, .comma) : withPoint
        guard let number = withPoint ?? withComma else {
            guard text.spelledNotFinite != nil else { return false }
            addNotFinite()
            return true
        }
        if number.hasMark, point != nil, comma != nil,
            withPoint == nil || withComma == nil || example == nil
                || text.contains(",") && example?.hasComma == false
        {
            example = Cell(text: text.string, line: line)
        }
        if let withPoint { point?.add(withPoint, text) } else { point = nil }
        if let withComma { comma?.add(withComma, text) } else { comma = nil }
        isCertain = isCertain || number.isGrouped && number.scale > 0
        return true
    }

    /// Takes a value that only a double can hold.
    mutating func addNotFinite() { isNotFinite = true }

    /// The decimal marks with which all its values are numbers.
    var marks: [FileOptions.DecimalMark] {
        (point == nil ? [] : [.point]) + (comma == nil ? [] : [.comma])
    }

    var hasFractions: Bool { (point ?? comma).map { $0.written.scale > 0 } ?? false }

    /// Whether a text is the sum of its numbers, and not zero.
    func isSum(_ text: String) -> Bool {
        [(point, FileOptions.DecimalMark.point), (comma, .comma)].contains { digits, mark in
            guard let sum = digits?.sum,
                let given = text.withBytes({ NumberText($0, mark)?.value.double })
            else {
                return false
            }
            return abs(sum - given) < abs(sum) * 1e-9
        }
    }

    private func digits(_ options: FileOptions) -> Digits? {
        options.decimal == .comma ? comma : point
    }

    /// Returns the column of a new table.
    func column(named name: String, _ options: FileOptions) -> DeclaredColumn {
        func column(_ kind: DeclaredColumn.Kind) -> DeclaredColumn {
            DeclaredColumn(name: name, kind: kind)
        }
        guard let digits = digits(options) else { return column(.string) }
        let isFloating: Bool = digits.hasExponent || isNotFinite || hasNaN && digits.fitsDouble
        if digits.written.scale == 0, !isFloating {
            return column(digits.fitsLong ? .long : .string)
        }
        let isMeasured: Bool =
            isFloating || digits.written.scale > Self.maxAmountScale || options.storesJSON
        if isMeasured, digits.fitsDouble { return column(.double) }
        // A later file may have cents where this one has none.
        let scale: Int = max(digits.written.scale, 2)
        guard !isFloating, !options.storesJSON, digits.written.whole + scale <= Self.maxPrecision
        else { return column(.string) }
        return DeclaredColumn(
            name: name, kind: .decimal,
            precision: digits.written.whole + scale <= 14 ? 18 : Self.maxPrecision, scale: scale)
    }

    /// Returns a table's column if it holds these numbers, or else one that does; the broker adds the digits that its rows need.
    func widening(_ column: DeclaredColumn, _ options: FileOptions) -> DeclaredColumn {
        guard let digits = digits(options) else { return column }
        var wider: DeclaredColumn = column
        if column.kind == .int { wider.kind = .long }
        let isWhole: Bool = wider.kind == .long
        if isWhole, digits.fitsLong, !isNotFinite {
            return digits.fitsInt ? column : wider
        }
        let scale: Int = max(digits.needed.scale, isWhole ? 2 : column.scale)
        let ownWhole: Int = isWhole ? Self.longDigits : column.precision - column.scale
        let whole: Int = max(digits.needed.whole, min(ownWhole, Self.longDigits), 1)
        if column.kind == .decimal, !isNotFinite, scale == column.scale,
            digits.needed.whole <= column.precision - scale
        {
            return column
        }
        let isDouble: Bool =
            isNotFinite || whole + scale > Self.maxPrecision
            || isWhole && self.column(named: "", options).kind == .double
        guard !isDouble || digits.fitsDouble else { return column }
        (wider.kind, wider.precision, wider.scale) =
            isDouble ? (.double, 0, 0) : (.decimal, whole + scale, scale)
        return wider
    }
}
