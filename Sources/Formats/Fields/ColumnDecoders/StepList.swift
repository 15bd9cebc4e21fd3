import Parquet

/// Compiles fields into the steps of a `Plan`.
///
/// A table has the columns of all its schemas, and each leaf needs an entry in every row. So the step of a record has
/// three ranges: its own fields, the defaults of fields that later schemas have added, and the remaining columns,
/// which get nulls.
///
/// Siblings lie side by side, so a range names them, and a column decoder can search them by number or by name. Steps hold
/// positions instead of references, so following them retains nothing.
struct StepList {
    /// Where in a row a step is, and which schema describes it.
    struct Level {
        var definition: Int = 0
        var repetition: Int = 0
        var schema: MappedSchema?
        var isInDefault: Bool = false
    }

    private struct Enumeration: Hashable {
        let schema: ObjectIdentifier
        let type: Int
    }

    private(set) var steps: [Step] = []
    /// The names of fields, the symbols of enums, and the payloads of defaults.
    private(set) var texts: [UInt8] = []
    private(set) var labels: [Int] = []
    private(set) var printers: [MappedSchema.Printer] = []
    private(set) var defaults: [ColumnDefault] = []
    /// The steps of each enum's symbols, which all its uses share.
    private var enums: [Enumeration: Range<Int>] = [:]
    private var printersBySchema: [ObjectIdentifier: Int] = [:]
    /// The step of the table's row, while the envelope around it is compiled.
    private var row: Step?

    /// Compiles a source whose fields have their places in `columns`; the step of the whole payload is the last.
    ///
    /// With `wanted`, it fills only the columns with these ids, and checks the fields of the others.
    init(_ source: Source, columns: [Column], leaves: Range<Int>, only wanted: Set<Int>?) {
        let level = Level(schema: source.schema)
        var root = source.root.step
        root.place(in: leaves)
        root.name = add(Array(source.root.name.utf8))
        addParts(of: source.root, to: &root, columns: columns, only: wanted, at: level)
        if let envelope = source.envelope {
            row = root
            root = step(of: envelope, column: nil, at: level)
            root.place(in: leaves)
        }
        steps.append(root)
    }

    /// Compiles a field that fills no column.
    init(_ field: SourceField, of schema: MappedSchema) {
        let root = step(of: field, column: nil, at: Level(schema: schema))
        steps.append(root)
    }

    private mutating func step(
        of field: SourceField, column: Column?, firstLeaf: Int = 0, at outer: Level
    ) -> Step {
        if field.step.isRow, let row { return row }
        var step = field.step
        var level = outer
        if let (schema, payload) = field.initial {
            level.schema = schema
            level.isInDefault = true
            step.payload = add(payload)
        }
        step.leaves = firstLeaf..<firstLeaf + (column?.leafCount ?? field.leafCount)
        if column != nil { step.leaf = firstLeaf }
        step.kind = field.kind == .float ? column?.kind ?? .float : field.kind
        if let column, field.kind == .long || field.kind == .decimal,
            !column.shape.holds(field.shape)
        {
            step.wider = WiderNumber(column.field.type)
        }
        step.keepsLongs = column?.wasLong ?? false
        step.definition = level.definition
        step.isInDefault = level.isInDefault
        step.isPlain =
            step.leaf != Step.noted && step.wider == nil
            && [.long, .int, .milliseconds, .double, .boolean, .string, .symbol].contains(
                step.action)
        step.name = add(Array(field.name.utf8))
        step.hasPlainName =
            step.action != .extra
            && !field.name.utf8.contains {
                $0 < 0x20 || $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\")
            }
        step.labels = add(labels: field.labels)
        step.branchLabels = add(labels: field.branchLabels)
        if let schema = level.schema { link(&step, to: schema) }
        if field.kind.isNested { level.definition += 1 }
        // One more level tells an empty list from one with entries.
        if field.kind == .list || field.kind == .map {
            level.definition += 1
            level.repetition += 1
            step.repetition = level.repetition
        }
        guard !field.parts.isEmpty else { return step }
        let columns = column.map { field.kind.isNested ? $0.parts : [$0] } ?? []
        addParts(of: field, to: &step, columns: columns, at: level)
        return step
    }

    /// Gives a step the symbols and the printer that it needs.
    private mutating func link(_ step: inout Step, to schema: MappedSchema) {
        let id = ObjectIdentifier(schema)
        if step.action == .symbol {
            let key = Enumeration(schema: id, type: step.type)
            if enums[key] == nil {
                let symbols = schema.symbols(of: step.type).map { number, text in
                    Step(action: .symbol, name: add(Array(text.utf8)), number: number)
                }
                enums[key] = append(symbols)
            }
            step.parts = enums[key] ?? 0..<0
        }
        guard step.action == .json || step.leaf == Step.noted else { return }
        if printersBySchema[id] == nil, let printer = schema.printer() {
            printersBySchema[id] = printers.count
            printers.append(printer)
        }
        step.printer = printersBySchema[id] ?? 0
    }

    /// Adds the steps of sibling parts contiguously, after all steps that they refer to.
    private mutating func addParts(
        of field: SourceField, to outer: inout Step, columns: [Column],
        only wanted: Set<Int>? = nil, at level: Level
    ) {
        var leaves: [Range<Int>] = []
        for column in columns {
            let first = leaves.last?.upperBound ?? outer.leaf
            leaves.append(first..<first + column.leafCount)
        }
        let isWanted: [Bool] = columns.map { wanted?.contains($0.id) ?? true }
        var isFilled = [Bool](repeating: false, count: columns.count)
        func compile(_ part: SourceField, _ place: Int?) -> Step {
            guard let place, !columns.isEmpty else { return step(of: part, column: nil, at: level) }
            isFilled[place] = true
            guard isWanted[place] else { return step(of: part, column: nil, at: level) }
            return step(
                of: part, column: columns[place], firstLeaf: leaves[place].lowerBound, at: level)
        }
        // Evolution does not see defaults, so their fields take the columns that there are.
        let places: [Int?] =
            !field.kind.hasFields
            ? field.parts.indices.map { field.kind.isNested ? $0 : 0 }
            : level.isInDefault
                ? Evolution.match(field.parts, columns) { $0.canFill($1) }
                : field.parts.map(\.column)
        // Those with equal numbers keep their order.
        var own = zip(field.parts, places).map(compile).sorted { $0.number < $1.number }
        let taken = Set(columns.indices.filter { isFilled[$0] }.map { columns[$0].id })
        let free = Evolution.match(field.defaults, columns) {
            !taken.contains($1.id) && $0.canFill($1)
        }
        let used = zip(field.defaults, free).filter { part, place in
            place.map { isWanted[$0] } == true || part.step.leaf == Step.noted
        }
        let initial = used.map(compile)
        let ranks = own.indices.sorted {
            texts[own[$0].name].lexicographicallyPrecedes(texts[own[$1].name])
        }
        for index in own.indices { own[index].ranked = steps.count + ranks[index] }
        outer.parts = append(own)
        outer.defaults = append(initial)
        let needsNoNull: [Bool] = zip(isFilled, isWanted).map { $0 || !$1 }
        outer.absent = append(Self.gaps(in: leaves, isFilled: needsNoNull, at: level))
        for case (let step, (_, let place?)) in zip(outer.defaults, used) where !level.isInDefault {
            defaults.append(
                ColumnDefault(
                    id: columns[place].id, leaves: leaves[place], definition: level.definition,
                    step: step))
        }
    }

    /// A step for each run of columns that are not filled.
    private static func gaps(in leaves: [Range<Int>], isFilled: [Bool], at level: Level) -> [Step] {
        var runs: [Range<Int>] = []
        for (index, range) in leaves.enumerated() where !isFilled[index] {
            let continues = index > 0 && !isFilled[index - 1]
            runs.append((continues ? runs.removeLast() : range).lowerBound..<range.upperBound)
        }
        return runs.map {
            Step(action: .absent, leaf: $0.lowerBound, leaves: $0, definition: level.definition)
        }
    }

    private mutating func append(_ more: [Step]) -> Range<Int> {
        steps += more
        return steps.count - more.count..<steps.count
    }

    private mutating func add(_ text: [UInt8]) -> Range<Int> {
        texts += text
        return texts.count - text.count..<texts.count
    }

    private mutating func add(labels more: [Int]) -> Range<Int> {
        labels += more
        return labels.count - more.count..<labels.count
    }
}
