package import Encoding
package import SchemaCore

/// Converts one JSON value to an Avro payload.
///
/// The encoder walks the value and the schema together. It takes missing fields from their defaults,
/// and lets `UnionChoice` find the branch of a union for a value that does not name one.
package struct AvroEncoder {
    private let types: [AvroType]
    private let unions: [UnionChoice?]
    /// Whether a string for `bytes` or `fixed` has one character for each byte, whatever their logical type.
    private let isStandard: Bool
    /// Limits the work that the size of the value does not bound: defaults, and branches that do not fit.
    private var budget: StepBudget = StepBudget()
    var payload: [UInt8] = []

    init(types: [AvroType], unions: [UnionChoice?], isStandard: Bool) {
        self.types = types
        self.unions = unions
        self.isStandard = isStandard
    }

    /// Creates an encoder for values of any type of a schema.
    package init(_ schema: AvroSchema) {
        types = schema.types
        unions = types.map { $0.kind == .union ? UnionChoice($0, in: schema.types) : nil }
        isStandard = false
    }

    /// Returns the payload of one value, which has a budget of its own.
    package func payload(of value: JSON, as index: Int) throws(DataError) -> [UInt8] {
        var own: AvroEncoder = self
        try own.write(value, as: index, depth: 0)
        return own.payload
    }

    /// Appends a value that lies inside `depth` arrays and objects.
    mutating func write(_ value: JSON, as index: Int, depth: Int) throws(DataError) {
        switch (types[index].kind, value) {
        case (.union, _): try write(value, asUnion: index, depth: depth)
        case (.record, .object(let members)):
            try write(members, as: types[index], depth: Self.level(below: depth))
        case (.array, .array(let items)):
            let part = types[index].parts[0]
            let depth = try Self.level(below: depth)
            if !items.isEmpty { payload.append(long: items.count) }
            for (position, item) in items.enumerated() {
                do { try write(item, as: part, depth: depth) } catch {
                    throw error.inside(item: position)
                }
            }
            payload.append(0)
        case (.map, .object(let members)):
            let part = types[index].parts[0]
            let depth = try Self.level(below: depth)
            if !members.isEmpty { payload.append(long: members.count) }
            for (key, item) in members {
                payload.append(counted: Array(key.utf8))
                do { try write(item, as: part, depth: depth) } catch {
                    throw error.inside(field: key.quoted)
                }
            }
            payload.append(0)
        default:
            guard try write(scalar: value, as: types[index]) else {
                throw DataError(
                    "expected \(Self.expectation(of: types[index])), not \(value.title)")
            }
        }
    }

    private static func level(below depth: Int) throws(DataError) -> Int {
        guard depth < SchemaLimits.depth else { throw .tooDeep }
        return depth + 1
    }

    private mutating func write(_ members: [(String, JSON)], as record: AvroType, depth: Int)
        throws(DataError)
    {
        var given = [JSON?](repeating: nil, count: record.fields.count)
        for (name, value) in members {
            guard let position = record.positions[name] else {
                throw DataError("\(record.title) has no field \(name.quoted)")
            }
            guard given[position] == nil else {
                throw DataError("it is given twice").inside(field: name)
            }
            given[position] = value
        }
        for (field, value) in zip(record.fields, given) {
            do {
                if let value {
                    try write(value, as: field.type, depth: depth)
                } else {
                    try write(defaultOf: field, depth: depth)
                }
            } catch {
                throw error.inside(field: field.name)
            }
        }
    }

    private mutating func write(defaultOf field: AvroType.Field, depth: Int) throws(DataError) {
        guard let value = field.defaultValue else {
            throw DataError("it is missing, and has no default")
        }
        var encoder = DefaultEncoder(types: types, budget: budget, isChecking: false)
        guard try encoder.write(value, as: field.type, depth: depth) else {
            throw DataError("it is missing, and its default is no \(types[field.type].title)")
        }
        budget = encoder.budget
        payload += encoder.payload
    }

    private mutating func write(_ value: JSON, asUnion index: Int, depth: Int) throws(DataError) {
        guard let choice = unions[index] else { preconditionFailure("each union has its choice") }
        var union: AvroType { types[index] }
        let candidates: [Int]
        switch value {
        case .object(let members):
            if members.count == 1, let position = union.positions[members[0].0],
                types[union.parts[position]].label.utf8.elementsEqual(members[0].0.utf8)
            {
                payload.append(long: position)
                return try write(
                    members[0].1, as: union.parts[position], depth: Self.level(below: depth))
            }
            candidates = try branch(for: members.map(\.0), of: union, choice).map { [$0] } ?? []
        case .string: candidates = choice.strings
        case .int, .double, .decimal: candidates = choice.numbers
        case .null: candidates = branch(.null, of: union).map { [$0] } ?? []
        case .bool: candidates = branch(.boolean, of: union).map { [$0] } ?? []
        case .array: candidates = branch(.array, of: union).map { [$0] } ?? []
        }
        let start = payload.count
        for position in candidates {
            payload.append(long: position)
            if candidates.count == 1 {
                return try write(value, as: union.parts[position], depth: depth)
            }
            if try write(scalar: value, as: types[union.parts[position]]) { return }
            payload.removeLast(payload.count - start)
            guard budget.spend(on: value.string ?? value.text) else { throw Self.exhausted }
        }
        let labels = union.parts.prefix(10).map { types[$0].label.quoted }.joined(separator: ", ")
        throw DataError(
            "\(value.title) fits no branch of [\(labels)\(union.parts.count > 10 ? ", ..." : "")]")
    }

    private func branch(_ kind: AvroType.Kind, of union: AvroType) -> Int? {
        union.positions[kind.rawValue].flatMap { types[union.parts[$0]].kind == kind ? $0 : nil }
    }

    /// Chooses the branch of a union for an object with these member names.
    ///
    /// If no branch fits, it chooses the closest record, whose error then says what is wrong.
    private mutating func branch(for names: [String], of union: AvroType, _ choice: UnionChoice)
        throws(DataError) -> Int?
    {
        var closest: (position: Int, known: Int)?
        for position in choice.records {
            let (known, isWhole) = UnionChoice.fit(of: names, to: types[union.parts[position]])
            if isWhole { return position }
            guard budget.spend(1), names.allSatisfy({ budget.spend(on: $0) }) else {
                throw Self.exhausted
            }
            if known > closest?.known ?? -1 { closest = (position, known) }
        }
        return branch(.map, of: union) ?? closest?.position
    }

    private static var exhausted: DataError {
        DataError("finding the branches of unions takes more than \(SchemaLimits.steps) steps")
    }

    /// Appends a value; false, with nothing appended, if it does not fit.
    private mutating func write(scalar value: JSON, as type: AvroType) throws(DataError) -> Bool {
        if isStandard, type.kind == .bytes || type.kind == .fixed,
            let text = value.string?.unicodeScalars
        {
            let bytes = text.compactMap { UInt8(exactly: $0.value) }
            return bytes.count == text.count && payload.append(bytes, as: type)
        }
        let bytes: [UInt8]?
        switch type.logical {
        case .time(let format)?:
            let number = value.string.flatMap(format.number(from:)).map(JSON.int)
            return payload.append(plain: number ?? value, as: type)
        case .decimal?, .bigDecimal?:
            // A short number may be filled up to a fixed of any size.
            guard budget.spend(type.size / 16) else {
                throw DataError("a decimal of \(type.size) bytes is too large to fill")
            }
            bytes = DecimalNumber.bytes(of: value, as: type)
        case .uuid?: bytes = value.string.flatMap(FixedText.bytes(ofUuid:))
        case .duration?: bytes = value.string.flatMap(FixedText.bytes(ofDuration:))
        case nil:
            guard type.kind == .bytes || type.kind == .fixed else {
                return payload.append(plain: value, as: type)
            }
            bytes = value.string.flatMap { Base64.bytes($0) }
        }
        return bytes.map { payload.append($0, as: type) } ?? false
    }

    private static func expectation(of type: AvroType) -> String {
        switch (type.logical, type.kind) {
        case (.time(let format)?, _): "a whole number or a string like \(format.example)"
        case (.decimal(let precision, let scale)?, _):
            "a decimal of at most \(precision - scale) digits before the point and \(scale) behind it"
        case (.bigDecimal?, _): "a decimal"
        case (.uuid?, _): "a UUID"
        case (.duration?, _): "a duration like \"P1M2DT3.004S\""
        case (nil, .null): "null"
        case (nil, .bytes): "bytes in Base64"
        case (nil, .fixed): "\(type.size) bytes in Base64"
        case (nil, .enum): "a symbol of \(type.title)"
        case (nil, .record), (nil, .map): "an object"
        case (nil, .int), (nil, .array): "an \(type.title)"
        case (nil, _): "a \(type.title)"
        }
    }
}

extension DataError {
    package static var tooDeep: DataError {
        DataError("the value nests deeper than \(SchemaLimits.depth) levels")
    }
}
