import Encoding

/// The keywords about the items of an array and the members of an object.
extension Validator {
    @inline(never)
    mutating func check(
        items value: JSON, _ first: [NodeIndex], _ rest: NodeIndex?, _ marks: inout Marks
    ) throws(Limit) -> Mismatch? {
        for (index, item) in (value.items ?? []).enumerated() {
            guard let node = index < first.count ? first[index] : rest else { break }
            if let mismatch = try check(item, node) { return .inItem(index, mismatch) }
            if !marks.isEmpty { marks[index] = true }
        }
        return nil
    }

    @inline(never)
    mutating func check(
        _ value: JSON, contains node: NodeIndex, _ minimum: Int, _ maximum: Int, evaluates: Bool,
        _ marks: inout Marks
    ) throws(Limit) -> Mismatch? {
        guard let items = value.items else { return nil }
        var possible = 0
        var certain = 0
        for index in items.indices {
            let before = guesses
            guard try check(items[index], node) == nil else { continue }
            possible += 1
            if guesses == before { certain += 1 }
            if evaluates, !marks.isEmpty { marks[index] = true }
        }
        guard possible < minimum || certain > maximum else { return nil }
        let isUpper = certain > maximum
        let limit = SizeLimit(type: .array, limit: isUpper ? maximum : minimum, isUpper: isUpper)
        return .containsCount(limit, found: possible)
    }

    mutating func findEqual(_ items: [JSON]) throws(Limit) -> Mismatch? {
        var seen: [[UInt8]: Int] = [:]
        for (index, item) in items.enumerated() {
            if let first = seen.updateValue(index, forKey: try identity(of: item)) {
                return .equalItems(first, index)
            }
        }
        return nil
    }

    /// Checks the members, the tags first: a wrong tag is the best sign that another branch was meant.
    @inline(never)
    mutating func check(members value: JSON, _ rules: MemberRules, _ marks: inout Marks)
        throws(Limit) -> Mismatch?
    {
        guard let members = value.members else { return nil }
        for (text, member) in rules.tags.isEmpty ? [] : members {
            try spend(Name(text).cost)
            guard member.childCount == 0, let node = rules.tags[Name(text)] else { continue }
            if let mismatch = try check(member, node) { return .inMember(Name(text), mismatch) }
        }
        for index in members.indices {
            let name = Name(members[index].0)
            guard let nodes = try schemas(of: name, rules) else { continue }
            for node in nodes {
                if let mismatch = try check(members[index].1, node) {
                    return .inMember(name, mismatch)
                }
            }
            if !marks.isEmpty { marks[index] = true }
        }
        return nil
    }

    /// Returns the schemas that apply to a member; nil if the rules do not evaluate it.
    ///
    /// An unchecked pattern may cover any name.
    @inline(never)
    private mutating func schemas(of name: Name, _ rules: MemberRules) throws(Limit) -> [NodeIndex]?
    {
        try spend(name.cost)
        var nodes = rules.properties[name].map { [$0] }
        for (pattern, node) in rules.patterns {
            let matches = try search(name.text, for: pattern)
            if matches != false, nodes == nil { nodes = [] }
            if matches == true { nodes?.append(node) }
        }
        return nodes ?? rules.additional.map { [$0] }
    }

    @inline(never)
    mutating func check(names value: JSON, _ node: NodeIndex) throws(Limit) -> Mismatch? {
        for (name, _) in value.members ?? [] {
            if let mismatch = try check(.string(name), node) {
                return .inMember(Name(name), .inName(mismatch))
            }
        }
        return nil
    }

    @inline(never)
    mutating func check(
        unevaluated value: JSON, _ type: JSONTypes, _ node: NodeIndex, _ marks: inout Marks
    ) throws(Limit) -> Mismatch? {
        for index in marks.indices where !marks[index] {
            if type == .array, let item = value.items?[index] {
                if let mismatch = try check(item, node) { return .inItem(index, mismatch) }
            } else if type == .object, let (name, member) = value.members?[index] {
                if let mismatch = try check(member, node) { return .inMember(Name(name), mismatch) }
            } else {
                break
            }
            marks[index] = true
        }
        return nil
    }

    @inline(never)
    mutating func names(in value: JSON) throws(Limit) -> Set<Name> {
        var names = Set<Name>(minimumCapacity: value.childCount)
        for (text, _) in value.members ?? [] {
            try spend(Name(text).cost)
            names.insert(Name(text))
        }
        return names
    }

    mutating func find(_ names: [Name], in present: Set<Name>, for other: Name?) throws(Limit)
        -> Mismatch?
    {
        for name in names {
            try spend(name.cost)
            if !present.contains(name) { return .missing(name, neededBy: other) }
        }
        return nil
    }

    mutating func find(_ lists: [(Name, [Name])], in value: JSON) throws(Limit) -> Mismatch? {
        let present = try names(in: value)
        for (name, others) in lists {
            try spend(name.cost)
            guard present.contains(name) else { continue }
            if let mismatch = try find(others, in: present, for: name) { return mismatch }
        }
        return nil
    }
}
