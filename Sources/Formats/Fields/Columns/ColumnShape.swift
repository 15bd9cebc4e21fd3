/// The type of a field or a column without the fields of its structs, each of which finds a column of its own.
struct ColumnShape: Equatable {
    private let kind: Column.Kind
    private let digits: Column.Digits
    /// Its element, or its key and value.
    private let parts: [ColumnShape]

    fileprivate init(
        _ kind: Column.Kind, _ digits: Column.Digits, _ parts: @autoclosure () -> [ColumnShape]
    ) {
        self.kind = kind
        self.digits = digits
        self.parts = kind == .list || kind == .map ? parts() : []
    }

    /// Whether it is the same as `other`, or a promotion of it that Iceberg allows.
    ///
    /// The key of a map never changes.
    func holds(_ other: ColumnShape) -> Bool {
        guard kind == other.kind || kind == .double && other.kind == .float,
            digits.scale == other.digits.scale, digits.precision >= other.digits.precision
        else { return false }
        return parts.dropLast() == other.parts.dropLast()
            && zip(parts, other.parts).allSatisfy { $0.holds($1) }
    }

    /// The type that takes the numbers of both; nil if they have none.
    func joined(with other: ColumnShape) -> ColumnShape? {
        if let last = parts.last, let theirs = other.parts.last {
            guard kind == other.kind, parts.dropLast() == other.parts.dropLast() else { return nil }
            return last.joined(with: theirs).map {
                ColumnShape(kind, digits, parts.dropLast() + [$0])
            }
        }
        let both: [ColumnShape] = [self, other]
        guard both.allSatisfy({ [.long, .decimal, .float, .double].contains($0.kind) }) else {
            return nil
        }
        guard self != other else { return self }
        guard let own = exactDigits, let common = other.exactDigits?.joined(with: own) else {
            return ColumnShape(.double, Column.Digits(), [])
        }
        return ColumnShape(.decimal, common, [])
    }

    private var exactDigits: Column.Digits? {
        kind == .long ? .long : kind == .decimal ? digits : nil
    }

    /// Gives its type to a column with the same lists and maps.
    func apply(to column: inout Column) {
        column.kind = kind
        column.digits = digits
        for index in parts.indices { parts[index].apply(to: &column.parts[index]) }
    }
}

extension Column {
    var shape: ColumnShape { ColumnShape(kind, digits, parts.map(\.shape)) }

    /// Whether it is a joined column whose type takes the numbers of another.
    func converts(_ other: ColumnShape) -> Bool {
        convertsNumbers && shape.joined(with: other) == shape
    }
}

extension SourceField {
    var shape: ColumnShape { ColumnShape(kind, digits, parts.map(\.shape)) }

    /// Whether the column as it is can hold its values, apart from the fields of structs.
    func canFill(_ column: Column) -> Bool { column.shape.holds(shape) || column.converts(shape) }
}
