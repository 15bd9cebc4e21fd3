import Avro
import Bytes
import Encoding
import Fields
import JSONSchemas
import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats

/// A table's columns, compiled for one version of its schema: it turns the members of a row into a payload.
///
/// A column of scalars has a `ScalarStep`, which encodes the member where it lies. Only the other members become trees.
/// JSON Schema and Protobuf judge a value as a whole, so there one such member makes a tree of the row.
final class VersionEncoder {
    /// What becomes of the members with one name.
    private struct Step {
        let scalar: ScalarStep?
        /// The position of the field in an Avro record, or else in ``labels``.
        let field: Int
        /// The first column that has the same field.
        let owner: Int
        /// Whether a JSON Schema demands the member.
        let isRequired: Bool
    }

    let compiled: CompiledSchema
    /// Nil unless the rows are Avro records.
    let plan: WritePlan?
    /// Nil unless it is a JSON Schema.
    let forms: RowForms?
    private let shape: InputColumn
    private let converter: KeyConverter
    private let unwraps: Bool
    /// The names of the steps; both are in reverse order, since a row is searched backwards.
    private var names: Row = Row()
    private var steps: [Step] = []
    /// The names of the fields.
    private let labels: Row
    private let requiredCount: Int
    /// For each column, the number of the last row that has named its field.
    private var seen: [Int]
    private var rowNumber: Int = 0
    private var new: Row = Row()
    private let nothing: Row = Row()

    /// The keywords of an object in JSON Schema that steps can check.
    private static let simpleKeywords: Set<String> = [
        "type", "properties", "required", "additionalProperties", "title", "description", "$schema",
        TableSchema.droppedProperty, "strom.version",
    ]

    init(_ compiled: CompiledSchema, for shape: InputColumn, isStruct: Bool, unwraps: Bool)
        throws(DataError)
    {
        let avro: AvroSchema? = isStruct ? compiled.schema as? AvroSchema : nil
        guard !unwraps || avro?.outerFieldNames.contains("op") == true else {
            throw DataError("its schema is no change event of Debezium")
        }
        let plan: WritePlan? = try avro.map { avro throws(DataError) in
            try WritePlan(avro, unwraps: unwraps)
        }
        let json: JSONSchema? = compiled.schema as? JSONSchema
        let document: JSON? = json.flatMap { JSON(reading: Array($0.canonicalText.utf8)) }
        let isSimple: Bool =
            document?.members?.allSatisfy { Self.simpleKeywords.contains($0.0) } == true
        let properties: [[UInt8]: JSON] = Dictionary(
            (isStruct && isSimple ? document?["properties"]?.members ?? [] : []).map {
                (Array($0.utf8), $1)
            }
        ) { $1 }
        let required: Set<String> = Set(document?["required"]?.items?.compactMap(\.string) ?? [])
        (self.compiled, self.shape, self.unwraps, self.plan) = (compiled, shape, unwraps, plan)
        forms = json.map(RowForms.init)
        converter = KeyConverter(compiled.schema)
        labels = Row(names: shape.parts.map(\.fieldName))
        requiredCount = properties.isEmpty ? .max : required.count
        seen = shape.parts.map { _ in 0 }
        for (position, part) in shape.parts.enumerated().reversed() {
            guard let fit = part.fit else { continue }
            let field: Int? = plan?.position(of: part.fieldName)
            var scalar: ScalarStep? = properties[Array(part.fieldName.utf8)].flatMap {
                ScalarStep(fit.column, isInt: fit.isInt, as: $0)
            }
            if let plan, let field {
                scalar = ScalarStep(
                    fit.column, isInt: fit.isInt, as: plan.fields[field].type, of: plan.schema)
            }
            let step: Step = Step(
                scalar: scalar, field: field ?? position, owner: shape.fieldNumbers[position],
                isRequired: required.contains(part.fieldName))
            for name in fit.column.sourceNames.filter({ $0 != fit.column.name }) + [fit.column.name]
            where shape.position(of: name) == position {
                names.append(name, [])
                steps.append(step)
            }
        }
    }

    /// Appends an Avro payload with the members of `given`, and with the fields of `old` otherwise.
    func append(
        _ given: borrowing Row, over old: borrowing Row, _ policy: WritePlan.Policy,
        by plan: WritePlan, to out: inout ByteBuffer
    ) throws(DataError) {
        var others: [(String, JSON)] = []
        var last: Int = 0
        rowNumber += 1
        new.removeAll(cells: plan.fields.count)
        for cell in 0..<given.count where given.has(cell) {
            guard let step = step(for: given.name(of: cell), after: &last) else {
                others = given.members
                break
            }
            var isTaken: Bool = false
            if let scalar = step.scalar {
                try new.set(step.field) { isTaken = scalar.append(given[cell], to: &$0) }
            }
            if !isTaken { others.append(given.member(cell)) }
        }
        if !others.isEmpty {
            let fields: JSON = try converted(.object(shape.fields(of: others)))
            try plan.set(fields.members ?? [], in: &new, over: old, policy)
        }
        try plan.encode(
            new, over: old, event: nothing, prefersDefaults: policy.prefersDefaults, into: &out)
    }

    /// Appends the payload of a whole value, whose members have the names of its fields.
    func append(tree: JSON, _ policy: WritePlan.Policy, to out: inout ByteBuffer) throws(DataError)
    {
        let value: JSON = try converted(tree)
        if let plan {
            new.removeAll(cells: plan.fields.count)
            try plan.set(value.members ?? [], in: &new, over: nothing, policy)
            try plan.encode(
                new, over: nothing, event: nothing, prefersDefaults: policy.prefersDefaults,
                into: &out)
        } else if let avro = compiled.schema as? AvroSchema {
            try WritePlan.encode(value, by: avro, policy, into: &out)
        } else {
            var payload: [UInt8] = []
            try compiled.encode(
                forms?.withoutNulls(value) ?? value, message: compiled.type == .protobuf ? [0] : [],
                into: &payload)
            out.append(contentsOf: payload)
        }
    }

    /// Takes the row of a payload that any version has written, in the types of this one.
    func split(
        _ payload: [UInt8], writtenBy other: WritePlan, for plan: WritePlan, into old: inout Row
    ) throws(DataError) {
        var value: [UInt8] = payload
        if let after = other.after {
            var event: Row = Row()
            _ = try other.split(unsafe payload.span.bytes, into: &old, event: &event)
            value = event[after].array
        }
        if other.schema.canonicalText != plan.schema.canonicalText {
            let given: [UInt8] = exchange(&value, with: [])
            var checker: PayloadReader = PayloadReader(unsafe given.span.bytes)
            try other.schema.skip(other.outer, in: &checker)
            var reader: PayloadReader = PayloadReader(unsafe given.span.bytes)
            try plan.schema.rewrite(
                &reader, from: other.outer, of: other.schema, as: plan.outer, into: &value)
        }
        _ = try plan.split(unsafe value.span.bytes, into: &old)
    }

    /// Appends an object in JSON without the null members; false, with some bytes appended, if the schema must judge it.
    func append(json given: borrowing Row, to out: inout ByteBuffer) -> Bool {
        let start: Int = out.count
        var (last, missingCount): (Int, Int) = (0, requiredCount)
        rowNumber += 1
        for cell in 0..<given.count where given.has(cell) {
            guard let step = step(for: given.name(of: cell), after: &last), let scalar = step.scalar
            else { return false }
            if given.isNull(cell) { continue }
            out.append(UInt8(ascii: out.count == start ? "{" : ","))
            labels.write(labelOf: step.field, to: &out)
            guard scalar.append(given[cell], to: &out) else { return false }
            if step.isRequired { missingCount -= 1 }
        }
        out.append(UInt8(ascii: "}"))
        return missingCount == 0 && out.count > start + 1
    }

    /// Finds the step of a member, first behind that of the last; nil for an unknown name, and for a field that is named again.
    @inline(__always) private func step(for name: RawSpan, after last: inout Int) -> Step? {
        guard let index = names.cell(named: name, before: last),
            exchange(&seen[steps[index].owner], with: rowNumber) != rowNumber
        else { return nil }
        last = index
        return steps[index]
    }

    /// Gives the times and decimals of Kafka Connect the form in which its converters store them.
    private func converted(_ row: JSON) throws(DataError) -> JSON {
        guard unwraps else { return try converter.stored(row) ?? row }
        return try converter.stored(.object([("after", row)]))?["after"] ?? row
    }
}
