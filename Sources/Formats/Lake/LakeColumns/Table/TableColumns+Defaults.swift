package import Encoding
import Fields
import Parquet
import SchemaCore
package import SchemaFormats

/// The default of a column, in the form that a table's metadata keeps.
package struct StoredDefault: Equatable, Sendable {
    package let part: RecordPart
    package let column: Int
    /// What `DefaultValue` reads.
    package let file: [UInt8]

    package var json: JSON {
        .object([
            ("part", .string(part.rawValue)), ("column", JSON(column)),
            ("file", .string(Base64.text(file))),
        ])
    }
}

extension StoredDefault {
    /// Reads what `json` gives.
    package init?(_ json: JSON) {
        guard let part = json["part"]?.string.flatMap(RecordPart.init),
            let column = json["column"]?.integer.flatMap(Int32.init(exactly:)),
            let file = json["file"]?.string.flatMap({ Base64.bytes($0) })
        else { return nil }
        self.init(part: part, column: Int(column), file: file)
    }
}

/// A default that a schema's earlier rows may lack; a value schema is identified by its id, a key schema as its keys name it.
package typealias DefaultGain = (schema: SchemaIdentifier, value: StoredDefault)

/// An Avro schema that has rows in a table.
///
/// A leader writes only with the defaults that are recorded here, so the committer learns of every change to them, even one
/// that needs no new column.
package struct UsedSchema: Equatable, Sendable {
    let use: SchemaUse
    /// A hash of the columns that have a default in its rows.
    let defaults: Int64

    init(_ use: SchemaUse, _ plan: Plan) {
        self.use = use
        defaults = plan.defaults.reduce(0) {
            ($0 &* 1_000_003 &+ Int64($1.id)) &* 2_003 &+ Int64($1.leaves.count)
        }
    }

    /// Reads what `json` gives.
    init?(_ json: JSON) {
        guard let use = json["use"].flatMap({ SchemaUse($0) }),
            let defaults = json["defaults"]?.integer
        else { return nil }
        self.use = use
        self.defaults = defaults
    }

    var json: JSON { .object([("use", use.json), ("defaults", .int(defaults))]) }
}

extension TableColumns {
    /// Records a schema's current defaults, and returns them if they differ from those in `known`.
    package mutating func takeDefaults(
        since known: UsedSchema, by suppliers: (RecordPart) -> any TableSupplier
    ) throws -> [DefaultGain] {
        let use = known.use
        let supplier = suppliers(use.part)
        guard let identifier = use.identifier,
            case .found(let schema, let id?) = try supplier.schema(
                identifier, mustBelong: false),
            let plan = noteDefaults(of: use, schema, try lineage(for: use, from: supplier)),
            UsedSchema(use, plan) != known
        else { return [] }
        let fields = fields
        var cells = Cells(fields: fields)
        var gains: [DefaultGain] = []
        for value in plan.defaults {
            cells.rows.removeAll()
            guard let field = fields.field(id: value.id),
                (try? plan.fill(value, repetition: 0, &cells)) != nil
            else { continue }
            let stored = StoredDefault(
                part: use.part, column: value.id,
                file: DefaultValue.file(of: field, in: cells.rows))
            gains.append((use.part == .key ? identifier : .id(id), stored))
        }
        return gains
    }

    /// Notes which defaults a schema's rows have, and returns its plan.
    @discardableResult mutating func noteDefaults(
        of use: SchemaUse, _ schema: any Schema, _ lineage: Lineage?
    ) -> Plan? {
        guard let plan = try? plan(source(schema, for: use, lineage: lineage), for: use.part) else {
            return nil
        }
        if !knowsDefaults(of: use, plan) {
            usedSchemas = usedSchemas.filter { $0.use != use } + [UsedSchema(use, plan)]
        }
        return plan
    }

    func knowsDefaults(of use: SchemaUse, _ plan: Plan) -> Bool {
        mapping == 1 || plan.format != .avro || usedSchemas.contains(UsedSchema(use, plan))
    }
}
