import Encoding

/// The keywords that apply further schemas to the same value.
///
/// A schema that fits only because a pattern is unchecked is never the reason to refuse a value.
extension Validator {
    @inline(never)
    mutating func check(_ value: JSON, all nodes: [NodeIndex], _ marks: inout Marks) throws(Limit)
        -> Mismatch?
    {
        for node in nodes {
            if let mismatch = try check(value, node, &marks) { return mismatch }
        }
        return nil
    }

    @inline(never)
    mutating func check(
        _ value: JSON, any nodes: [NodeIndex], isExclusive: Bool, _ marks: inout Marks
    ) throws(Limit) -> Mismatch? {
        var nearest: (mismatch: Mismatch, likelihood: Int)?
        var fits = false
        var certain = Int?.none
        for index in nodes.indices {
            let before = guesses
            if let mismatch = try attempt(value, nodes[index], &marks) {
                let likelihood = mismatch.likelihood
                try spend(1 + likelihood / 8)
                if likelihood > nearest?.likelihood ?? -1 { nearest = (mismatch, likelihood) }
                continue
            }
            fits = true
            if !isExclusive, marks.isEmpty { break }
            guard isExclusive, guesses == before else { continue }
            if let certain { return .severalBranches(certain, index) }
            certain = index
        }
        guard !fits, let nearest else { return nil }
        if let types = types(of: nodes), !types.contains(JSONTypes(of: value)) {
            return .keyword(.type(types), value)
        }
        if case .noBranch = nearest.mismatch { return nearest.mismatch }
        return .noBranch(nearest.mismatch, isExclusive: isExclusive)
    }

    @inline(never)
    mutating func check(
        _ value: JSON, if node: NodeIndex, then: NodeIndex?, else otherwise: NodeIndex?,
        _ marks: inout Marks
    ) throws(Limit) -> Mismatch? {
        let before = guesses
        let holds = try attempt(value, node, &marks) == nil
        if holds, guesses != before {
            marks = Marks(repeating: true, count: marks.count)
            return nil
        }
        guard let next = holds ? then : otherwise else { return nil }
        return try check(value, next, &marks)
    }

    @inline(never)
    mutating func check(
        _ value: JSON, dependents: [(Name, NodeIndex)], _ marks: inout Marks
    ) throws(Limit) -> Mismatch? {
        let present = try names(in: value)
        for (name, node) in dependents {
            try spend(name.cost)
            if present.contains(name), let mismatch = try check(value, node, &marks) {
                return mismatch
            }
        }
        return nil
    }

    /// Checks a value against a schema, and restores `marks` if it does not match.
    private mutating func attempt(_ value: JSON, _ node: NodeIndex, _ marks: inout Marks)
        throws(Limit) -> Mismatch?
    {
        try spend(marks.count / 8)
        let before = marks
        let mismatch = try check(value, node, &marks)
        if mismatch != nil { marks = before }
        return mismatch
    }

    /// The types of all branches together; nil unless each names its own.
    @inline(never)
    private func types(of nodes: [NodeIndex]) -> JSONTypes? {
        var all: JSONTypes = []
        for node in nodes {
            guard case .type(let types) = table.nodes[table.referent(of: node)].keywords.first
            else { return nil }
            all.formUnion(types)
        }
        return all
    }
}
