import Bytes
import Encoding
import Fields
import KafkaProtocol
import Parquet
import SchemaCore
import SchemaFormats

/// Decodes the keys, or the values, into their columns, as their mode says.
struct PartDecoder: ~Copyable {
    /// What became of a key or a value.
    enum Outcome {
        /// The columns hold the whole key or value, or it is null.
        case complete
        /// The raw bytes must be kept, because the columns are null or hold only part of the data.
        case kept
        case bad(DataError)
    }

    /// The maximum size of an encoded null: a schema prefix with a GUID, and the index of a union branch.
    private static var maxNullBytes: Int { 18 }

    let leaves: Range<Int>
    /// The schema of the record that was prepared last.
    private var route: Route?
    /// Copies of that schema's id and name, so that a row can take them without reference counting.
    private(set) var schemaID: Int32?
    private var schemaName: ByteBuffer = ByteBuffer()
    private var hasSchemaName: Bool = false
    private let mode: ColumnMode
    private var router: SchemaRouter?
    private var versions: VersionChoice?
    /// How the prepared record is decoded; with neither a plan nor an error, only its raw bytes are kept.
    private var plan: Plan?
    private var error: DataError?
    /// Whether the Avro schema was guessed; data of another schema can decode without an error, into the wrong fields.
    private var isGuess: Bool = false
    private var isJSON: Bool = false
    /// The number of bytes before and after the payload of the prepared record.
    private var margins: (front: Int, back: Int) = (0, 0)
    /// The schema prefix of the prepared record; a record without headers that has the same prefix needs no new schema lookup.
    private var frame: (bits: UInt64, mask: UInt64)?

    /// With `only`, it fills only the columns with these ids.
    init(
        _ part: RecordPart, mode: ColumnMode, in table: TableColumns, only wanted: Set<Int>?,
        _ supplier: any TableSupplier
    ) {
        self.mode = mode
        leaves = table.leaves(of: part)
        var missing: Set<SchemaUse> = []
        let compile = { (route: Route) throws -> Plan? in
            let use = SchemaUse(part, of: route)
            if !missing.contains(use) {
                let lineage = try table.lineage(for: use, from: supplier)
                if let plan = try table.plan(
                    for: use, schema: route.schema, lineage: lineage, only: wanted)
                {
                    return plan
                }
                missing.insert(use)
            }
            throw MissingColumns(use: use)
        }
        if mode == .auto || mode == .schema {
            router = SchemaRouter(
                part, trust: mode == .auto ? .topic : .any, readsConnect: table.mapping > 1,
                supplier: supplier, compile: compile)
        } else if mode == .latest {
            versions = VersionChoice(supplier, compile: compile)
        } else if let source = Source(mode, for: part) {
            do throws(SchemaError) {
                plan = try table.plan(source, for: part, only: wanted)
                if plan == nil { error = DataError("the table has no column for it") }
            } catch {
                self.error = DataError(error.description)
            }
        }
    }

    /// About the memory of its compiled plans.
    var byteCount: Int { router?.byteCount ?? versions?.byteCount ?? 0 }

    /// Whether the record that was prepared last has a plan, so that its columns say something about it.
    var hasPlan: Bool { plan != nil }

    /// See `Plan.hasShortIntegers(in:)`.
    func hasShortIntegers(in leaf: Int) -> Bool { plan?.hasShortIntegers(in: leaf) ?? false }

    /// See ``VersionChoice/rivalID``.
    var rivalID: Int32? { versions?.rivalID }

    /// See `Plan.layout`.
    var layout: [SourceColumn] { plan?.layout ?? [] }

    /// Finds the schema of a key or a value that is not null.
    @inline(__always) mutating func prepare(
        _ bytes: RawSpan, of record: borrowing Record, at timestamp: Int64
    ) throws {
        if let frame, record.headerCount == 0, bytes.byteCount >= margins.front,
            bytes.word(at: 0) & frame.mask == frame.bits
        {
            return
        }
        try findRoute(of: bytes, in: record, at: timestamp)
    }

    private mutating func findRoute(
        of bytes: RawSpan, in record: borrowing Record, at timestamp: Int64
    )
        throws
    {
        if let router {
            frame = nil
            try router.find(bytes, of: record)
            if router.routeID != route.map(ObjectIdentifier.init) { take(router.route) }
            margins = (router.payload.lowerBound, bytes.byteCount - router.payload.upperBound)
            if 5...8 ~= margins.front, record.headerCount == 0, route?.frame != nil {
                let mask: UInt64 = .max >> (64 - 8 * margins.front)
                frame = (bytes.word(at: 0) & mask, mask)
            }
            guard mode == .schema, route == nil else { return }
            error = router.problem ?? DataError("it has no id of a schema")
        } else if let versions {
            take(try versions.route(of: bytes, at: timestamp))
            if route == nil { error = versions.problem }
            // No JSON begins with a zero, so that is the schema id of a producer that uses a registry.
            margins.front = isJSON && bytes.byteCount > 5 && bytes[at: 0] == 0 ? 5 : 0
        }
    }

    @inline(__always) private mutating func take(_ found: Route?) {
        guard found !== route else { return }
        route = found
        plan = found?.plan
        error = found?.error
        isGuess = mode == .latest && plan?.format == .avro
        isJSON = found?.isJSON ?? false
        schemaID = found?.id
        hasSchemaName = found?.name != nil
        schemaName.removeAll()
        let name = (found?.name ?? "").utf8
        unsafe schemaName.append(name.span.bytes)
    }

    /// Decodes the key or value of the prepared record into its leaf columns.
    @inline(__always) func fill(_ bytes: RawSpan, _ cells: inout Cells) -> Outcome {
        guard let plan else {
            cells.rows.appendNull(to: leaves)
            return error.map { .bad($0) } ?? .kept
        }
        do {
            try plan.fill(bytes.extracting(payload(of: bytes.byteCount)), &cells)
        } catch {
            return refuse(error, &cells)
        }
        return cells.isLossy || isGuess ? .kept : .complete
    }

    /// Decodes a Debezium change event into its leaf columns, and rejects an event that does not change a row.
    func fill(event bytes: RawSpan, hasKey: Bool, _ cells: inout Cells) -> (
        Outcome, RowWriter.Event
    ) {
        let outcome = fill(bytes, &cells)
        if case .bad = outcome { return (outcome, .other) }
        let change = plan?.change(in: cells)
        let reason: String
        switch (change.map { Unicode.Scalar($0.op) }, change?.hasRow) {
        case (nil, _): reason = "it has no schema of the topic; JSON needs schemas.enable=true"
        case ("u", _) where !hasKey, ("d", _) where !hasKey:
            reason = "a change without a key cannot find its row; set message.key.columns"
        case ("d", _): return (outcome, .delete)
        case ("r", true), ("c", true), ("u", true): return (outcome, .other)
        case ("t", _):
            reason =
                "the source table was truncated; only the lake table of a topic with one partition drops its rows"
            return (refuse(DataError(reason), &cells), .truncation)
        default: reason = "the event is no change of a row"
        }
        return (refuse(DataError(reason), &cells), .other)
    }

    /// Appends the name of the prepared record's schema to a leaf column.
    @inline(__always) func fill(schemaNameOf bytes: RawSpan, _ leaf: Int, _ rows: inout RowGroup) {
        if bytes.byteCount <= Self.maxNullBytes, isNull(bytes) {
            let name = "null".utf8
            unsafe rows.append(name.span.bytes, to: leaf)
        } else if hasSchemaName {
            rows.append(schemaName.bytes, to: leaf)
        } else {
            rows.appendNull(to: leaf..<leaf &+ 1)
        }
    }

    /// Whether the bytes encode the null branch of a top-level union instead of a record.
    private func isNull(_ bytes: RawSpan) -> Bool {
        guard let plan else { return false }
        return plan.isNull(bytes.extracting(payload(of: bytes.byteCount)))
    }

    @inline(__always) private func payload(of byteCount: Int) -> Range<Int> {
        margins.front..<byteCount &- margins.back
    }

    private func refuse(_ error: DataError, _ cells: inout Cells) -> Outcome {
        cells.rows.discardRow(in: leaves)
        cells.rows.appendNull(to: leaves)
        return .bad(error)
    }
}
