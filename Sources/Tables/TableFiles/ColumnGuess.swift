import Encoding
import TableWriting

/// What all values of a column have in common, which gives the narrowest type that loses nothing of them.
struct ColumnGuess {
    private struct Kinds: OptionSet {
        let rawValue: UInt8

        static let boolean: Kinds = Kinds(rawValue: 1)
        static let number: Kinds = Kinds(rawValue: 2)
        static let date: Kinds = Kinds(rawValue: 4)
        static let text: Kinds = Kinds(rawValue: 8)
        static let list: Kinds = Kinds(rawValue: 16)
        static let object: Kinds = Kinds(rawValue: 32)
    }

    private var kinds: Kinds = []
    private(set) var numbers: NumberGuess = NumberGuess()
    private(set) var dates: DateGuess = DateGuess()
    /// The few texts of a column of CSV that would otherwise have another type.
    private var strays: StrayCells = StrayCells()
    /// The members of objects, or the one guess for the items of arrays.
    private(set) var parts: [(name: String, guess: ColumnGuess)] = []
    private var positions: [String: Int] = [:]
    /// How many of its values are sure not to be null.
    private(set) var valueCount: Int = 0

    /// An object with more names than this, in all rows together, has data in its names, and stays JSON text.
    private static let maxMembers: Int = 200

    /// Readers give deeper objects and arrays as JSON text, and a schema could not have much deeper ones.
    private static let maxDepth: Int = 32

    /// Makes the guess for one cell of CSV by itself.
    static func of(cell: String?, _ order: FileOptions.DateOrder?) -> ColumnGuess {
        var guess: ColumnGuess = ColumnGuess()
        cell?.withBytes { guess.add(cell: $0, at: 0, order) }
        return guess
    }

    /// Takes a cell of CSV.
    mutating func add(cell text: RawSpan, at line: Int, _ order: FileOptions.DateOrder?) {
        guard !text.spellsNull else { return }
        guard !text.spellsNaN else { return numbers.hasNaN = true }
        valueCount += 1
        guard !kinds.contains(.text), !strays.addRepeated(text) else { return }
        if numbers.add(text, at: line) {
            kinds.insert(.number)
        } else if text.spelledBoolean != nil {
            kinds.insert(.boolean)
        } else if dates.add(text, order) {
            kinds.insert(.date)
        } else if !strays.add(Cell(text: text.string, line: line)) {
            kinds.insert(.text)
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
        // JSON has no number for these, so `strom table read` prints them as strings.
        case .string(let text) where text.withBytes({ $0.spelledNotFinite }) == text:
            numbers.addNotFinite()
            kinds.insert(.number)
        case .string(let text):
            kinds.insert(text.withBytes { dates.add($0, options.dates) } ? .date : .text)
        case .int, .double, .decimal:
            kinds.insert(value.text.withBytes { numbers.add($0, at: 0) } ? .number : .text)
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

    /// Whether its values are numbers, apart from a few strays.
    var hasNumbers: Bool { kinds == .number }

    /// Whether its values are dates, apart from a few strays.
    var hasDates: Bool { kinds == .date }

    /// Whether it has a text that is more than a placeholder or a spreadsheet's error.
    var hasWords: Bool { kinds.contains(.text) || strays.hasWords }

    /// A cell that would turn a column of another type into text, although it is probably no value at all.
    var stray: Cell? {
        guard [.number, .date, .boolean].contains(kinds) else { return nil }
        return strays.suspect(among: valueCount, withFractions: numbers.hasFractions)
    }

    /// The guesses for its dates, and for those inside it.
    var allDates: [DateGuess] { hasDates ? [dates] : parts.flatMap(\.guess.allDates) }

    /// Returns the column of a new table; `options` have the decimal mark and the order of dates of the file.
    func column(named name: String, _ options: FileOptions, depth: Int = 1) -> DeclaredColumn {
        let text: DeclaredColumn = DeclaredColumn(name: name, kind: .string)
        guard strays.isEmpty else { return text }
        switch kinds {
        case .boolean: return DeclaredColumn(name: name, kind: .boolean)
        case .number: return numbers.column(named: name, options)
        case [] where numbers.hasNaN: return DeclaredColumn(name: name, kind: .double)
        case .date: return DeclaredColumn(name: name, kind: dates.kind(options))
        case _ where depth > Self.maxDepth: return text
        case .list:
            let element: ColumnGuess = parts.first?.guess ?? ColumnGuess()
            return DeclaredColumn(
                name: name, kind: .list,
                fields: [element.column(named: "element", options, depth: depth + 1)])
        case .object where !parts.isEmpty:
            let fields: [DeclaredColumn] = parts.map {
                $0.guess.column(named: $0.name, options, depth: depth + 1)
            }
            let named: [DeclaredColumn]? = try? DeclaredColumn.named(fields, in: options.format)
            return named.map { DeclaredColumn(name: name, kind: .struct, fields: $0) } ?? text
        default: return text
        }
    }

    /// Returns a table's column with the wider numbers and the further fields that these values need.
    func widening(_ column: DeclaredColumn, _ options: FileOptions) -> DeclaredColumn {
        var wider: DeclaredColumn = column
        switch column.kind {
        case .int, .long, .decimal: return numbers.widening(column, options)
        case .list, .map:
            for part in parts {
                wider.fields[column.fields.count - 1] = part.guess.widening(
                    wider.fields[column.fields.count - 1], options)
            }
        case .struct:
            for (name, guess) in parts {
                if let index = DeclaredColumn.find(name, among: wider.fields) {
                    wider.fields[index] = guess.widening(wider.fields[index], options)
                } else if guess.valueCount > 0, !column.isOpen {
                    wider.fields.append(guess.added(named: name, options))
                }
            }
        default: break
        }
        return wider
    }

    /// Returns the column that a table gets for a name that it lacks.
    func added(named name: String, _ options: FileOptions) -> DeclaredColumn {
        column(named: DeclaredColumn.name(for: name, in: options.format), options)
    }
}
