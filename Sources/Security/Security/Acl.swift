/// The resources to which an ACL applies.
package struct ResourcePattern: Hashable, Sendable {
    package let type: ResourceType
    package let kind: Kind
    package let name: String

    /// How a name is compared; the numbers are the protocol's.
    package enum Kind: Int8, CaseIterable, Sendable {
        /// The whole name. `*` applies to every resource of the type.
        case literal = 3
        /// The beginning of the name (KIP-290).
        case prefixed
    }

    /// The literal name that applies to every resource.
    package static let wildcard = "*"

    package init(_ type: ResourceType, _ name: String, _ kind: Kind = .literal) {
        self.type = type
        self.name = name
        self.kind = kind
    }

    /// Whether both apply to the same resources; users are the same only if their bytes are.
    package static func == (one: Self, other: Self) -> Bool {
        one.type == other.type && one.kind == other.kind && one.isNamed(other.name)
    }

    func isNamed(_ other: String) -> Bool {
        type == .user ? ExactName(name) == ExactName(other) : name == other
    }

    /// Whether the pattern applies to a resource of its type.
    package func matches(_ resource: String) -> Bool {
        switch kind {
        case .literal: isNamed(resource) || name == Self.wildcard
        case .prefixed: resource.utf8.starts(with: name.utf8)
        }
    }
}

/// An access control list entry: allows or denies a principal an operation on resources.
package struct Acl: Hashable, Sendable {
    package let pattern: ResourcePattern
    /// Such as `User:alice`; `User:*` stands for everybody, and `Group:staff` for the members of a group.
    @ExactName package var principal: String
    /// The address of the client, or its network (KIP-1276); `*` stands for every address.
    package let host: String
    package let operation: AclOperation
    package let permission: Permission
    /// Whether brokers may ignore its host or its group, because older ones do; ACLs that differ only in this are equal.
    ///
    /// An ALLOW for a network or a group stays so until it is added to a cluster whose brokers all know these. It would
    /// otherwise begin to grant at an upgrade, although nobody has ever seen it work.
    package var isDormant: Bool = false
    /// Whether its topic is known to be the input of a merged table; this is not stored, and not compared either.
    package var isOfMergeInput: Bool = false

    /// The numbers are the protocol's.
    package enum Permission: Int8, CaseIterable, Sendable {
        case deny = 2
        case allow
    }

    /// The principal that stands for everybody.
    package static let everybody = "User:*"
    /// The host that stands for every address.
    package static let everywhere = "*"

    package init(
        _ pattern: ResourcePattern, principal: String, host: String = everywhere,
        _ operation: AclOperation, _ permission: Permission = .allow
    ) {
        self.pattern = pattern
        _principal = ExactName(principal)
        self.host = host
        self.operation = operation
        self.permission = permission
    }

    /// Whether both say the same.
    package static func == (one: Self, other: Self) -> Bool {
        one.pattern == other.pattern && one._principal == other._principal
            && one.host == other.host && one.operation == other.operation
            && one.permission == other.permission
    }

    /// Hashes what `==` compares.
    package func hash(into hasher: inout Hasher) {
        hasher.combine(pattern)
        hasher.combine(_principal)
        hasher.combine(host)
        hasher.combine(operation)
        hasher.combine(permission)
    }

    /// Whether the ACL decides about an operation; resource, principal and host are compared elsewhere.
    package func decides(about wanted: AclOperation) -> Bool {
        operation == .all || operation == wanted
            || permission == .allow && wanted.isImplied(by: operation)
    }
}

extension Acl: CustomStringConvertible {
    /// The ACL in one line, for logs.
    package var description: String {
        let isPrefix = pattern.kind == .prefixed
        return
            "\(permission == .allow ? "ALLOW" : "DENY") \(principal) from \(host) \(operation) on "
            + "\(pattern.type) \(pattern.name)\(isPrefix ? " (prefix)" : "")"
    }
}

extension Sequence<Acl> {
    /// The ACLs in a fixed order, for answers.
    package var inOrder: [Acl] {
        map { (key: "\($0)", acl: $0) }.sorted { $0.key < $1.key }.map(\.acl)
    }
}
