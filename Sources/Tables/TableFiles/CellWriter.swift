import Encoding
import SchemaCore
import Fields
import TableWriting

/// Writes a text of a file as the JSON that POST /rows takes for its column.
///
/// It has only plain values, so that a loop over cells counts no references.
struct CellWriter {
    /// What has become of a text.
    enum Outcome {
        case written, null
        /// It does not fit the column. A part of it may be written.
        case misfit
        /// The column takes JSON, which its ``DeclaredColumn`` must write.
        case nested
    }

    let kind: DeclaredColumn.Kind
    private let digits: (whole: Int, scale: Int)
    private let mark: FileOptions.DecimalMark
    private let order: FileOptions.DateOrder?

    init(
        _ column: DeclaredColumn, _ mark: FileOptions.DecimalMark?, _ order: FileOptions.DateOrder?
    ) {
        kind = column.kind
        digits = (column.precision - column.scale, column.scale)
        self.mark = mark ?? .point
        self.order = order
    }

    /// Writes a cell of CSV.
    func write(cell: RawSpan, to json: inout JSONWriter) -> Outcome {
        switch kind {
        case .string, .binary:
            return Self.write(string: CSV.original(of: cell), to: &json) ? .written : .misfit
        case _ where cell.spellsNull: return .null
        case .json, .extra, .variant: return .nested
        case _ where cell.spellsNaN && kind != .float && kind != .double: return .null
        case .struct, .union, .list, .map: return .nested
        case .boolean:
            guard let value = cell.spelledBoolean ?? cell.spelledAnswer else { return .misfit }
            json.write(boolean: value)
            return .written
        default: return write(text: cell, to: &json) ? .written : .misfit
        }
    }

    /// Writes a number, a date or a time; false if it does not fit.
    func write(text: RawSpan, to json: inout JSONWriter) -> Bool {
        switch kind {
        case .int, .long, .decimal, .float, .double: return write(number: text, to: &json)
        case .timeMillis, .timeMicros, .timeNanos: return Self.write(string: text, to: &json)
        case .date: return DateText(text, order: order)?.writeDate(to: &json) ?? false
        case .timestamp, .timestamptz, .localNanos, .timestampNanos:
            let hasZone: Bool = kind == .timestamptz || kind == .timestampNanos
            guard let time = DateText(text, order: order), hasZone || !time.hasZone,
                !time.hasNanoseconds || kind == .localNanos || kind == .timestampNanos
            else { return false }
            return time.writeTime(withZone: hasZone, to: &json)
        default: return false
        }
    }

    private static func write(string: RawSpan, to json: inout JSONWriter) -> Bool {
        (try? json.write(utf8: string)) != nil
    }

    private func write(number text: RawSpan, to json: inout JSONWriter) -> Bool {
        guard let number = NumberText(text, mark) else {
            guard kind == .float || kind == .double, let word = text.spelledNotFinite else {
                return false
            }
            json.write(value: .string(word))
            return true
        }
        switch kind {
        case .int, .long:
            guard let whole = number.value.integer, kind == .long || Int32(exactly: whole) != nil
            else {
                return false
            }
            json.write(integer: whole)
            return true
        case .decimal:
            guard number.mayExceed(digits) else { break }
            let needed: (whole: Int, scale: Int) = number.value.needed
            guard needed.whole <= digits.whole, needed.scale <= digits.scale else { return false }
            guard number.hasExponent || number.scale > digits.scale else { break }
            json.write(verbatim: Self.shortest(number.plain(text)))
            return true
        default:
            guard number.mayExceed((15, .max)), number.value.needed.whole > 15 else { break }
            let plain: String = number.plain(text)
            guard let near = Double(plain), near.isFinite, kind == .double || Float(near).isFinite
            else { return false }
            // A fraction may be rounded, but an id or an amount must keep its whole part.
            guard
                number.hasExponent || number.fitsDouble(text)
                    || Int128(exactly: near.rounded(.towardZero))
                        == Int128(plain.prefix { $0 != "." })
            else { return false }
        }
        number.write(text, to: &json)
        return true
    }

    /// Returns the one spelling of a decimal's value, without an exponent and without surplus zeros.
    private static func shortest(_ text: String) -> String {
        guard let number = DecimalNumber(text), case let scale = number.needed.scale,
            let digits = number.unscaled(scale: scale)
        else { return text }
        return DecimalNumber(digits, scale: scale).description
    }

    /// Gives the value that is written from `start` on its one spelling, so that equal keys have equal bytes.
    func unify(from start: Int, in json: inout JSONWriter) {
        let meaning: String?
        switch kind {
        case .decimal: meaning = Self.shortest(json.bytes.extracting(droppingFirst: start).string)
        case .double:
            meaning = Double(json.bytes.extracting(droppingFirst: start).string)?.description
        case .float:
            meaning = Float(json.bytes.extracting(droppingFirst: start).string)?.description
        case .timeMillis, .timeMicros, .timeNanos:
            meaning =
                TimeText.timeOfDay(json.bytes.extracting(start + 1..<json.count - 1))?.description
        default: return
        }
        guard let meaning else { return }
        json.truncate(to: start)
        json.write(verbatim: meaning)
    }
}
