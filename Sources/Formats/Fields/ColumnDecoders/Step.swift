import Parquet
import Protobuf

/// What a column decoder does for one value, and which cells it fills.
///
/// Steps refer to each other by their positions in a `StepList`.
///
/// The levels are Parquet's. A *definition* level counts how many of the optional or repeated fields on the way to a
/// leaf are present. A *repetition* level names the list that an entry continues, and is 0 for the first entry of a
/// row. Both follow from the place of a field, so they are computed once, and a column decoder only passes them on.
struct Step {
    enum Action: UInt8 {
        /// Columns that the schema does not have.
        case absent
        /// The root around a key, or around a value that is no record.
        case whole
        case record, list, map, json
        case boolean, long, float, double, string, bytes, symbol, decimal
        /// A number that is not plainly a `long`: it has 32 bits, or another encoding.
        case int
        // Of Avro.
        case null, union, date, milliseconds, longDecimal, bigDecimal, uuid, duration
        // Of Protobuf.
        case wrapper, timestamp
        // Of JSON.
        case extra, variant
        // Of Connect, Debezium and JSON Schema; these come last.
        /// A date or a time as a number of units, as text, or as the numbers of a Protobuf message.
        case count, timeText, civilDate, civilTime
        /// A decimal whose scale is in the schema, and one whose scale is in the value.
        case unscaled, scaled
        case base64

        var isConverted: Bool { rawValue >= Self.count.rawValue }
    }

    /// The `leaf` of a value that is only checked.
    static var skipped: Int { -1 }
    /// The `leaf` of a value that goes to the tape.
    static var noted: Int { -2 }

    /// The `size` of bytes whose length stands before them.
    static var counted: Int { -1 }
    /// The `size` of bytes that take the rest of the payload.
    static var rest: Int { -2 }

    var action: Action
    /// The kind of its field, except that a float has that of its column.
    var kind: Column.Kind = .record
    /// Of a long or a decimal: the type of its column, if that is another or has another scale.
    var wider: WiderNumber?
    /// Whether its column is a double that must round no long.
    var keepsLongs: Bool = false
    /// Whether it is the record that becomes the row, inside a change event.
    var isRow: Bool = false
    /// The first of its leaves in the row, or `skipped` or `noted`; in these cases `leaves` only counts.
    var leaf: Int = skipped
    var leaves: Range<Int> = 0..<0
    /// The definition level that says that the value is null.
    var definition: Int = 0
    /// Of a list or a map: the repetition level of its entries after the first.
    var repetition: Int = 0
    /// The steps of its fields, its element, its key and value, or its symbols.
    var parts: Range<Int> = 0..<0
    /// Of a record: the steps of its columns that no field fills.
    var absent: Range<Int> = 0..<0
    /// Where its name, or a symbol's text, lies in the list's texts.
    var name: Range<Int> = 0..<0
    /// The number of a Protobuf field or of a symbol.
    ///
    /// Sibling steps are sorted by it.
    var number: Int = 0
    /// Its type in its schema, and the plan's printer for that schema.
    var type: Int = 0
    var printer: Int = 0
    /// Of a count: the nanoseconds of its unit.
    var unit: Int = 1
    /// Where in the plan's labels the positions are that name it as a field, and as a branch.
    var labels: Range<Int> = 0..<0
    var branchLabels: Range<Int> = 0..<0

    // Avro.
    /// Of a record: the steps of later fields, each of which reads its `payload` in the plan's texts.
    var defaults: Range<Int> = 0..<0
    var payload: Range<Int> = 0..<0
    var isInDefault: Bool = false
    /// Whether ``PlainFields`` decodes it.
    var isPlain: Bool = false
    /// Whether a count, or a number of JSON, has 32 bits.
    var isShort: Bool = false
    /// The number of branches if the value is a union with at most one non-null branch; otherwise -1.
    var branches: Int = -1
    var nullBranch: Int = -1
    /// Its position in the union around it.
    var branch: Int = 0
    var size: Int = counted
    var digits: Column.Digits = Column.Digits()

    // Protobuf.
    var fieldType: FieldType = .message
    var wire: WireType = .bytes
    /// Whether a missing field is read as zero instead of null.
    var isImplied: Bool = false
    var isRequired: Bool = false
    /// Whether it is a struct in a table, but a string in JSON, as a `Duration` is.
    var isPrintedAsString: Bool = false
    /// Its oneof, counted in its message; -1 for none.
    var oneof: Int = -1
    var oneofCount: Int = 0

    // JSON.
    /// The index for searching by name: an object's n-th step holds the step whose name sorts n-th.
    var ranked: Int = 0
    /// Whether it is a declared member whose name needs no escape.
    var hasPlainName: Bool = false

    mutating func place(in leaves: Range<Int>) {
        self.leaves = leaves
        leaf = leaves.lowerBound
    }
}

extension Span<Step> {
    /// The one of these steps that has the number.
    @inline(__always) func find(_ number: Int, among parts: Range<Int>) -> Int? {
        guard !parts.isEmpty else { return nil }
        // Most messages number their fields without gaps, so the position can be guessed.
        let guess = parts.lowerBound &+ number &- self[parts.lowerBound].number
        if parts.contains(guess), self[guess].number == number { return guess }
        // `partitionPoint` does not fit here: Swift 6.3 fails to optimize a closure that captures a span.
        var low = parts.lowerBound
        var high = parts.upperBound
        while low < high {
            let middle = (low &+ high) / 2
            if self[middle].number == number { return middle }
            if self[middle].number < number { low = middle &+ 1 } else { high = middle }
        }
        return nil
    }
}
