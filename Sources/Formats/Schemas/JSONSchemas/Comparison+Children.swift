import SchemaCore

/// A subschema of the reader, with the writer's subschemas for the same items or members.
struct ChildPair {
    enum Subject {
        case property(Name)
        case pattern(Name)
        case item(Int)
        /// An item of a tuple, where the writer has one schema for all items.
        case itemOfList(Int)
        case otherProperties, otherItems, names
        case dependent(Name)
    }

    let subject: Subject
    let node: NodeIndex
    /// Empty if the writer allows anything there.
    let written: [NodeIndex]
}

extension Comparison {
    /// Pairs the subschemas of a keyword about items or members with those of the writer.
    @inline(never)
    func children(of requirement: Requirement, with written: Conjunction) throws(SchemaError)
        -> [ChildPair]
    {
        switch requirement.keyword {
        case .members(let rules): return try members(rules, with: written)
        case .items(let first, let rest): return try items(first, rest, from: 0, with: written)
        case .unevaluated(.array, let node):
            guard requirement.among.schemas(ofItem: .max).isEmpty else { return [] }
            try spend(requirement.among.items.count)
            return try items([], node, from: requirement.among.tupleLength, with: written)
        case .unevaluated(_, let node):
            return try otherMembers(node, beside: requirement.among.members, with: written)
        case .ignoredItems(let node):
            let others = written.nodes {
                if case .ignoredItems(let node) = $0 { node } else { nil }
            }
            let rest = written.schemas(ofItem: .max)
            return [
                ChildPair(subject: .otherItems, node: node, written: others.isEmpty ? rest : others)
            ]
        case .propertyNames(let node):
            let others = written.nodes {
                if case .propertyNames(let node) = $0 { node } else { nil }
            }
            return [ChildPair(subject: .names, node: node, written: others)]
        case .dependentSchemas(let dependents):
            var others: [Name: [NodeIndex]] = [:]
            for case (_, .dependentSchemas(let entries)) in written.keywords {
                try spend(entries.reduce(0) { $0 + $1.0.cost })
                for (name, node) in entries { others[name, default: []].append(node) }
            }
            try spend(dependents.reduce(0) { $0 + $1.0.cost })
            return dependents.map {
                ChildPair(subject: .dependent($0), node: $1, written: others[$0] ?? [])
            }
        default: return []
        }
    }

    private func items(
        _ first: [NodeIndex], _ rest: NodeIndex?, from start: Int, with written: Conjunction
    ) throws(SchemaError) -> [ChildPair] {
        let count = max(first.count, written.tupleLength, start)
        try spend((count + 1) * (1 + written.items.count))
        let unevaluated = written.unevaluated(.array)
        return (start...count).compactMap { index in
            guard let node = index < first.count ? first[index] : rest else { return nil }
            var others = written.schemas(ofItem: index)
            // To Confluent, the schema of a list says nothing about the items of a tuple.
            if index < first.count, !others.isEmpty, written.tupleLength == 0 {
                return ChildPair(subject: .itemOfList(index), node: node, written: [])
            }
            if others.isEmpty, written.unions.isEmpty || index == count { others = unevaluated }
            return ChildPair(
                subject: index < count ? .item(index) : .otherItems, node: node, written: others)
        }
    }

    private func members(_ rules: MemberRules, with written: Conjunction) throws(SchemaError)
        -> [ChildPair]
    {
        // A branch of a union may evaluate the member; the branches are compared afterwards.
        let unevaluated = written.unions.isEmpty ? written.unevaluated(.object) : []
        var children: [ChildPair] = []
        for name in rules.names {
            guard let node = rules.properties[name] else { continue }
            let others = try schemas(of: name, in: written.members)
            children.append(
                ChildPair(
                    subject: .property(name), node: node,
                    written: others.isEmpty ? unevaluated : others))
        }
        for (pattern, node) in rules.patterns {
            for other in written.members {
                for name in other.names where try matches(name, pattern) {
                    let others = try schemas(of: name, in: written.members)
                    children.append(
                        ChildPair(subject: .property(name), node: node, written: others))
                }
            }
            let others = try schemas(of: pattern, in: written.members)
            children.append(
                ChildPair(
                    subject: .pattern(pattern.text), node: node,
                    written: others.isEmpty ? unevaluated : others))
        }
        guard let additional = rules.additional else { return children }
        let described = MemberRules(properties: rules.properties, patterns: rules.patterns)
        return try children + otherMembers(additional, beside: [described], with: written)
    }

    /// Pairs the schema for the members that the reader does not describe with all that the writer says of them.
    private func otherMembers(
        _ node: NodeIndex, beside described: [MemberRules], with written: Conjunction
    ) throws(SchemaError) -> [ChildPair] {
        guard described.allSatisfy({ $0.additional == nil }) else { return [] }
        var children: [ChildPair] = []
        for rules in written.members {
            for name in rules.names where try schemas(of: name, in: described).isEmpty {
                let others = try schemas(of: name, in: written.members)
                children.append(ChildPair(subject: .property(name), node: node, written: others))
            }
            for (pattern, _) in rules.patterns where try schemas(of: pattern, in: described).isEmpty
            {
                let others = try schemas(of: pattern, in: written.members)
                children.append(
                    ChildPair(subject: .pattern(pattern.text), node: node, written: others))
            }
        }
        let others = written.members.compactMap { $0.additional }
        let rest = others.isEmpty ? written.unevaluated(.object) : others
        return children + [ChildPair(subject: .otherProperties, node: node, written: rest)]
    }

    /// The schemas that evaluate a member.
    private func schemas(of name: Name, in members: [MemberRules]) throws(SchemaError)
        -> [NodeIndex]
    {
        var nodes: [NodeIndex] = []
        try spend(name.cost * (1 + members.count))
        for rules in members {
            let before = nodes.count
            if let node = rules.properties[name] { nodes.append(node) }
            for (pattern, node) in rules.patterns where try matches(name, pattern) {
                nodes.append(node)
            }
            if nodes.count == before, let node = rules.additional { nodes.append(node) }
        }
        return nodes
    }

    /// The schemas for the members that match a pattern; different patterns are taken for disjoint.
    private func schemas(of pattern: Pattern, in members: [MemberRules]) throws(SchemaError)
        -> [NodeIndex]
    {
        try spend(members.reduce(1) { $0 + 1 + $1.patterns.count * pattern.text.cost })
        return members.compactMap { rules in
            rules.patterns.first { $0.pattern.text == pattern.text }?.node ?? rules.additional
        }
    }

    private func matches(_ name: Name, _ pattern: Pattern) throws(SchemaError) -> Bool {
        try pattern.occurs(in: name.text, spend: spend) ?? false
    }

    /// Reports the child itself if only one schema describes it, and otherwise the reasons inside it.
    @inline(never)
    func explain(_ reasons: [Reason], of child: ChildPair) -> [Reason] {
        if case .itemOfList(let index) = child.subject {
            let problem = "has a schema for item \(index), but the writer has one for all items"
            return [Reason(node: child.node, problem: problem)]
        }
        let subject =
            switch child.subject {
            case .property(let name): "the property \(name)"
            case .pattern(let text): "properties that match \(text)"
            case .item(let index), .itemOfList(let index): "item \(index)"
            case .otherProperties: "additional properties"
            case .otherItems: "further items"
            case .names: "the names of properties"
            case .dependent(let name): "objects with \(name)"
            }
        if case .never = reader.nodes[child.node].keywords.first {
            return [
                Reason(node: child.node, problem: "refuses \(subject), which the writer allows")
            ]
        }
        guard child.written.isEmpty else { return reasons }
        return [
            Reason(
                node: child.node, problem: "restricts \(subject), which the writer leaves open")
        ]
    }
}
