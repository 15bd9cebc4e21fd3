import Bytes
import Protobuf
import SchemaCore

/// Decodes one Protobuf payload directly into the columns of a row, by following the steps of a `Plan`.
///
/// Each message takes two passes. The first groups its values by field in a `FieldStack`, and the
/// second appends them to their columns.
struct ProtobufColumnDecoder: ~Escapable {
    private typealias Chain = FieldStack.Chain
    private typealias Value = FieldStack.Value

    private let payload: RawSpan
    private let steps: Span<Step>
    private let texts: RawSpan
    private let printers: Span<MappedSchema.Printer>

    @_lifetime(copy payload, copy steps, copy texts, copy printers)
    init(
        _ payload: RawSpan, steps: Span<Step>, texts: RawSpan, printers: Span<MappedSchema.Printer>
    ) {
        self.payload = payload
        self.steps = steps
        self.texts = texts
        self.printers = printers
    }

    func fill(_ root: Int, _ cells: inout Cells) throws(DataError) {
        cells.fields.values.append(Value(content: 0..<payload.byteCount))
        try call(root, Chain(first: 0, last: 0), 0, &cells)
    }

    @inline(always)
    private func field(_ index: Int, _ chain: Chain, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let action = steps[index].action
        if chain.isEmpty, !steps[index].isImplied, action != .list, action != .map {
            guard !steps[index].isRequired else { throw .bad("the field is required") }
            return cells.null(steps[index], repetition)
        }
        guard steps[index].leaf != Step.noted else { return try note(index, chain, &cells) }
        try content(index, chain, repetition, &cells)
    }

    @inline(never) private func note(_ index: Int, _ chain: Chain, _ cells: inout Cells)
        throws(DataError)
    {
        let node = try cells.tape.open(index)
        var source = Tape.Word(bits: cells.fields.last(of: chain).bits)
        let isRepeated = steps[index].action == .list || steps[index].action == .map
        // A printer needs the message in one piece, and joining its parts is how Protobuf merges them.
        if chain.first != chain.last, !isRepeated, steps[index].fieldType.isMessage {
            source = Tape.Word(cells.fields.join(chain, of: payload, into: &cells.tape.bytes))
            cells.tape.last.isMerged = true
            try cells.spend(source.range.count)
        }
        try content(index, chain, 0, &cells)
        cells.tape.close(node, source: source)
    }

    @inline(always)
    private func content(_ index: Int, _ chain: Chain, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        switch steps[index].action {
        case .list, .map: try entries(index, chain, repetition, &cells)
        case .json: try text(index, chain, repetition, &cells)
        case .record, .wrapper, .timestamp, .civilDate, .civilTime, .scaled:
            try message(index, chain, repetition, &cells)
        default:
            let value = cells.fields.last(of: chain)
            try scalar(index, value, repetition, &cells)
        }
    }

    @inline(never)
    private func call(_ index: Int, _ chain: Chain, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        try field(index, chain, repetition, &cells)
    }

    /// The values of the chain merge into one message.
    @inline(never)
    private func message(_ index: Int, _ chain: Chain, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let parts = steps[index].parts
        let valueCount = cells.fields.values.count
        let base = try gather(index, chain, &cells)
        if steps[index].action == .timestamp || steps[index].action.isConverted {
            try cells.combine(base, of: payload, steps[index], repetition)
        } else {
            for part in parts {
                let values = cells.fields.chains[base &+ part &- parts.lowerBound]
                do {
                    try field(part, values, repetition, &cells)
                } catch {
                    throw steps[part].name.isEmpty ? error : error.inside(field: name(of: part))
                }
            }
            // The key of a map is the first of the two parts.
            if steps[index].action == .map { push(key: parts.lowerBound, base, &cells) }
            cells.end(index, of: steps, repetition)
        }
        cells.fields.chains.truncate(to: base)
        cells.fields.values.truncate(to: valueCount)
    }

    /// Adds a chain for each part of the step, and returns the position of the first.
    ///
    /// After them is one for each oneof, whose `first` is the chain that holds its value.
    @inline(__always)
    private func gather(_ index: Int, _ message: Chain, _ cells: inout Cells) throws(DataError)
        -> Int
    {
        let parts = steps[index].parts
        let base = cells.fields.chains.count
        let count = parts.count &+ steps[index].oneofCount
        for _ in 0..<count { cells.fields.chains.append(Chain()) }
        var rest = message
        while !rest.isEmpty {
            var reader = reader(of: cells.fields.values[rest.first])
            while reader.remaining > 0 {
                let (number, wire) = try reader.tag()
                let value = try Value(wire, number: number, from: &reader)
                guard let part = steps.find(number, among: parts), accepts(part, wire) else {
                    // No column holds this field, so the row must keep the record's bytes.
                    cells.isLossy = true
                    cells.hasUnknownFields = true
                    continue
                }
                let chain = base &+ part &- parts.lowerBound
                // Of the fields of a oneof, the last on the wire counts, and clears the one before it.
                if steps[part].oneof >= 0 {
                    let oneof = base &+ parts.count &+ steps[part].oneof
                    let held = cells.fields.chains[oneof].first
                    if held >= 0, held != chain { cells.fields.chains[held] = Chain() }
                    cells.fields.chains[oneof].first = chain
                }
                cells.fields.append(value, toChain: chain)
            }
            rest = cells.fields.rest(of: rest)
        }
        return base
    }

    /// Numbers of a list may be packed.
    @inline(__always) private func accepts(_ index: Int, _ wire: WireType) -> Bool {
        wire == steps[index].wire
            || wire == .bytes && steps[index].action == .list && steps[index].wire != .group
    }

    @inline(__always) @_lifetime(copy self) private func reader(of value: Value) -> ByteReader {
        var reader = ByteReader(payload.extracting(first: value.content.upperBound))
        reader.skip(value.content.lowerBound)
        return reader
    }

    @inline(__always) @_lifetime(copy self) private func name(of index: Int) -> RawSpan {
        texts.extracting(steps[index].name)
    }

    @inline(never)
    private func entries(_ index: Int, _ chain: Chain, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let element = steps[index].parts.lowerBound
        let firstKey = cells.keys.entries.count
        let isMap = steps[index].action == .map
        let wire = steps[index].wire
        var rest = chain
        var done = 0
        while !rest.isEmpty {
            let value = cells.fields.values[rest.first]
            let single = Chain(first: rest.first, last: rest.first)
            rest = cells.fields.rest(of: rest)
            // Another wire type means packed numbers, which may alternate with single ones.
            guard value.wire == wire else {
                var reader = reader(of: value)
                while reader.remaining > 0 {
                    try cells.spend(entries: 1, in: steps[index].leaves)
                    let number = try Value(wire, number: 0, from: &reader)
                    if steps[element].leaf == Step.noted {
                        try cells.tape.open(element)
                        cells.tape.last.source.bits = number.bits
                    }
                    try scalar(
                        element, number, done == 0 ? repetition : steps[index].repetition, &cells)
                    done &+= 1
                }
                continue
            }
            try cells.spend(entries: 1, in: steps[index].leaves)
            let level = done == 0 ? repetition : steps[index].repetition
            do {
                if isMap {
                    try message(index, single, level, &cells)
                } else {
                    try call(element, single, level, &cells)
                }
            } catch {
                throw error.inside(item: done)
            }
            done &+= 1
        }
        if isMap { try cells.endMap(from: firstKey) }
        if done == 0 { cells.empty(steps[index], repetition) }
    }

    private func push(key index: Int, _ base: Int, _ cells: inout Cells) {
        let chain = cells.fields.chains[base]
        let key = cells.fields.last(of: chain)
        switch steps[index].action {
        case .string: cells.keys.push(payload.extracting(key.content))
        case .boolean: cells.keys.push(min(key.bits, 1))
        default:
            cells.keys.push(
                UInt64(truncatingIfNeeded: steps[index].fieldType.integer(of: key.bits)))
        }
    }

    @inline(always)
    private func scalar(_ index: Int, _ value: Value, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let leaf = steps[index].leaf
        let bits = value.bits
        switch steps[index].action {
        case .boolean: cells.put(bits != 0, leaf, repetition)
        case .long: try cells.put(long: Int64(bitPattern: bits), steps[index], repetition)
        case .int where leaf == Step.skipped: break
        case .int:
            let number = Int64(truncatingIfNeeded: steps[index].fieldType.integer(of: bits))
            try cells.put(long: number, steps[index], repetition)
        case .decimal: try cells.put(decimal: Int128(bits), steps[index], repetition)
        case .float:
            let number = Float(bitPattern: UInt32(truncatingIfNeeded: bits))
            cells.put(float: number, steps[index], repetition)
        case .double: cells.put(Double(bitPattern: bits), leaf, repetition)
        case .string: try cells.string(payload.extracting(value.content), leaf, repetition)
        case .bytes:
            cells.put(payload.extracting(value.content), leaf, repetition)
        case .symbol:
            let number = Int32(truncatingIfNeeded: bits)
            // A newer writer may know more symbols, so an unknown number becomes its digits.
            if let symbol = steps.find(Int(number), among: steps[index].parts) {
                return try cells.symbol(name(of: symbol), leaf, repetition)
            }
            cells.json.removeAll()
            cells.json.write(integer: Int64(number))
            try cells.takeJSON(leaf, repetition)
        case .count:
            let count = Int64(truncatingIfNeeded: steps[index].fieldType.integer(of: bits))
            cells.time(count: count, steps[index], repetition)
        case .timeText:
            try cells.string(payload.extracting(value.content), Step.skipped, 0)
            cells.time(text: payload.extracting(value.content), steps[index], repetition)
        default: preconditionFailure("Protobuf has no such step")
        }
    }

    @inline(never)
    private func text(_ index: Int, _ chain: Chain, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let print = printers[steps[index].printer]
        cells.json.removeAll()
        var merged = ByteBuffer()
        _ = cells.fields.join(chain, of: payload, into: &merged)
        _ = try print(steps[index].type, merged.bytes, cells.budget, &cells.json)
        try cells.takeJSON(steps[index].leaf, repetition)
    }
}
