import Encoding

/// Matches the fields of a schema with the columns of a table, and adds the missing columns.
///
/// One table holds records of many schemas, and its old files must stay valid when a schema changes.
/// So placing a field never changes a column's id or name, and at most widens its type. Each column remembers the
/// *keys* (names and Protobuf numbers) of the fields that have used it, by which a renamed field finds
/// it again. A field whose type no longer fits gets a new column, with a suffix such as `__2`, until a join
/// replaces both.
///
/// A second run with the same schema changes nothing.
package struct Evolution {
    /// Which columns a field of `float`, `double` or a decimal may take.
    package enum Fit {
        /// Only one of its own type.
        case exact
        /// Also a wider one.
        case wider
        /// Failing that, also a narrower one, which is widened.
        case widening
    }

    /// The maximum number of keys that a column remembers, which bounds the table's metadata.
    ///
    /// Fields with further keys find the column by their aliases.
    package static let maxKeys: Int = 32
    /// The maximum length of a column's name in Unicode scalars, not counting a suffix such as `__2`.
    private static let maxNameLength: Int = 200

    package internal(set) var lastID: Int
    private let fit: Fit

    package init(lastID: Int, fit: Fit) {
        self.lastID = lastID
        self.fit = fit
    }

    /// Sets each field's `column`.
    ///
    /// No new column gets a name in `reserved`. Those names are in lower case, with dots for the fields of structs.
    package mutating func place(
        _ fields: inout [SourceField], in columns: inout [Column], reserved: Set<String> = []
    ) {
        let found = Self.match(fields, columns) { fits($0, $1, among: columns) }
        let origins = found.contains(nil) ? Self.match(fields, columns) { _, _ in true } : []
        var names = reserved.union(columns.map { $0.name.lowercased() })
        let paths = reserved.filter { $0.utf8.contains(UInt8(ascii: ".")) }
        for index in fields.indices {
            let column = found[index] ?? columns.count
            if column == columns.count {
                let name = Self.name(for: fields[index].name, beside: &names)
                columns.append(newColumn(for: fields[index], named: name))
                if let origin = origins[index], !found.contains(origin) {
                    columns[column].origin = columns[origin].id
                }
            }
            let room = max(0, Self.maxKeys - columns[column].keys.count)
            columns[column].keys += fields[index].newKeys(for: columns[column]).prefix(room)
            fields[index].column = column
            let prefix = columns[column].name.lowercased() + "."
            let inner = paths.filter { $0.hasPrefix(prefix) }.map {
                String($0.dropFirst(prefix.count))
            }
            place(partsOf: &fields[index], in: &columns[column], reserved: Set(inner))
        }
    }

    private func fits(_ field: SourceField, _ column: Column, among columns: [Column]) -> Bool {
        guard fit != .exact else {
            return field.shape == column.shape || column.converts(field.shape)
        }
        guard fit == .widening, !field.canFill(column) else { return field.canFill(column) }
        // A column is not widened if the field has another one that holds it already.
        return field.shape.holds(column.shape)
            && !columns.contains { $0.keys.contains(field.key) && field.canFill($0) }
    }

    private mutating func place(
        partsOf field: inout SourceField, in column: inout Column, reserved: Set<String> = [],
        isConverted: Bool = false
    ) {
        let isConverted: Bool = isConverted || column.converts(field.shape)
        guard field.kind.isNested else {
            guard !isConverted, !field.canFill(column) else { return }
            column.kind = field.kind
            column.digits = field.digits
            column.isWidened = true
            return
        }
        defer { column.isWidened = column.parts.contains(where: \.isWidened) }
        guard !field.kind.hasFields else {
            return place(&field.parts, in: &column.parts, reserved: reserved)
        }
        for index in field.parts.indices {
            if index == column.parts.count {
                column.parts.append(newColumn(for: field.parts[index], named: ""))
            }
            field.parts[index].column = index
            place(partsOf: &field.parts[index], in: &column.parts[index], isConverted: isConverted)
        }
    }

    private mutating func newColumn(for field: SourceField, named name: String) -> Column {
        lastID += 1
        return Column(
            id: lastID, name: name, kind: field.kind, digits: field.digits, keys: [field.key])
    }

    /// The column of each field.
    ///
    /// A field takes the column that was made for its name, else one that has had that name since, else that of an alias.
    /// No column is chosen twice.
    static func match(
        _ fields: [SourceField], _ columns: [Column], where fits: (SourceField, Column) -> Bool
    ) -> [Int?] {
        var owners: [[UInt8]: [Int]] = [:]
        for (index, column) in columns.enumerated() {
            for key in column.keys { owners[key, default: []].append(index) }
        }
        var found = [Int?](repeating: nil, count: fields.count)
        var isFree = [Bool](repeating: true, count: columns.count)
        // Kafka Connect numbers fields by their position. If numbers have shifted, a known number under
        // a new name does not indicate a rename.
        let isRenumbered = fields.contains { field in
            let first = owners[field.key]?.compactMap { field.firstNumber(of: columns[$0]) }.first
            return first != nil && first != field.aliases.first
        }
        // Each pass serves all fields before the next begins, so an alias never takes the column that another field
        // has by its name.
        for pass in 0..<(isRenumbered ? 2 : 3) {
            for (index, field) in fields.enumerated() where found[index] == nil {
                let keys = pass < 2 ? [field.key] : field.aliases + field.otherNames
                let column = keys.lazy.flatMap { owners[$0] ?? [] }.first { column in
                    isFree[column] && fits(field, columns[column])
                        && (pass > 0 || columns[column].keys.first == field.key)
                }
                guard let column else { continue }
                found[index] = column
                isFree[column] = false
            }
        }
        return found
    }

    /// Gives a suffix to each column that has one of the `taken` names; `others` are the names of the columns beside them.
    package static func rename(
        _ columns: inout [Column], from taken: [String], beside others: Set<String>
    ) {
        for index in columns.indices where taken.contains(columns[index].name) {
            var names: Set<String> = others.union(columns.map { $0.name.lowercased() })
            columns[index].name = name(for: columns[index].name, beside: &names)
        }
    }

    /// A name that every table format takes, and that differs from the others in more than case.
    private static func name(for source: String, beside names: inout Set<String>) -> String {
        var base = ""
        for scalar in source.unicodeScalars.prefix(maxNameLength) {
            let isDigit = "0"..."9" ~= scalar
            if isDigit, base.isEmpty { base = "_" }
            let isLetter = "a"..."z" ~= scalar || "A"..."Z" ~= scalar
            let isKept = isDigit || isLetter || !scalar.isASCII && !scalar.isControl
            base.unicodeScalars.append(isKept ? scalar : "_")
        }
        if base.isEmpty { base = "_" }
        var name = base
        var count = 1
        while !names.insert(name.lowercased()).inserted {
            count += 1
            name = "\(base)__\(count)"
        }
        return name
    }
}
