package import Bytes
import Configuration
package import Security
package import Syscalls
import Telemetry

/// Who asks for access: a principal at an address, as one edition of an ``AclTable`` sees it.
package struct AclSubject: Hashable, Sendable {
    /// Such as `User:alice`.
    @ExactName package var principal: String
    /// The principal's groups that an ACL names, such as `Group:staff`.
    let groups: [ExactName]
    /// Further groups, of which the principal may be a member: they can deny, but not allow.
    let possibleGroups: [ExactName]
    /// Only the ACLs for all of it apply; with nil, only those for every host.
    let network: IPNetwork?
}

/// The ACLs of the cluster, in an order that makes decisions cheap.
///
/// A decision looks at the ACLs of the client's principal, of its groups and of `User:*`, whose patterns apply to the
/// resource. Its cost does not grow with the number of other users and resources, nor with groups that no ACL names.
package struct AclTable: Sendable {
    private var acls = ShardedTable<Uuid, Acl>()
    private var entriesByKey = ShardedTable<EntryKey, [Entry]>()
    /// How many ACLs each pattern has, whoever they are for.
    private var counts = ShardedTable<ResourcePattern, Int>()
    /// How many ACLs have a prefix of so many bytes.
    private var prefixes: [Int: Int] = [:]
    /// How many ACLs name each group, and how many of them deny.
    private var groups = ShardedTable<ExactName, Int>()
    private var deniedGroups = ShardedTable<ExactName, Int>()
    /// The merged table of each input, whose ACLs hold for that too.
    private var tables: [String: String] = [:]
    /// Another object after every change: what was decided before may be wrong then.
    package private(set) var edition = Edition()

    /// About what all of them take, in bytes.
    package private(set) var byteCount = 0

    /// Stands for one state of the table.
    package final class Edition: Sendable {}

    private struct EntryKey: Hashable {
        let pattern: ResourcePattern
        @ExactName var principal: String
    }

    private struct Entry {
        let id: Uuid
        let acl: Acl
        let origin: Origin

        /// Addresses have several spellings, so they are compared as addresses.
        enum Origin {
            case anywhere
            case network(IPNetwork)
            /// Text that is no address, or any host of a dormant ALLOW.
            case nowhere
        }

        init(_ id: Uuid, _ acl: Acl) {
            self.id = id
            self.acl = acl
            let named: Origin? =
                acl.host == Acl.everywhere ? .anywhere : IPNetwork(acl.host).map(Origin.network)
            origin = acl.isDormant ? .nowhere : named ?? .nowhere
        }

        func matches(_ network: IPNetwork?) -> Bool {
            switch origin {
            case .anywhere: true
            case .network(let own): network.map(own.contains) ?? false
            case .nowhere: false
            }
        }
    }

    package init() {}

    package var count: Int { acls.count }

    /// The ACL of an identifier.
    package subscript(id: Uuid) -> Acl? { acls[id] }

    /// All ACLs, by identifier.
    var sorted: [(id: Uuid, acl: Acl)] {
        acls.keys.sorted().compactMap { id in acls[id].map { (id, $0) } }
    }

    /// Those that a filter matches, in no order that could be relied on.
    package func matching(_ filter: AclFilter) -> [(id: Uuid, acl: Acl)] {
        guard let (pattern, principal) = filter.place else {
            return acls.keys.compactMap { id in
                acls[id].flatMap { filter.matches($0) ? (id, $0) : nil }
            }
        }
        return (entriesByKey[EntryKey(pattern: pattern, principal: principal)] ?? [])
            .filter { filter.matches($0.acl) }.map { ($0.id, $0.acl) }
    }

    /// The number of ACLs that ``matching(_:)`` compares with a filter.
    package func candidateCount(of filter: AclFilter) -> Int {
        guard let (pattern, principal) = filter.place else { return count }
        return entriesByKey[EntryKey(pattern: pattern, principal: principal)]?.count ?? 0
    }

    /// Adds an ACL, replaces the one of its identifier, or removes it for nil.
    mutating func set(_ id: Uuid, to acl: Acl?) {
        if let old = acls[id] { remove(id, old) }
        acls[id] = acl
        edition = Edition()
        guard let acl else { return }
        changeEntries(beside: acl) { $0.append(Entry(id, acl)) }
        tally(acl, 1)
    }

    private mutating func remove(_ id: Uuid, _ acl: Acl) {
        changeEntries(beside: acl) { entries in
            if let index = entries.firstIndex(where: { $0.id == id }) { entries.remove(at: index) }
        }
        tally(acl, -1)
    }

    /// Changes the entries with the pattern and the principal of an ACL.
    private mutating func changeEntries(beside acl: Acl, _ change: (inout [Entry]) -> Void) {
        let key: EntryKey = EntryKey(pattern: acl.pattern, principal: acl.principal)
        var entries: [Entry] = entriesByKey[key] ?? []
        // While the table holds the array too, a change would copy it.
        entriesByKey[key] = nil
        change(&entries)
        if !entries.isEmpty { entriesByKey[key] = entries }
    }

    /// Counts an ACL that is added, or with -1 one that is removed.
    private mutating func tally(_ acl: Acl, _ change: Int) {
        func add(to count: inout Int?) {
            let sum: Int = (count ?? 0) + change
            count = sum == 0 ? nil : sum
        }
        add(to: &counts[acl.pattern])
        if acl.pattern.kind == .prefixed { add(to: &prefixes[acl.pattern.name.utf8.count]) }
        if let group = Principal(acl.principal), group.type == Principal.groupType {
            add(to: &groups[ExactName(group.name)])
            if acl.permission != .allow { add(to: &deniedGroups[ExactName(group.name)]) }
        }
        byteCount += change * acl.byteCount
    }
}

// MARK: - Decisions

extension AclTable {
    /// What the ACLs say about an operation.
    package enum Ruling: Sendable {
        case allowed
        /// An ACL denies it, or there are ACLs for the resource and none allows it.
        case denied
        /// No ACL applies to the resource.
        case open
    }

    /// Returns a principal anywhere in a network, or anywhere at all; it holds until the ``edition`` changes.
    package func subject(_ principal: Principal, in network: IPNetwork?) -> AclSubject {
        func principals(_ names: [ExactName]) -> [ExactName] {
            names.map { ExactName("\(Principal.groupType):\($0.wrappedValue)") }
        }
        return AclSubject(
            principal: principal.description,
            groups: principals(principal.groups.names.filter { groups[$0] != nil }),
            possibleGroups: principals(principal.groups.parts(among: deniedGroups.keys)),
            network: network)
    }

    /// Lets the ACLs of a merged table decide about its input, or with nil no longer.
    mutating func share(permissionsOf table: String?, with input: String) {
        guard tables[input] != table else { return }
        tables[input] = table
        edition = Edition()
    }

    /// Decides whether a client may do something with a resource: an ACL that denies wins over all that allow.
    ///
    /// A merged table and its input have one ruling. Only the ACLs of the table can allow, but those of either can deny.
    package func ruling(
        on operation: AclOperation, _ type: ResourceType, _ name: String, for subject: AclSubject
    ) -> Ruling {
        var name: String = name
        if type == .topic, !tables.isEmpty {
            name = tables[name] ?? name
            let input: String = name + MergeInput.suffix
            for pattern in tables[input] == nil ? [] : patterns(of: type, for: input)
            where decisive(at: pattern, about: operation, for: subject).contains(where: {
                $0.permission != .allow
            }) {
                return .denied
            }
        }
        var ruling = Ruling.open
        for pattern in patterns(of: type, for: name) where counts[pattern] != nil {
            if case .open = ruling { ruling = .denied }
            for acl in decisive(at: pattern, about: operation, for: subject) {
                guard acl.permission == .allow else { return .denied }
                ruling = .allowed
            }
        }
        return ruling
    }

    /// Whether any ACL applies to a resource.
    package func hasAny(on type: ResourceType, _ name: String) -> Bool {
        patterns(of: type, for: name).contains { counts[$0] != nil }
    }

    /// Whether a client may do something with any resource of a type, by the ACLs alone.
    package func allowsAny(
        _ operation: AclOperation, _ type: ResourceType, for subject: AclSubject
    ) -> Bool {
        let patterns = counts.keys.filter { $0.type == type }
        let everything = ResourcePattern(type, ResourcePattern.wildcard)
        guard !denies(everything, operation, to: subject) else { return false }
        return patterns.contains { pattern in
            let allows = decisive(at: pattern, about: operation, for: subject)
                .contains { $0.permission == .allow && $0.decidesExactly(about: operation) }
            guard allows else { return false }
            return pattern == everything
                || !self.patterns(of: type, for: pattern.name).contains { other in
                    // Of a prefix only what denies all of it counts.
                    (pattern.kind == .literal || other.kind == .prefixed)
                        && denies(other, operation, to: subject)
                }
        }
    }

    private func denies(
        _ pattern: ResourcePattern, _ operation: AclOperation, to subject: AclSubject
    ) -> Bool {
        decisive(at: pattern, about: operation, for: subject).contains { $0.permission == .deny }
    }

    /// The patterns that could apply to a resource.
    private func patterns(of type: ResourceType, for name: String) -> [ResourcePattern] {
        let spellings = type == .user ? [name] : name.spellings
        return [ResourcePattern(type, name), ResourcePattern(type, ResourcePattern.wildcard)]
            + spellings.flatMap { beginnings(of: $0, type) }
    }

    private func beginnings(of name: String, _ type: ResourceType) -> [ResourcePattern] {
        let lengths = prefixes.keys.filter { $0 <= name.utf8.count }
        return lengths.compactMap { length in
            // No beginning that ends within a character is a prefix.
            String(validating: name.utf8.prefix(length), as: UTF8.self)
                .map { ResourcePattern(type, $0, .prefixed) }
        }
    }

    private func decisive(
        at pattern: ResourcePattern, about operation: AclOperation, for subject: AclSubject
    ) -> [Acl] {
        func acls(of principal: String) -> [Acl] {
            (entriesByKey[EntryKey(pattern: pattern, principal: principal)] ?? [])
                .filter { $0.matches(subject.network) && $0.acl.decides(about: operation) }
                .map(\.acl)
        }
        let principals: [String] =
            [subject.principal, Acl.everybody] + subject.groups.map(\.wrappedValue)
        return principals.flatMap(acls)
            + subject.possibleGroups.map(\.wrappedValue).flatMap(acls)
            .filter { $0.permission != .allow }
    }
}

extension String {
    /// The name, and the equal one with ASCII for the three characters that Swift takes for ASCII.
    ///
    /// Both find the same resource, but their prefixes differ in length.
    fileprivate var spellings: [String] {
        guard utf8.contains(where: { $0 >= 0x80 }) else { return [self] }
        let ascii: [UInt32: Unicode.Scalar] = [0x212A: "K", 0x037E: ";", 0x1FEF: "`"]
        var plain = ""
        for scalar in unicodeScalars { plain.unicodeScalars.append(ascii[scalar.value] ?? scalar) }
        return [self, plain]
    }
}

extension Acl {
    /// About what it takes, in bytes.
    package var byteCount: Int {
        768 + 2 * (pattern.name.keptByteCount + principal.keptByteCount + host.keptByteCount)
    }

    /// Whether it names the operation, or all.
    fileprivate func decidesExactly(about wanted: AclOperation) -> Bool {
        operation == .all || operation == wanted
    }
}
