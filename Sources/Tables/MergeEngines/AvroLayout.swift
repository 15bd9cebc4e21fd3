import Avro
import Configuration
import Encoding
import Fields
import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats

/// A version of an Avro record, with what merging needs to know of each field.
final class AvroLayout {
    let compiled: CompiledSchema
    let schema: AvroSchema
    let fields: [AvroType.Field]
    /// Nil unless the row is inside Debezium's event.
    let event: AvroEvent?
    /// The type of the row.
    private let record: Int
    private let frame: [UInt8]
    /// The encoded values that stand for one that has not changed.
    private let placeholders: [[UInt8]]
    private let nulls: [ArraySlice<UInt8>?]
    private let functions: [MergeEngine.Function?]
    /// For other versions, where each of their fields is in this one.
    private var places: [ObjectIdentifier: [Int?]] = [:]

    init(_ compiled: CompiledSchema, _ rules: FieldRules) throws(DataError) {
        guard let schema = compiled.schema as? AvroSchema, schema.types[schema.root].kind == .record
        else { throw DataError(.noRecord) }
        self.compiled = compiled
        self.schema = schema
        event = rules.unwraps ? try AvroEvent(schema) : nil
        record = event?.record ?? schema.root
        fields = schema.types[record].fields
        placeholders = rules.placeholder?.inAvro ?? []
        frame = SchemaFrame(.id(compiled.registered.id ?? 0)).bytes
        nulls = fields.map { schema.null(of: $0.type)?[...] }
        functions = fields.map { field in
            rules.functions[field.name]
                ?? field.aliases.lazy.compactMap { rules.functions[$0] }.first
        }
    }

    /// Merges a change into a row, and encodes the result in this schema version; without a change, the named fields become null.
    func merge(_ change: AvroRow?, setting names: Set<String>?, into row: AvroRow?)
        throws(DataError)
        -> [UInt8]
    {
        precondition(change != nil || row != nil, "nothing is merged")
        let isNamed: [Bool]? = try names.map { names throws(DataError) in try flags(for: names) }
        let new: [ArraySlice<UInt8>?]? = try values(of: change)
        let old: [ArraySlice<UInt8>?]? = try values(of: row)
        var bytes: [UInt8] = event == nil ? frame : []
        bytes.reserveCapacity(256)
        for place in fields.indices {
            do throws(DataError) {
                bytes += try merged(
                    place, new?[place], isNamed: isNamed?[place], into: old?[place],
                    retracts: new == nil)
            } catch {
                throw error.inside(field: fields[place].name)
            }
        }
        guard let event, let source = change ?? row else { return bytes }
        return try frame + event.payload(of: bytes, like: source)
    }

    private func flags(for names: Set<String>) throws(DataError) -> [Bool] {
        let flags: [Bool] = fields.map {
            names.contains($0.name) || $0.aliases.contains(where: names.contains)
        }
        guard flags.count(where: { $0 }) < names.count,
            !names.isSubset(of: fields.flatMap { [$0.name] + $0.aliases })
        else { return flags }
        throw DataError(.unknownColumn)
    }

    /// Merges one field; `new` or `old` is nil if that record is absent or its schema version lacks the field.
    private func merged(
        _ place: Int, _ new: ArraySlice<UInt8>?, isNamed: Bool?, into old: ArraySlice<UInt8>?,
        retracts: Bool
    ) throws(DataError) -> ArraySlice<UInt8> {
        let null: ArraySlice<UInt8>? = nulls[place]
        // A union has the number of its branch before the value.
        if let new,
            placeholders.contains(where: {
                0...1 ~= new.count - $0.count && new.suffix($0.count) == $0[...]
            })
        {
            return old ?? null ?? new
        }
        if let new, new != null, isNamed != false {
            guard let function = functions[place] else { return new }
            if function != .first { _ = try quantity(new, at: place, for: function) }
            guard let old, old != null else { return new }
            return try function.apply(to: old, new) { value throws(DataError) in
                try quantity(value, at: place, for: function)
            } writing: { sum throws(DataError) in
                try payload(of: sum, like: new, at: place)
            }
        }
        if isNamed == true, retracts || functions[place] == nil {
            guard let null else { throw DataError(.notNullable) }
            return null
        }
        guard
            let kept = old ?? (new == nil ? nil : null ?? new)
                ?? schema.absent(fields[place], of: record)?[...]
        else { throw DataError(.noValue) }
        return kept
    }

    /// Returns the values of a row in the order and the types of this version.
    private func values(of row: AvroRow?) throws(DataError) -> [ArraySlice<UInt8>?]? {
        guard let row else { return nil }
        let other: AvroLayout = row.layout
        precondition(row.values.count == other.fields.count, "the row only stands for its schema")
        guard other !== self else { return row.values }
        let known: [Int?] =
            places[ObjectIdentifier(other)]
            ?? other.fields.map { schema.position(of: $0, in: record) }
        places[ObjectIdentifier(other)] = known
        var values: [ArraySlice<UInt8>?] = fields.map { _ in nil }
        for (index, value) in row.values.enumerated() {
            let field: AvroType.Field = other.fields[index]
            guard let place = known[index] else {
                guard value == other.nulls[index] else { throw .lacking(field.name) }
                continue
            }
            // A null from the other version counts as a missing value if the field is not nullable in this version.
            guard value != other.nulls[index] || nulls[place] != nil else { continue }
            var reader: PayloadReader = PayloadReader(unsafe value.span.bytes)
            var payload: [UInt8] = []
            do throws(DataError) {
                try schema.rewrite(
                    &reader, from: field.type, of: other.schema, as: fields[place].type,
                    into: &payload)
            } catch {
                throw error.inside(field: field.name)
            }
            values[place] = payload[...]
        }
        return values
    }

    // MARK: Aggregates

    private func quantity(
        _ value: ArraySlice<UInt8>, at place: Int, for function: MergeEngine.Function
    )
        throws(DataError) -> Quantity
    {
        var reader: PayloadReader = PayloadReader(unsafe value.span.bytes)
        let index: Int = try schema.branch(of: fields[place].type, in: &reader)
        switch (schema.types[index].kind, schema.types[index].logical) {
        case (.int, _), (.long, _): return .exact(DecimalNumber(Int128(try reader.long())))
        case (.float, _): return .floating(Double(Float(bitPattern: try reader.fixed(UInt32.self))))
        case (.double, _): return .floating(Double(bitPattern: try reader.fixed(UInt64.self)))
        case (let kind, .decimal(_, let scale)?):
            let bytes: [UInt8] =
                kind == .fixed
                ? try reader.take(reader.remaining).array : try reader.counted().array
            let sign: Int128 = bytes.first ?? 0 >= 0x80 ? -1 : 0
            guard bytes.dropLast(16).allSatisfy({ $0 == UInt8(truncatingIfNeeded: sign) }) else {
                break
            }
            return .exact(
                DecimalNumber(bytes.reduce(sign) { $0 << 8 | Int128($1) }, scale: Int(scale)))
        case (.string, _) where function != .sum: return Quantity(text: try reader.counted().array)
        default: break
        }
        throw DataError(function == .sum ? .noNumber : .noOrder)
    }

    /// Encodes a sum in the same union branch as `value`.
    private func payload(of sum: Quantity, like value: ArraySlice<UInt8>, at place: Int)
        throws(DataError) -> [UInt8]
    {
        var reader: PayloadReader = PayloadReader(unsafe value.span.bytes)
        let index: Int = try schema.branch(of: fields[place].type, in: &reader)
        var payload: [UInt8] = Array(value.prefix(reader.position))
        switch (sum, schema.types[index].kind, schema.types[index].logical) {
        case (.exact(let number), .int, _), (.exact(let number), .long, _):
            guard let whole = number.integer,
                schema.types[index].kind == .long || Int32(exactly: whole) != nil
            else { throw DataError(.overflow) }
            payload.append(long: whole)
        case (.floating(let number), .float, _) where Float(number).isFinite:
            payload.append(littleEndian: UInt64(Float(number).bitPattern), count: 4)
        case (.floating(let number), .double, _):
            payload.append(littleEndian: number.bitPattern, count: 8)
        case (.exact(let number), let kind, .decimal(let precision, let scale)?):
            guard let digits = number.unscaled(scale: Int(scale)), number.digitCount <= precision
            else { throw DataError(.overflow) }
            let bitCount: Int = 129 - (digits < 0 ? ~digits : digits).leadingZeroBitCount
            let count: Int = kind == .fixed ? schema.types[index].size : (bitCount + 7) / 8
            let bytes: [UInt8] = (0..<count).reversed().map {
                UInt8(truncatingIfNeeded: digits >> (8 * $0))
            }
            if kind == .fixed { payload += bytes } else { payload.append(counted: bytes) }
        default: throw DataError(.overflow)
        }
        return payload
    }
}
