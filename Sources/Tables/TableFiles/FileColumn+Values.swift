import Encoding
import Fields

/// Turns what a file has into the value that POST /rows takes for the column.
extension FileColumn {
    /// Whether a cell of CSV stands for null in a column that is no string.
    static func isNull(_ cell: String) -> Bool {
        guard let first = cell.utf8.first else { return true }
        return "Nn#\\".utf8.contains(first)
            && ["NULL", "null", "NA", "N/A", "n/a", "#N/A", "None", "\\N"].contains(cell)
    }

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
                // The broker knows whether a struct takes a member that it does not declare.
                guard let index = kind == .map ? 1 : Self.find(name, among: fields) else {
                    return (name, member)
                }
                return fields[index].value(of: member, options).map {
                    (kind == .map ? name : fields[index].name, $0)
                }
            }
            return values.count == members.count ? .object(values) : nil
        default: return nil
        }
    }

    private func value(ofNumber text: String, _ mark: FileOptions.DecimalMark) -> JSON? {
        guard let number = NumberText(text, mark) else {
            return kind == .float || kind == .double ? Self.notFinite(text).map(JSON.string) : nil
        }
        switch kind {
        case .long:
            guard let whole = number.plain(withScale: 0).flatMap({ Int64($0) }),
                !isSmall || Int32(exactly: whole) != nil
            else { return nil }
            return .int(whole)
        case .decimal:
            let wholeDigits: Int =
                number.plain.utf8.first { $0 != UInt8(ascii: "-") } == 0x30 ? 0 : number.wholeDigits
            return wholeDigits <= precision - scale
                ? number.plain(withScale: scale).map(JSON.decimal) : nil
        default:
            guard let near = Double(number.plain), near.isFinite else { return nil }
            // A fraction may be rounded, but an id or an amount must keep its whole part.
            let isRounded: Bool =
                !number.fitsDouble && !number.hasExponent
                && Int128(exactly: near.rounded(.towardZero))
                    != Int128(number.plain.prefix { $0 != "." })
            return isRounded && number.wholeDigits > 15 ? nil : .decimal(number.plain)
        }
    }
}
