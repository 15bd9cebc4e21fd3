import Avro
import Bytes
import Configuration
import Encoding
import Fields
import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats

/// Merges changes into rows in one version of an Avro schema.
///
/// It applies the rules to the cells of the change, and removes those whose fields keep their old values. The
/// ``WritePlan`` then writes the rest over the old row.
final class AvroMerger {
    let compiled: CompiledSchema
    let plan: WritePlan
    private let frame: [UInt8]
    /// The encoded values that stand for one that has not changed.
    private let placeholders: [[UInt8]]
    private let functions: [MergeEngine.Function?]
    /// The last names of a header `strom.columns`, and which fields they name.
    private var named: (names: Set<String>?, flags: [Bool]) = (nil, [])

    init(_ compiled: CompiledSchema, _ rules: FieldRules) throws(DataError) {
        guard let schema = compiled.schema as? AvroSchema, schema.types[schema.root].kind == .record
        else { throw DataError(.noRecord) }
        guard let plan = try? WritePlan(schema, unwraps: rules.unwraps) else {
            throw DataError(.noEvent)
        }
        self.compiled = compiled
        self.plan = plan
        frame = SchemaFrame(.id(compiled.registered.id ?? 0)).bytes
        placeholders = rules.placeholder?.inAvro ?? []
        functions = plan.fields.map {
            ([$0.name] + $0.aliases).compactMap { rules.functions[$0] }.first
        }
    }

    /// Takes a payload of this version apart.
    func split(_ payload: RawSpan, into value: inout SplitValue) throws(DataError) {
        do throws(DataError) {
            if try plan.split(payload, into: &value.row, event: &value.event) { return }
        } catch {
            throw error == WritePlan.extraBytes ? DataError(.extraBytes) : error
        }
        throw DataError(.noEvent)
    }

    /// Whether a row of this version has null in all fields but the named ones.
    func hasOnly(_ names: Set<String>, _ row: borrowing Row) -> Bool {
        (0..<row.count).allSatisfy { isNull($0, in: row) || plan.fields[$0].isAmong(names) }
    }

    /// Appends the new row in this version; if the change has no value, the named fields become null.
    func merge(
        _ new: inout SplitValue, setting names: Set<String>?, into old: inout SplitValue,
        _ out: inout ByteBuffer
    ) throws(DataError) {
        if let names, names != named.names { named = (names, try flags(for: names)) }
        try convert(&new)
        try convert(&old)
        let retracts: Bool = new.format == nil
        for cell in functions.indices {
            do throws(DataError) {
                let isNamed: Bool? = names == nil ? nil : named.flags[cell]
                try merge(cell, &new.row, into: old.row, isNamed: isNamed, retracts: retracts)
            } catch {
                throw error.inside(field: plan.fields[cell].name)
            }
        }
        if retracts { swap(&new.event, &old.event) }
        // `before` would have the old row of only one source, or a copy of values that a mask of `after` hides.
        if let before = plan.eventFields.firstIndex(where: { $0.name == "before" }) {
            new.event.remove(before)
        }
        out.append(contentsOf: frame)
        try plan.encode(new.row, over: old.row, event: new.event, prefersDefaults: true, into: &out)
    }

    private func flags(for names: Set<String>) throws(DataError) -> [Bool] {
        guard names.allSatisfy({ plan.position(of: $0) != nil }) else {
            throw DataError(.unknownColumn)
        }
        return plan.fields.map { $0.isAmong(names) }
    }

    /// Leaves a field's new value in the change, or nothing if the old value or the default applies.
    private func merge(
        _ cell: Int, _ new: inout Row, into old: borrowing Row, isNamed: Bool?, retracts: Bool
    ) throws(DataError) {
        let isUnchanged: Bool = new.has(cell) && isPlaceholder(new[cell])
        if !isUnchanged, isNamed != false, !isNull(cell, in: new) {
            if let function = functions[cell] { try combine(cell, &new, old, by: function) }
        } else if !isUnchanged, isNamed == true, retracts || functions[cell] == nil {
            guard let null = plan.fields[cell].null else { throw DataError(.notNullable) }
            new.set(cell, to: unsafe null.span.bytes)
        } else if old.has(cell) {
            new.remove(cell)
        } else if new.has(cell) {
            if let null = plan.fields[cell].null { new.set(cell, to: unsafe null.span.bytes) }
        } else if plan.fields[cell].absent == nil {
            throw DataError(.noValue)
        }
    }

    /// A missing cell counts as null.
    private func isNull(_ cell: Int, in row: borrowing Row) -> Bool {
        guard row.has(cell), let null = plan.fields[cell].null else { return !row.has(cell) }
        return row[cell].equals(null)
    }

    /// A union has the number of its branch before the value.
    private func isPlaceholder(_ value: RawSpan) -> Bool {
        placeholders.contains { value.equals($0) || value.extracting(droppingFirst: 1).equals($0) }
    }

    /// Brings a value into the order and the types of this version.
    private func convert(_ value: inout SplitValue) throws(DataError) {
        guard let other = value.format?.avro else {
            return value.row.removeAll(cells: functions.count)
        }
        guard other !== self else { return }
        let given: Row = exchange(&value.row, with: Row())
        value.row.removeAll(cells: functions.count)
        for (index, field) in other.plan.schema.types[other.plan.record].fields.enumerated() {
            let cell: Int? = plan.schema.position(of: field, in: plan.record)
            // A null counts as a missing value if this version has no null for it.
            if other.isNull(index, in: given), cell.flatMap({ plan.fields[$0].null }) == nil {
                continue
            }
            guard let cell else { throw .lacking(field.name) }
            do throws(DataError) {
                try rewrite(
                    given[index], field.type, of: other, as: plan.fields[cell].type, cell,
                    &value.row)
            } catch {
                throw error.inside(field: field.name)
            }
        }
        // The fields of the event are kept as far as this version has them.
        let event: Row = exchange(&value.event, with: Row())
        value.event.removeAll(cells: plan.eventFields.count)
        for (index, field) in other.plan.eventFields.enumerated() where index != other.plan.after {
            guard let cell = plan.eventFields.firstIndex(where: { $0.name == field.name }) else {
                continue
            }
            try? rewrite(
                event[index], field.type, of: other, as: plan.eventFields[cell].type, cell,
                &value.event)
        }
    }

    private func rewrite(
        _ value: RawSpan, _ type: Int, of other: AvroMerger, as wanted: Int, _ cell: Int,
        _ row: inout Row
    ) throws(DataError) {
        var reader: PayloadReader = PayloadReader(value)
        var payload: [UInt8] = []
        try plan.schema.rewrite(
            &reader, from: type, of: other.plan.schema, as: wanted, into: &payload)
        row.set(cell, to: unsafe payload.span.bytes)
    }

    // MARK: Aggregates

    private func combine(
        _ cell: Int, _ new: inout Row, _ old: borrowing Row, by function: MergeEngine.Function
    ) throws(DataError) {
        let type: Int = plan.fields[cell].type
        let outcome: MergeEngine.Function.Outcome = try function.combine(
            new[cell], with: isNull(cell, in: old) ? nil : old[cell]
        ) { value throws(DataError) in try quantity(value, as: type, for: function) }
        switch outcome {
        case .old: new.remove(cell)
        case .new: break
        case .computed(let result):
            // The result has the same branch of a union as the change.
            var reader: PayloadReader = PayloadReader(new[cell])
            let index: Int = try plan.schema.branch(of: type, in: &reader)
            let branch: Int? = plan.schema.types[type].parts.firstIndex(of: index)
            try new.set(cell) { out throws(DataError) in
                if let branch { out.appendVarint(Int64(branch)) }
                try write(
                    result, as: index, or: function == .product ? .productOverflow : .overflow,
                    to: &out)
            }
        }
    }

    private func quantity(_ value: RawSpan, as type: Int, for function: MergeEngine.Function)
        throws(DataError) -> Quantity?
    {
        var reader: PayloadReader = PayloadReader(value)
        let index: Int = try plan.schema.branch(of: type, in: &reader)
        switch (plan.schema.types[index].kind, plan.schema.types[index].logical) {
        case (.int, _), (.long, _): return .exact(DecimalNumber(Int128(try reader.long())))
        case (.float, _): return .floating(Double(Float(bitPattern: try reader.fixed(UInt32.self))))
        case (.double, _): return .floating(Double(bitPattern: try reader.fixed(UInt64.self)))
        case (.boolean, _): return .boolean(try reader.fixed(UInt8.self) != 0)
        case (let kind, .decimal(_, let scale)?):
            guard function != .product else { throw DataError(.decimalFactor) }
            let count: Int = kind == .fixed ? reader.remaining : Int(try reader.long())
            return Int128(twosComplement: try reader.take(count)).map {
                .exact(DecimalNumber($0, scale: Int(scale)))
            }
        case (.string, _): return Quantity(text: try reader.counted().array)
        default: return nil
        }
    }

    private func write(
        _ result: Quantity, as index: Int, or overflow: MergeFlaw, to out: inout ByteBuffer
    )
        throws(DataError)
    {
        switch (result, plan.schema.types[index].kind, plan.schema.types[index].logical) {
        case (.exact(let number), let kind, .decimal(let precision, let scale)?):
            guard let digits = number.unscaled(scale: Int(scale)), number.digitCount <= precision
            else { throw DataError(overflow) }
            out.append(decimal: digits, size: kind == .fixed ? plan.schema.types[index].size : nil)
        case (.exact(let number), let kind, _) where kind == .int || kind == .long:
            guard let whole = number.integer, kind == .long || Int32(exactly: whole) != nil
            else { throw DataError(overflow) }
            out.appendVarint(whole)
        case (.floating(let number), .float, _) where Float(number).isFinite:
            out.append(Float(number).bitPattern.byteSwapped)
        case (.floating(let number), .double, _): out.append(number.bitPattern.byteSwapped)
        default: throw DataError(overflow)
        }
    }
}

extension WritePlan.Field {
    fileprivate func isAmong(_ names: Set<String>) -> Bool {
        names.contains(name) || aliases.contains(where: names.contains)
    }
}
