import Encoding
import SchemaCore

extension Comparison {
    /// Returns why a keyword does not follow from the writer's keywords outside its unions.
    func compare(_ requirement: Requirement, withOwnKeywordsOf written: Conjunction)
        throws(SchemaError)
        -> [Reason]
    {
        switch requirement.keyword {
        case .union(let branches, _): try compare(requirement, branches: branches, with: written)
        case .unevaluated(let type, _): try compare(requirement, unevaluated: type, with: written)
        case .members, .items, .ignoredItems, .propertyNames, .dependentSchemas:
            try compare(children(of: requirement, with: written))
        case .not, .condition, .contains: try compareWithCounterpart(requirement, in: written)
        default: try compareAssertion(requirement, with: written)
        }
    }

    @inline(never)
    private func compare(_ children: [ChildPair]) throws(SchemaError) -> [Reason] {
        var reasons: [Reason] = []
        for child in children {
            let found = try compare(child.node, with: child.written)
            if !found.isEmpty { try add(explain(found, of: child), to: &reasons) }
        }
        return reasons
    }

    /// Compares an `unevaluated…` keyword, which applies to what its own schema does not evaluate.
    @inline(never)
    private func compare(
        _ requirement: Requirement, unevaluated type: JSONTypes, with written: Conjunction
    )
        throws(SchemaError) -> [Reason]
    {
        let own = try collect(.init(nodes: [requirement.node]), in: reader)
        let requirement = Requirement(
            node: requirement.node, keyword: requirement.keyword, among: own)
        for case (let node, .unevaluated(type, _)) in written.keywords {
            let counterpart = try collect(.init(nodes: [node]), in: writer)
            if try compare(children(of: requirement, with: counterpart)).isEmpty { return [] }
        }
        return try compare(children(of: requirement, with: written))
    }

    /// The writer needs a keyword of the same kind that is at least as strict.
    @inline(never)
    private func compareWithCounterpart(_ requirement: Requirement, in written: Conjunction)
        throws(SchemaError) -> [Reason]
    {
        if case .contains(_, 0, .max, _) = requirement.keyword { return [] }
        if case .condition(_, nil, nil) = requirement.keyword { return [] }
        for (_, keyword) in written.keywords where try follows(requirement.keyword, from: keyword) {
            return []
        }
        let name =
            switch requirement.keyword {
            case .not: "not"
            case .contains: "contains"
            default: "if"
            }
        return requirement.refusal("has a new or stricter \"\(name)\"")
    }

    private func follows(_ wanted: Keyword, from written: Keyword) throws(SchemaError) -> Bool {
        switch (wanted, written) {
        case (.not(let node), .not(let other)): return try isCovered(node, byWriters: other)
        case (
            .contains(let node, let minimum, let maximum, _),
            .contains(let other, let from, let to, _)
        ):
            guard minimum <= from, to <= maximum, try covers(node, other) else { return false }
            return maximum == .max ? true : try isCovered(node, byWriters: other)
        case (
            .condition(let node, let then, let otherwise),
            .condition(let other, let first, let second)
        ):
            guard try covers(node, other), try isCovered(node, byWriters: other),
                try covers(then, first)
            else { return false }
            return try covers(otherwise, second)
        default: return false
        }
    }

    /// A missing schema accepts everything.
    private func covers(_ node: NodeIndex?, _ written: NodeIndex?) throws(SchemaError) -> Bool {
        guard let node else { return true }
        return try compare(node, with: written.map { [$0] } ?? []).isEmpty
    }

    /// Compares a keyword that has no subschema.
    @inline(never)
    private func compareAssertion(_ requirement: Requirement, with written: Conjunction)
        throws(SchemaError)
        -> [Reason]
    {
        switch requirement.keyword {
        case .never: return requirement.refusal("allows no value, but the writer does")
        case .type(let types):
            let accepted = types.contains(.plainInteger) ? types.union(.integer) : types
            guard !accepted.isSuperset(of: written.presumedTypes) else { return [] }
            let allowed = written.presumedTypes == .all ? "any type" : "\(written.presumedTypes)"
            return requirement.refusal("expects \(types), but the writer allows \(allowed)")
        case .values(let set): return try compare(requirement, values: set, with: written)
        case .required(let names): return try compare(requirement, required: names, with: written)
        case .dependentRequired(let lists):
            return try compare(requirement, lists: lists, with: written)
        case .size(let limit) where !limit.isUpper && limit.limit == 0: return []
        default:
            for (_, keyword) in written.keywords
            where try isImplied(requirement.keyword, by: keyword) {
                return []
            }
            return requirement.refusal(
                "expects \(requirement.keyword.requirement ?? ""), but the writer does not")
        }
    }

    private func isImplied(_ wanted: Keyword, by written: Keyword) throws(SchemaError) -> Bool {
        switch (wanted, written) {
        case (.bound(let bound), .bound(let other)):
            try spend((bound.limit.rest?.count ?? 0) / 8)
            return bound.covers(other)
        case (.multipleOf(let divisor), .multipleOf(let other)):
            try spend(divisor.digitCount)
            return other.isMultiple(of: divisor)
        case (.size(let limit), .size(let other)):
            return limit.type == other.type && limit.isUpper == other.isUpper
                && limit.admits(other.limit)
        case (.pattern(let pattern), .pattern(let other)):
            try spend(pattern.text.cost)
            return pattern.text == other.text
        case (.uniqueItems, .uniqueItems): return true
        default: return false
        }
    }

    private func compare(
        _ requirement: Requirement, values set: ValueSet, with written: Conjunction
    )
        throws(SchemaError) -> [Reason]
    {
        var lost: JSON?
        for case (_, .values(let other)) in written.keywords {
            lost = nil
            for value in other.values where lost == nil {
                let identity = value.identity
                try spend(2 + identity.count / 8)
                if !set.identities.contains(identity) { lost = value }
            }
            if lost == nil { return [] }
        }
        try spend(8)
        return requirement.refusal(
            "expects \(set), but the writer allows \(lost?.brief ?? "other values")")
    }

    /// As in Confluent's registry, only a property that is described and has no default counts.
    private func compare(
        _ requirement: Requirement, required names: [Name], with written: Conjunction
    )
        throws(SchemaError) -> [Reason]
    {
        var present: Set<Name> = []
        for case (_, .required(let others)) in written.keywords {
            try spend(others.reduce(0) { $0 + $1.cost })
            present.formUnion(others)
        }
        var reasons: [Reason] = []
        for name in names {
            try spend(name.cost * (1 + requirement.among.members.count))
            let nodes = requirement.among.members.compactMap { $0.properties[name] }
            guard !present.contains(name), !nodes.isEmpty,
                !nodes.contains(where: { reader.nodes[$0].hasDefault })
            else { continue }
            try add(
                requirement.refusal(
                    "requires \(name), which has no default and which the writer may omit"),
                to: &reasons)
        }
        return reasons
    }

    private func compare(
        _ requirement: Requirement, lists: [(Name, [Name])], with written: Conjunction
    )
        throws(SchemaError) -> [Reason]
    {
        var present: Set<[Name]> = []
        for case (_, .dependentRequired(let others)) in written.keywords {
            for (name, needed) in others {
                try spend(needed.reduce(1) { $0 + name.cost + $1.cost })
                for other in needed { present.insert([name, other]) }
            }
        }
        var reasons: [Reason] = []
        for (name, needed) in lists {
            try spend(needed.reduce(1) { $0 + name.cost + $1.cost })
            for other in needed where !present.contains([name, other]) {
                try add(
                    requirement.refusal(
                        "requires \(other) beside \(name), but the writer does not"),
                    to: &reasons)
            }
        }
        return reasons
    }
}
