/// Tells apart the keys in Connect's JSON that have one identity, but structs of different names.
///
/// Each name is a key of its own, and a key without a name equals any of them. So a question without a name can match
/// several keys. A deleted one must then not hide one that has a record.
package struct StructNames {
    private var live: Set<String> = []

    /// Takes the names of the records that a question matches, the newest first.
    package init(of records: [(name: String?, isTombstone: Bool)]) {
        var seen: Set<String> = []
        for record in records {
            guard let name = record.name else { break }
            if seen.insert(name).inserted, !record.isTombstone { live.insert(name) }
        }
    }

    /// Whether keys with these names are the same, given that their identities are.
    package static func match(_ first: String?, _ second: String?) -> Bool {
        first == nil || second == nil || first == second
    }

    /// Whether several of the keys have a record.
    package var isAmbiguous: Bool { live.count > 1 }

    /// Whether the records with a name belong to the answer.
    package func admits(_ name: String?) -> Bool { live.isEmpty || name.map(live.contains) ?? true }
}
