import Encoding
import Fields
import SchemaCore

/// Turns what a file has into the value that POST /rows takes for the column.
extension FileColumn {
    /// Whether a cell of CSV stands for null in a column that is no string.
    static func isNull(_ cell: String) -> Bool {
        guard let first = cell.utf8.first else { return true }
        return "Nn#\\<".utf8.contains(first) && nulls.contains(cell)
    }

    private static let nulls: Set<String> = [
        "NULL", "null", "NA", "N/A", "n/a", "#N/A", "None", "\\N", "NaT", "<NA>",
    ]

    /// pandas and NumPy write NaN for a missing value of any type, so it is null in a column that cannot hold it.
    static func isNaN(_ cell: String) -> Bool { cell.utf8.count == 3 && notFinite(cell) == "NaN" }

    /// Returns the spelling of POST /rows for an infinity or NaN; nil for any other cell.
    static func notFinite(_ cell: String) -> String? {
        switch cell {
        case "NaN", "nan": "NaN"
        case "Infinity", "inf", "Inf": "Infinity"
        case "-Infinity", "-inf", "-Inf": "-Infinity"
        default: nil
        }
    }

    static func boolean(_ cell: String) -> Bool? {
        4...5 ~= cell.utf8.count ? Bool(cell.lowercased()) : nil
    }

    /// Returns the value of a cell of CSV; nil if it does not fit.
    func value(ofCell cell: JSON, _ mark: FileOptions.DecimalMark, _ options: FileOptions) -> JSON?
    {
        guard let text = cell.string else { return .null }
        guard kind != .string, kind != .binary else { return .string(CSV.original(of: text)) }
        guard !Self.isNull(text) else { return .null }
        if Self.isNaN(text), kind != .float, kind != .double, !isJSON { return .null }
        switch kind {
        case .boolean:
            let words: [String: Bool] = [
                "1": true, "0": false, "yes": true, "no": false, "t": true, "f": false,
            ]
            return (Self.boolean(text) ?? words[text.lowercased()]).map(JSON.bool)
        case .long, .decimal, .float, .double: return value(ofNumber: text, mark)
        case .json, .extra, .variant, .record, .union, .list, .map:
            return value(
                of: (try? JSON.read(Array(text.utf8), numbers: .exact))
                    ?? .string(CSV.original(of: text)), options)
        default: return value(of: cell, options)
        }
    }

    /// Returns the value for one of JSON; nil if it does not fit.
    func value(of json: JSON, _ options: FileOptions) -> JSON? {
        switch (kind, json) {
        case (_, .null), (.string, .string), (.boolean, .bool), (.binary, .string), (.variant, _),
            (.union, _):
            return json
        case (.boolean, .string(let text)): return Self.boolean(text).map(JSON.bool)
        case (.timeMillis, .string), (.timeMicros, .string), (.timeNanos, .string): return json
        case (.string, _), (.json, _), (.extra, _): return .string(json.text(escaping: .minimal))
        case (.long, _), (.decimal, _), (.float, _), (.double, _):
            return value(ofNumber: json.string ?? json.text, .point)
        case (.date, .string(let text)):
            return DateText(text, order: options.dates)?.date.map(JSON.string)
        case (.timestamp, .string(let text)), (.timestamptz, .string(let text)),
            (.localNanos, .string(let text)), (.timestampNanos, .string(let text)):
            let hasZone: Bool = kind == .timestamptz || kind == .timestampNanos
            guard let time = DateText(text, order: options.dates), hasZone || !time.hasZone,
                !time.hasNanoseconds || kind == .localNanos || kind == .timestampNanos
            else { return nil }
            return time.time(withZone: hasZone).map(JSON.string)
        case (.list, .array(let items)):
            let values: [JSON] = items.compactMap { fields[0].value(of: $0, options) }
            return values.count == items.count ? .array(values) : nil
        case (.map, .object(let members)), (.record, .object(let members)):
            let values: [(String, JSON)] = members.compactMap { name, member in
                guard let index = kind == .map ? 1 : Self.find(name, among: fields) else {
                    return member.isNull || isOpen ? (name, member) : nil
                }
                return fields[index].value(of: member, options).map {
                    (kind == .map ? name : fields[index].name, $0)
                }
            }
            return values.count == members.count ? .object(values) : nil
        default: return nil
        }
    }

    /// Returns the one spelling of a value that ``value(of:_:)`` has given, so that equal keys have equal texts.
    func meaning(of value: JSON) -> String {
        switch (kind, value) {
        case (_, .int(let number)): String(number)
        case (.decimal, .decimal(let text)): NumberText(text, .point)?.shortest ?? text
        case (.double, .decimal(let text)): "\(Double(text) ?? 0)"
        case (.float, .decimal(let text)): "\(Float(text) ?? 0)"
        case (.timeMillis, .string(let text)), (.timeMicros, .string(let text)),
            (.timeNanos, .string(let text)):
            (unsafe TimeText.timeOfDay(Array(text.utf8).span.bytes)).map { "\($0)" } ?? text
        default: value.string ?? value.text
        }
    }

    private func value(ofNumber text: String, _ mark: FileOptions.DecimalMark) -> JSON? {
        guard let number = NumberText(text, mark) else {
            return kind == .float || kind == .double ? Self.notFinite(text).map(JSON.string) : nil
        }
        switch kind {
        case .long:
            guard let whole = number.long, !isSmall || Int32(exactly: whole) != nil else {
                return nil
            }
            return .int(whole)
        case .decimal:
            guard number.needed.whole <= precision - scale, number.needed.scale <= scale else {
                return nil
            }
            return .decimal(
                number.hasExponent || number.scale > scale ? number.shortest : number.plain)
        default:
            guard let near = Double(number.plain), near.isFinite,
                kind == .double || Float(near).isFinite
            else { return nil }
            // A fraction may be rounded, but an id or an amount must keep its whole part.
            let isRounded: Bool =
                !number.fitsDouble && !number.hasExponent
                && Int128(exactly: near.rounded(.towardZero))
                    != Int128(number.plain.prefix { $0 != "." })
            return isRounded && number.wholeDigits > 15 ? nil : .decimal(number.plain)
        }
    }
}
