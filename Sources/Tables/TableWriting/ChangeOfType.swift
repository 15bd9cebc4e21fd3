package import Encoding

/// A column that a statement gives another type.
package struct ChangeOfType {
    /// The column's name in the table's description.
    package let name: String
    private let old: DeclaredColumn
    private let new: DeclaredColumn
    private let format: SchemaGenerator

    /// A double has every integer up to this one.
    private static let maxExactInteger: UInt64 = 1 << 53

    init(
        of name: String, from old: DeclaredColumn, to new: DeclaredColumn,
        in format: SchemaGenerator
    ) {
        (self.name, self.old, self.new, self.format) = (name, old, new, format)
    }

    /// Whether a consumer that keeps its schema would misread the new values, because they count another unit.
    package var rescales: Bool {
        old.changes(to: new).contains {
            ($0.old.kind == .decimal || $0.new.kind == .decimal) && !$0.new.keepsField(of: $0.old)
        }
    }

    /// Whether the new type has fewer digits, so that the rows must pass ``check(_:)``.
    package var mayLoseDigits: Bool {
        old.changes(to: new).contains {
            $0.new.kind == .double
                ? $0.old.kind == .long || $0.old.kind == .decimal
                : $0.new.kind == .decimal && $0.new.wholeDigits < $0.old.wholeDigits
        }
    }

    /// A filter of rows that keeps all those which ``check(_:)`` could refuse.
    package var filter: String? {
        old.kind == .long
            ? #""\#(name)" > \#(Self.maxExactInteger) or "\#(name)" < -\#(Self.maxExactInteger)"#
            : nil
    }

    /// Throws if the new type would change a value of the column.
    package func check(_ value: JSON) throws(TableWriteError) {
        guard let number = Self.misfit(in: value, from: old, to: new) else { return }
        throw TableWriteError(
            .conflict,
            "the column \(name) has the value \(number), which the new type cannot hold exactly",
            advice: format == .avro && old.kind == .long
                ? "Give it a decimal type instead, such as decimal(38, 9). For a load, add `--type '\(name)=decimal(38,9)'`."
                : "Add a column of the new type instead.")
    }

    func breaks(_ use: ColumnUse) -> Bool {
        old.changes(to: new).contains { path, old, new in
            guard zip(path, use.path).allSatisfy({ $0 == $1 }) else { return false }
            switch use.kind {
            // Iceberg's partition spec names the column's field id.
            case .partitioning: return !new.keepsField(of: old)
            case .expression: return old.kind != new.kind
            case .merging, .vectors: return !new.holds(old, in: format)
            case .index: return false
            }
        }
    }

    private static func misfit(in value: JSON, from old: DeclaredColumn, to new: DeclaredColumn)
        -> String?
    {
        switch (old.kind, new.kind, value) {
        case (.long, .double, .int(let number)):
            return number.magnitude > maxExactInteger ? "\(number)" : nil
        case (.decimal, .double, _) where !value.isNull:
            let text: String = value.string ?? value.text
            return Double(text).map { digits(of: "\($0)") } == digits(of: text) ? nil : text
        case (.decimal, .decimal, _):
            let text: String = value.string ?? value.text
            return text.prefix { $0 != "." }.drop { !("1"..."9" ~= $0) }.count > new.wholeDigits
                ? text : nil
        case (.struct, .struct, _):
            return old.fields.lazy.compactMap { own in
                new.fields.first { $0.name == own.name }.flatMap {
                    misfit(in: value[own.name] ?? .null, from: own, to: $0)
                }
            }.first
        case (.list, .list, _), (.map, .map, _):
            let last: Int = old.fields.count - 1
            return (value.items ?? value.members?.map(\.1) ?? []).lazy.compactMap {
                misfit(in: $0, from: old.fields[last], to: new.fields[last])
            }.first
        default: return nil
        }
    }

    /// The significant digits of a number.
    private static func digits(of text: String) -> [Character] {
        text.prefix { $0 != "e" }.filter(\.isNumber).drop { $0 == "0" }.reversed().drop {
            $0 == "0"
        }
        .reversed()
    }
}
