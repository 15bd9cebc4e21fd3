import Administration
internal import ArgumentParser
import Security

/// ACLs that are spelled out: who may do what from where.
struct AclEntries: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Allow this user, or Group:NAME; can be repeated.", valueName: "principal"))
    var allow: [AclPrincipal] = []

    @Option(
        help: ArgumentHelp(
            "Deny this user, or Group:NAME; can be repeated.", valueName: "principal"))
    var deny: [AclPrincipal] = []

    @Option(
        help: ArgumentHelp(
            "What is allowed or denied; can be repeated. (default: all)", valueName: "operation"))
    var operation: [AclOperation] = []

    @Flag(
        help:
            "All that a producer needs: write, describe and create; on a transactional ID write and describe."
    )
    var producer = false

    @Flag(help: "All that a consumer needs: read and describe on the topic, read on the group.")
    var consumer = false

    @Flag(help: ArgumentHelp("Let the producer write idempotently.", visibility: .hidden))
    var idempotent = false

    @Option(
        help: ArgumentHelp(
            "Allow from this address or network only; can be repeated. (default: all)",
            valueName: "address"))
    var allowHost: [String] = []

    @Option(
        help: ArgumentHelp(
            "Deny from this address or network only; can be repeated. (default: all)",
            valueName: "address"))
    var denyHost: [String] = []

    /// Whether a user is given.
    var areAny: Bool { !allow.isEmpty || !deny.isEmpty }

    func validate() throws {
        guard !producer && !consumer || operation.isEmpty else {
            throw ValidationError("--operation cannot be used with --producer or --consumer.")
        }
        guard !idempotent || producer else {
            throw ValidationError("--idempotent needs --producer.")
        }
    }

    /// The operations on each resource.
    func operations(on type: ResourceType) -> [AclOperation] {
        guard producer || consumer else { return operation.isEmpty ? [.all] : operation }
        var operations: [AclOperation] = []
        if producer {
            switch type {
            case .topic: operations += [.write, .describe, .create]
            case .transactionalID: operations += [.write, .describe]
            case .cluster: operations += idempotent ? [.idempotentWrite] : []
            default: break
            }
        }
        if consumer {
            switch type {
            case .topic: operations += [.read] + (producer ? [] : [.describe])
            case .group: operations += [.read]
            default: break
            }
        }
        return operations
    }

    /// The ACLs for the resources.
    func acls(for resources: AclResources) throws -> [Acl] {
        guard case .exactly(let kind) = resources.pattern.kind else {
            throw ValidationError("ACLs have the pattern literal or prefixed.")
        }
        if producer, resources.topic.isEmpty { throw ValidationError("--producer needs --topic.") }
        if consumer, resources.topic.isEmpty || resources.group.isEmpty {
            throw ValidationError("--consumer needs --topic and --group.")
        }
        var named = resources.named
        if idempotent, !resources.cluster { named.append((.cluster, ResourceType.clusterName)) }
        return try named.flatMap { type, name in
            let operations = operations(on: type)
            if let wrong = operations.first(where: { $0 != .all && !type.operations.contains($0) })
            {
                let known = type.operations.map(\.description).joined(separator: ", ")
                throw ValidationError("\(type) has no operation \(wrong). It has ALL, \(known).")
            }
            let pattern = ResourcePattern(type, name, type == .cluster ? .literal : kind)
            return operations.flatMap { operation in
                entries(pattern, operation, allow, allowHost, .allow)
                    + entries(pattern, operation, deny, denyHost, .deny)
            }
        }
    }

    private func entries(
        _ pattern: ResourcePattern, _ operation: AclOperation, _ principals: [AclPrincipal],
        _ hosts: [String], _ permission: Acl.Permission
    ) -> [Acl] {
        principals.flatMap { principal in
            (hosts.isEmpty ? [Acl.everywhere] : hosts).map { host in
                Acl(pattern, principal: principal.text, host: host, operation, permission)
            }
        }
    }
}

/// A user as `alice` or `User:alice`; `*` stands for everybody.
struct AclPrincipal: ExpressibleByArgument, Equatable {
    let text: String

    init?(argument: String) {
        guard !argument.isEmpty else { return nil }
        text = Acl.principal(named: argument)
    }
}

extension AclOperation: ExpressibleByArgument {
    /// Reads the name of an operation.
    public init?(argument: String) { self.init(argument) }

    /// The names for the help.
    public static var allValueStrings: [String] { allCases.map { "\($0)".lowercased() } }
}
