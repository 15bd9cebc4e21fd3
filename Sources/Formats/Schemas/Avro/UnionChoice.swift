/// Chooses the branch of a union for a JSON value that does not name one.
///
/// Avro's own JSON wraps a union's value as `{"branch": value}`, which is awkward to read and to query.
/// Strom prints the value *bare*, without the wrapper, if encoding it again selects the same branch.
/// The encoder and the decoder share these rules, so a round trip loses nothing.
///
/// A string or a number goes to the first branch that accepts it, in the order of `strings` and
/// `numbers`. An object goes to the first record whose fields have its names, or else to the map.
struct UnionChoice {
    /// When a branch is printed without `{"branch": …}` around it.
    enum Bareness: UInt8 {
        case always, never, asString, asNumber
        /// A map is bare unless it could be mistaken for the wrapper.
        case unlessKeyIsBranch
    }

    /// The positions of the branches that take such a value, the preferred one first.
    let strings: [Int]
    let numbers: [Int]
    let records: [Int]

    init(_ union: AvroType, in types: [AvroType]) {
        func ranked(_ rank: (AvroType) -> Int?) -> [Int] {
            let ranks = union.parts.map { rank(types[$0]) }
            return (0...4).flatMap { rank in ranks.indices.filter { ranks[$0] == rank } }
        }
        strings = ranked(Self.rank(forString:))
        numbers = ranked(Self.rank(forNumber:))
        records = ranked { $0.kind == .record ? 0 : nil }
    }

    private static func rank(forString type: AvroType) -> Int? {
        switch (type.kind, type.logical) {
        case (_, .decimal?), (_, .bigDecimal?): 2
        case (.string, _), (.enum, _), (_, .some): 0
        case (.bytes, _), (.fixed, _): 1
        case (.double, _): 3
        case (.float, _): 4
        default: nil
        }
    }

    private static func rank(forNumber type: AvroType) -> Int? {
        switch (type.kind, type.logical) {
        case (.int, nil), (.long, nil): 0
        case (_, .decimal?), (_, .bigDecimal?): 1
        case (.double, _): 2
        case (.float, _): 3
        case (_, .time?): 4
        default: nil
        }
    }

    /// How many of the names a record has, and whether it has all of them and needs no others.
    static func fit(of names: [String], to record: AvroType) -> (known: Int, isWhole: Bool) {
        let positions = names.compactMap { record.positions[$0] }
        let required = positions.count { record.fields[$0].defaultValue == nil }
        return (positions.count, positions.count == names.count && required >= record.requiredCount)
    }

    /// Decides for each branch when its values may be printed bare.
    ///
    /// Once the budget is exhausted, records are always wrapped.
    func bareness(of union: AvroType, in types: [AvroType], budget: inout StepBudget) -> [Bareness]
    {
        let firstForFractions = numbers.first {
            ![.int, .long].contains(types[union.parts[$0]].kind)
        }
        return union.parts.indices.map { position in
            let type = types[union.parts[position]]
            switch type.kind {
            case .null, .boolean, .array: return .always
            case .record:
                return isBare(record: position, of: union, in: types, budget: &budget)
                    ? .always : .never
            case .map:
                // The decoder compares a key with the name of each branch, so a union with many branches wraps its map.
                return records.isEmpty && union.parts.count <= 16 ? .unlessKeyIsBranch : .never
            default:
                var hasFraction = type.kind == .float || type.kind == .double
                if case .decimal(_, let scale)? = type.logical { hasFraction = scale > 0 }
                let getsNumbers = position == (hasFraction ? firstForFractions : numbers.first)
                let getsStrings = position == strings.first
                let losesNumbers = !getsNumbers && Self.rank(forNumber: type) != nil
                let losesStrings = !getsStrings && Self.rank(forString: type) != nil
                if !losesNumbers && !losesStrings { return .always }
                return getsNumbers ? .asNumber : getsStrings ? .asString : .never
            }
        }
    }

    private func isBare(
        record position: Int, of union: AvroType, in types: [AvroType], budget: inout StepBudget
    ) -> Bool {
        let fields = types[union.parts[position]].fields
        if fields.count == 1, union.positions[fields[0].name] != nil { return false }
        for rival in records {
            if rival == position { break }
            guard budget.spend(10), fields.allSatisfy({ budget.spend(on: $0.name) }),
                !Self.fit(of: fields.map(\.name), to: types[union.parts[rival]]).isWhole
            else { return false }
        }
        return true
    }
}
