import Encoding
package import SchemaCore

/// Takes payloads apart, and writes their parts in the types of another version of the schema.
extension AvroSchema {
    /// Passes over one value of a type.
    package func skip(_ index: Int, in reader: inout PayloadReader, depth: Int = 0)
        throws(DataError)
    {
        guard depth < SchemaLimits.depth else { throw .tooDeep }
        switch types[index].kind {
        case .null: break
        case .boolean: _ = try reader.take(1)
        case .int, .enum: _ = try reader.int()
        case .long: _ = try reader.long()
        case .float: _ = try reader.take(4)
        case .double: _ = try reader.take(8)
        case .bytes, .string: _ = try reader.counted()
        case .fixed: _ = try reader.take(types[index].size)
        case .union: try skip(branch(of: index, in: &reader), in: &reader, depth: depth + 1)
        case .record:
            for field in types[index].fields { try skip(field.type, in: &reader, depth: depth + 1) }
        case .array, .map:
            while case let count = try Self.block(in: &reader), count > 0 {
                for _ in 0..<count {
                    if types[index].kind == .map { _ = try reader.counted() }
                    try skip(types[index].parts[0], in: &reader, depth: depth + 1)
                }
            }
        }
    }

    /// Returns the type of the value that follows: that of a union's branch, whose number it takes, or else `index`.
    package func branch(of index: Int, in reader: inout PayloadReader) throws(DataError) -> Int {
        guard types[index].kind == .union else { return index }
        let position: Int = Int(try reader.int())
        guard types[index].parts.indices.contains(position) else {
            throw DataError("a union has no branch \(position)")
        }
        return types[index].parts[position]
    }

    /// The payload of null in a type; nil if it has none.
    package func null(of index: Int) -> [UInt8]? {
        guard types[index].kind == .union else { return types[index].kind == .null ? [] : nil }
        return types[index].parts.firstIndex { types[$0].kind == .null }.map {
            var payload: [UInt8] = []
            payload.append(long: $0)
            return payload
        }
    }

    /// The position in a record of the field that stands for one of another version.
    package func position(of field: AvroType.Field, in record: Int) -> Int? {
        types[record].positions[field.name]
            ?? types[record].fields.firstIndex {
                $0.aliases.contains(field.name) || field.aliases.contains($0.name)
            }
    }

    /// The payload of a field for which a record has no value: its default, or else null.
    package func absent(_ field: AvroType.Field, of record: Int) -> [UInt8]? {
        encodedDefault(field.name, of: record)?.payload ?? null(of: field.type)
    }

    /// Appends a value of a `writer`'s type, which ``skip(_:in:depth:)`` has accepted, as one of this schema's.
    ///
    /// It promotes as Avro's schema resolution does, and rescales decimals. It fails where that would round a number, or
    /// drop a field that is not null.
    package func rewrite(
        _ reader: inout PayloadReader, from given: Int, of writer: AvroSchema, as wanted: Int,
        into payload: inout [UInt8]
    ) throws(DataError) {
        let source: Int = try writer.branch(of: given, in: &reader)
        let from: AvroType = writer.types[source]
        let choices: [Int] = types[wanted].kind == .union ? types[wanted].parts : [wanted]
        let fitting: [Int] = choices.indices.filter { types[choices[$0]].takes(from) }
        guard
            let position = fitting.first(where: { types[choices[$0]].label == from.label })
                ?? fitting.first
        else { throw DataError("\(from.title) does not fit \(types[wanted].title)") }
        if types[wanted].kind == .union { payload.append(long: position) }
        let target: Int = choices[position]
        switch (from.kind, types[target].kind) {
        case _ where from.isDecimal || types[target].isDecimal:
            try types[target].append(number: &reader, of: from, to: &payload)
        case (.record, _): try rewrite(&reader, record: source, of: writer, as: target, &payload)
        case (.array, _), (.map, _):
            while case let count = try Self.block(in: &reader), count > 0 {
                payload.append(long: count)
                for _ in 0..<count {
                    if from.kind == .map {
                        payload.append(counted: Self.copy(try reader.counted()))
                    }
                    try rewrite(
                        &reader, from: from.parts[0], of: writer, as: types[target].parts[0],
                        into: &payload)
                }
            }
            payload.append(0)
        case (.enum, _):
            let symbol: String? = from.symbols.dropFirst(max(0, Int(try reader.int()))).first
            guard let number = symbol.flatMap({ types[target].positions[$0] }) else {
                throw DataError("\(types[target].title) lacks a symbol")
            }
            payload.append(long: number)
        case (.int, .long), (.long, .long):
            let (number, overflows) = try reader.long().multipliedReportingOverflow(
                by: Int64(types[target].factor(from: from) ?? 1))
            guard !overflows else { throw DataError("it is out of range") }
            payload.append(long: number)
        case (.int, .float), (.long, .float):
            guard let number = Float(exactly: try reader.long()) else { throw .rounded }
            payload.append(littleEndian: UInt64(number.bitPattern), count: 4)
        case (.int, .double), (.long, .double):
            guard let number = Double(exactly: try reader.long()) else { throw .rounded }
            payload.append(littleEndian: number.bitPattern, count: 8)
        case (.float, .double):
            let number: Float = Float(bitPattern: try reader.fixed(UInt32.self))
            payload.append(littleEndian: Double(number).bitPattern, count: 8)
        default:
            let start: Int = reader.position
            try writer.skip(source, in: &reader)
            payload += Self.copy(reader.bytes.extracting(start..<reader.position))
        }
    }

    private func rewrite(
        _ reader: inout PayloadReader, record source: Int, of writer: AvroSchema, as target: Int,
        _ payload: inout [UInt8]
    ) throws(DataError) {
        var values: [[UInt8]?] = types[target].fields.map { _ in nil }
        for field in writer.types[source].fields {
            guard let place = position(of: field, in: target) else {
                guard writer.types[try writer.branch(of: field.type, in: &reader)].kind == .null
                else { throw DataError("\(types[target].title) lacks \(field.name.quoted)") }
                continue
            }
            var value: [UInt8] = []
            try rewrite(
                &reader, from: field.type, of: writer, as: types[target].fields[place].type,
                into: &value)
            values[place] = value
        }
        for (field, value) in zip(types[target].fields, values) {
            guard let value = value ?? absent(field, of: target) else {
                throw DataError("\(field.name.quoted) has no default")
            }
            payload += value
        }
    }

    /// Whether every value of a `writer`'s type, apart from null, can be rewritten as one of this schema's.
    package func holds(_ given: Int, of writer: AvroSchema, as wanted: Int) -> Bool {
        var seen: Set<[Int]> = []
        func holds(_ given: Int, as wanted: Int, depth: Int) -> Bool {
            guard seen.insert([given, wanted]).inserted else { return true }
            let choices: [Int] = types[wanted].kind == .union ? types[wanted].parts : [wanted]
            let branches: [Int] =
                writer.types[given].kind == .union ? writer.types[given].parts : [given]
            return branches.map { writer.types[$0] }.allSatisfy { from in
                guard from.kind != .null else { return true }
                let fitting: [Int] = choices.filter { types[$0].takes(from) }
                guard depth < SchemaLimits.depth,
                    let target = fitting.first(where: { types[$0].label == from.label })
                        ?? fitting.first
                else { return false }
                return from.symbols.allSatisfy { types[target].positions[$0] != nil }
                    && zip(from.parts, types[target].parts).allSatisfy {
                        holds($0, as: $1, depth: depth + 1)
                    }
                    && from.fields.allSatisfy { field in
                        position(of: field, in: target).map {
                            holds(field.type, as: types[target].fields[$0].type, depth: depth + 1)
                        } ?? false
                    }
            }
        }
        return holds(given, as: wanted, depth: 0)
    }

    /// Items may take no bytes, so their count needs a limit of its own.
    private static func block(in reader: inout PayloadReader) throws(DataError) -> Int {
        let count: Int = try reader.block()
        guard count <= reader.remaining + 16 else { throw DataError("a value has too many parts") }
        return count
    }
}

extension DataError {
    fileprivate static var rounded: DataError {
        DataError("its value has more digits than the new type keeps")
    }
}

extension AvroType {
    fileprivate var isDecimal: Bool { if case .decimal? = logical { true } else { false } }

    /// Appends a whole number or a decimal of another type as one of this type, which is a decimal or a double.
    fileprivate func append(
        number reader: inout PayloadReader, of other: AvroType, to payload: inout [UInt8]
    ) throws(DataError) {
        var writer: JSONWriter = JSONWriter()
        if case .decimal(_, let scale)? = other.logical {
            let count: Int = other.kind == .fixed ? other.size : Int(try reader.long())
            DecimalNumber.write(
                try reader.take(count), precision: .max, scale: Int(scale), to: &writer)
        }
        let text: String = other.isDecimal ? writer.text : "\(try reader.long())"
        if kind == .double, let number = Double(text),
            DecimalNumber("\(number)") == DecimalNumber(text)
        {
            return payload.append(littleEndian: number.bitPattern, count: 8)
        }
        guard isDecimal, let bytes = DecimalNumber.bytes(of: .decimal(text), as: self) else {
            throw .rounded
        }
        if kind == .fixed { payload += bytes } else { payload.append(counted: bytes) }
    }

    /// How many of its units one unit of another time has; nil unless it is the same kind of time, and at least as fine.
    fileprivate func factor(from other: AvroType) -> Int? {
        guard case .time(let own)? = logical, case .time(let given)? = other.logical else {
            return nil
        }
        return own.factor(from: given)
    }

    /// Whether it keeps the meaning of another type's values, as far as their own kinds tell.
    fileprivate func takes(_ other: AvroType) -> Bool {
        switch (logical, other.logical) {
        case (.decimal(let precision, let scale)?, .decimal(let otherPrecision, let otherScale)?):
            // No table has more than 38 digits, so there a greater scale takes some of the whole ones.
            return scale >= otherScale
                && precision >= min(otherPrecision + scale - otherScale, max(otherPrecision, 38))
        case (.decimal?, nil): return other.kind == .int || other.kind == .long
        case (nil, .decimal?): return kind == .double
        default: guard logical == other.logical || factor(from: other) != nil else { return false }
        }
        return switch (other.kind, kind) {
        case (.int, .long), (.int, .float), (.int, .double), (.long, .float), (.long, .double),
            (.float, .double), (.string, .bytes):
            true
        default: kind == other.kind && size == other.size
        }
    }
}
