extension Sequence {
    /// Takes the place of the standard library's method, with the same stable result.
    ///
    /// The compiler copies that one, 2.5 KB, for each comparison in the program. This one sorts positions, so all
    /// callers share one copy. `Package.swift` imports it into every file.
    @inlinable package func sorted(by precedes: (Element, Element) throws -> Bool) rethrows
        -> [Element]
    {
        let all = Array(self)
        guard all.count > 1 else { return all }
        return try sortedPositions(all.count) { try precedes(all[$0], all[$1]) }.map { all[$0] }
    }
}

/// The numbers below `count` in a stable order.
@usableFromInline @inline(never) @_semantics("optimize.no.crossmodule")
func sortedPositions(_ count: Int, by precedes: (Int, Int) throws -> Bool) rethrows -> [Int] {
    var positions = Array(0..<count)
    try positions.sort(by: precedes)
    return positions
}
