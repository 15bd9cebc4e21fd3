/// The paths that masks hide in keys, values or headers, and the other names that schemas have for their steps.
///
/// It only ever learns more names, so what it has hidden stays hidden.
package struct MaskPaths: Sendable {
    /// The names that a step stands for, folded; `*` stands for any.
    typealias Step = Set<String>

    /// A branch of a union.
    package struct Branch: Hashable {
        let name: [String]
        let field: String?
        let maps: Int

        /// The union is the type of `field`, or of the whole value if that is nil, nested inside `maps` levels of maps.
        package init(_ name: String, field: String?, maps: Int) {
            self.name = name.split(separator: ".").map { folded(String($0)) }
            self.field = field.map(folded)
            self.maps = maps
        }
    }

    private(set) var paths: [[Step]]
    /// The paths into the payload of Connect's JSON, as a filter or an index may spell them.
    private var inPayload: [[Step]] = []

    /// Takes the paths that begin with the root, such as `["value", "card", "*"]`; nil if there is none.
    package init?(_ paths: [[String]], of root: FieldRoot) {
        self.paths = paths.filter { $0.first == root.rawValue }
            .map { $0.dropFirst().map { [Self.folded($0)] } }
        guard !self.paths.isEmpty else { return nil }
    }

    /// Lets each name of a group stand for all of them.
    package mutating func learn(synonyms: [[String]]) {
        // An alias `*` must not turn a wildcard into a name.
        let groups = synonyms.map { Step($0.map(Self.folded)).subtracting(["*"]) }
        func widened(_ step: Step) -> Step {
            groups.reduce(step) { $0.isDisjoint(with: $1) ? $0 : $0.union($1) }
        }
        paths = paths.map { $0.map(widened) }
    }

    /// Adds each path without the branches that it names, because JSON, filters and indexes may leave those out.
    package mutating func learn(branches: Set<Branch>) {
        var pending = paths
        while let path = pending.popLast() {
            for branch in branches {
                for start in path.indices.dropFirst(branch.maps) {
                    let holder = path[..<(start - branch.maps)].last
                    let named = path[start...].prefix(branch.name.count)
                    guard branch.field.map({ Self.matches(holder ?? [], $0) }) ?? (holder == nil),
                        zip(named, branch.name).allSatisfy(Self.matches),
                        named.contains(where: { $0 != ["*"] })
                    else { continue }
                    let shorter = Array(path[..<start] + path[named.endIndex...])
                    guard !paths.contains(shorter) else { continue }
                    paths.append(shorter)
                    pending.append(shorter)
                }
            }
        }
    }

    /// Notes that the records are Connect's JSON, in which `x` is `payload.x`.
    package mutating func learnEnvelope() {
        inPayload = paths.filter { Self.matches($0.first ?? [], "payload") }.map {
            Array($0.dropFirst())
        }
    }

    /// Whether a path can end at the field `name` inside the field `outer`, which is empty at the top.
    package func mayEnd(at name: String, in outer: String) -> Bool {
        let name = Self.folded(String(name.split(separator: ".").last ?? ""))
        return paths.contains { path in
            guard path.last == ["*"] else { return path.last?.contains(name) ?? false }
            return path.count == 1
                || path.dropLast().contains { Self.matches($0, Self.folded(outer)) }
        }
    }

    /// Whether the masks could hide a scalar at a path, which begins with its root; true if that is uncertain.
    package func mayHide(_ path: [String]) -> Bool {
        let own = path.dropFirst().map(Self.folded)
        return (paths + inPayload).contains { Self.mask($0, mayHide: own) }
    }

    private static func mask(_ mask: [Step], mayHide own: [String]) -> Bool {
        guard let last = mask.last(where: { $0 != ["*"] }), let end = own.last else { return true }
        // A mask also hides headers, JSON strings and unknown Protobuf fields that its path passes through.
        guard !zip(mask, own).allSatisfy(matches), !own.contains("@unknown") else { return true }
        // Avro's unions and Protobuf's `Any` wrap such a string in a member of their own, and a Variant has its members in one.
        let isWrapped = own.count > 1 && ["string", "bytes", "value", "variantvalue"].contains(end)
        return !last.isDisjoint(with: own) || mask.contains { $0.contains(end) }
            || isWrapped && Self.mask(mask, mayHide: own.dropLast())
    }

    private static func matches(_ step: Step, _ name: String) -> Bool {
        step == ["*"] || step.contains(name)
    }

    /// A name in the form in which masks compare it.
    package static func folded(_ name: String) -> String {
        String(decoding: name.utf8.filter(Mask.counts).map(\.lowercased), as: UTF8.self)
    }
}
