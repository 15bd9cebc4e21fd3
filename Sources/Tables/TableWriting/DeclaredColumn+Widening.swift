import Fields

/// Which types hold the values of which others.
///
/// They are the types that readers give to one column for all versions of a field. So a double counts as holding every
/// number, and a decimal of 38 digits every whole part if it has room for a long. Only the rows tell whether that is true.
extension DeclaredColumn {
    /// Readers make a long of every integer, so each counts with the digits of a long.
    var wholeDigits: Int { (exactDigits ?? .long).whole }

    private var exactDigits: Column.Digits? {
        guard kind == .decimal else { return kind == .int || kind == .long ? .long : nil }
        return Column.Digits(precision: precision, scale: scale)
    }

    /// Whether its values are numbers.
    package var isNumber: Bool { exactDigits != nil || kind == .float || kind == .double }

    /// Whether its type has the values of another one.
    func holds(_ old: DeclaredColumn, in format: SchemaGenerator) -> Bool {
        switch (old.kind, kind) {
        case (_, .variant), (.int, .long): true
        case (_, .double): old.isNumber
        case (_, .decimal):
            exactDigits.map { old.exactDigits?.joined(with: $0) == $0 } ?? false
        case (.date, .timestamptz), (.date, .string), (.timestamptz, .string): format == .plainJSON
        case (.struct, .struct):
            old.fields.allSatisfy { field(like: $0)?.replaces($0, in: format) == true }
        default: kind == old.kind && zip(fields, old.fields).allSatisfy { $0.holds($1, in: format) }
        }
    }

    /// Whether it also takes null if the other one does.
    func replaces(_ old: DeclaredColumn, in format: SchemaGenerator) -> Bool {
        (old.isRequired || !isRequired) && holds(old, in: format)
    }

    /// Returns it with the narrowest type that also holds another one; nil if the two have no common type.
    func covering(_ other: DeclaredColumn, in format: SchemaGenerator) -> DeclaredColumn? {
        var common: DeclaredColumn = self
        if kind == .struct, other.kind == .struct {
            common.fields = []
            for own in fields {
                var absent: DeclaredColumn = own
                absent.isRequired = false
                guard let both = own.covering(other.field(like: own) ?? absent, in: format) else {
                    return nil
                }
                common.fields.append(both)
            }
            for var added in other.fields where field(like: added) == nil {
                added.isRequired = false
                common.fields.append(added)
            }
        } else if kind == other.kind, !fields.isEmpty {
            common.fields = zip(fields, other.fields).compactMap { $0.covering($1, in: format) }
            guard common.fields.count == fields.count else { return nil }
        } else if holds(other, in: format) {
            common = self
        } else if other.holds(self, in: format) {
            common = other
        } else if isNumber, other.isNumber {
            let digits: Column.Digits? = exactDigits.flatMap { other.exactDigits?.joined(with: $0) }
            common = DeclaredColumn(
                name: name, kind: digits == nil ? .double : .decimal,
                precision: digits?.precision ?? 0, scale: digits?.scale ?? 0)
        } else {
            return nil
        }
        (common.name, common.isRequired) = (name, isRequired && other.isRequired)
        return common
    }

    /// Returns the types without parts that differ in a wider declaration, with the names of the fields that lead to each.
    func changes(to new: DeclaredColumn) -> [(
        path: [String], old: DeclaredColumn, new: DeclaredColumn
    )] {
        guard kind == new.kind, !fields.isEmpty else {
            return kind == new.kind && exactDigits == new.exactDigits ? [] : [([], self, new)]
        }
        guard kind == .struct else { return zip(fields, new.fields).flatMap { $0.changes(to: $1) } }
        return fields.flatMap { own in
            own.changes(to: new.field(like: own) ?? DeclaredColumn(name: own.name, kind: .variant))
                .map { ([own.name] + $0.path, $0.old, $0.new) }
        }
    }

    /// Whether Iceberg can give this type to a field of the other one, so that the field keeps its id.
    func keepsField(of old: DeclaredColumn) -> Bool {
        switch (old.kind, kind) {
        case (.int, .long), (.long, .int), (.float, .double): true
        case (.decimal, .decimal): scale == old.scale
        default: false
        }
    }

    private func field(like other: DeclaredColumn) -> DeclaredColumn? {
        fields.first { $0.name == other.name }
            ?? fields.first { $0.names.contains(where: other.names.contains) }
    }
}
