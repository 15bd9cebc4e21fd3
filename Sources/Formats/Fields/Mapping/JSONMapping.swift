import Encoding
import JSONSchemas
import SchemaCore

/// Says which columns the values of a JSON Schema become.
struct JSONMapping {
    private let schema: JSONSchema
    private let version: MappingVersion
    private var budget: ColumnBudget
    /// The `ValueForm.origin` of each enclosing value, by which recursion is detected.
    private var path: [[Int]] = []
    private var cost: Int = 0

    init(_ schema: JSONSchema, _ version: MappingVersion, _ budget: ColumnBudget) {
        self.schema = schema
        self.version = version
        self.budget = budget
    }

    /// Maps the value at a place of the schema; `depth` is 0 for an object whose members are top-level columns.
    mutating func value(at place: [Int], depth: Int) throws(SchemaError) -> SourceField {
        let form = ValueForm(at: place, in: schema)
        cost += form.cost
        guard cost <= SchemaLimits.steps else {
            throw SchemaError("its columns take more than \(SchemaLimits.steps) steps to find")
        }
        let mayNest = depth <= ColumnBudget.maxDepth && !path.contains(form.origin)
        let inner = max(depth, 1) + 1
        path.append(form.origin)
        defer { path.removeLast() }
        switch form.kind {
        case .boolean: return try budget.leaf(.boolean, .boolean)
        case .integer: return try leaf(.long, .long, form.annotations)
        case .number: return try leaf(.double, .double, form.annotations)
        case .string: return try leaf(.string, .string, form.annotations)
        case .object
        where version == .second && form.annotations["title"]?.string == ConnectType.variableDecimal:
            return try budget.leaf(.string, .scaled)
        case .array(let items) where mayNest:
            return SourceField(.list, .list, parts: [try value(at: items, depth: inner)])
        case .map(let values) where mayNest:
            let key = try budget.leaf(.string, .string)
            return SourceField(.map, .map, parts: [key, try value(at: values, depth: inner)])
        case .object(let members, let isOpen) where mayNest:
            var record = SourceField(.record, .record)
            for (name, place) in members {
                let part = try value(at: place, depth: depth + 1).named(name)
                record.parts.append(try budget.counted(part))
            }
            if isOpen { record.parts.append(try budget.leaf(.extra, .extra).named("__extra")) }
            return record
        case .array, .map, .object, .mixed: return try budget.leaf(.json, .json)
        }
    }

    /// A number or a string, with the logical type that its annotations name.
    private mutating func leaf(_ kind: Column.Kind, _ action: Step.Action, _ annotations: JSON)
        throws(SchemaError) -> SourceField
    {
        var field = try budget.leaf(kind, action)
        guard version == .second else { return field }
        let title = annotations["title"]?.string
        switch (kind, annotations["connect.type"]?.string ?? annotations["format"]?.string) {
        case (.string, "date"): field.become(.date, .timeText)
        case (.string, "date-time"): field.become(.timestamptz, .timeText)
        case (.long, "int32"): field.step.isShort = true
        case (.double, "float32"):
            field.become(.float, .float)
            field.step.isShort = true
        case (.double, "float64"): field.become(.double, .float)
        // The schema calls a decimal a number, but the converter writes Base64 by default.
        case (.string, "bytes"),
            (.double, _) where title == ConnectType.decimal:
            field.become(.binary, .base64)
        default: break
        }
        ConnectType.apply(title, parameters: annotations["connect.parameters"], to: &field)
        return kind == .double && field.kind == .binary ? SourceField(kind, action) : field
    }
}
