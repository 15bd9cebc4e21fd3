internal import ArgumentParser
import Security

/// The resources that ACLs are about.
struct AclResources: ParsableArguments {
    @Option(help: ArgumentHelp("A topic, or '*' for all; can be repeated.", valueName: "name"))
    var topic: [String] = []

    @Option(
        help: ArgumentHelp("A consumer group, or '*' for all; can be repeated.", valueName: "id"))
    var group: [String] = []

    @Option(
        help: ArgumentHelp("A transactional ID, or '*' for all; can be repeated.", valueName: "id"))
    var transactionalId: [String] = []

    @Flag(help: "The cluster.")
    var cluster = false

    @Option(
        help: ArgumentHelp(
            "A delegation token; can be repeated.", valueName: "id", visibility: .hidden))
    var delegationToken: [String] = []

    @Option(
        help: ArgumentHelp(
            "A user whose delegation tokens are meant; can be repeated.", valueName: "principal",
            visibility: .hidden))
    var userPrincipal: [String] = []

    @Option(
        help: ArgumentHelp(
            "How names are compared: literal, prefixed; to list and delete also match (ACLs that apply to the name) and any.",
            valueName: "type"))
    var pattern = AclPattern.literal

    /// The types and names that were given.
    var named: [(type: ResourceType, name: String)] {
        topic.map { (.topic, $0) } + group.map { (.group, $0) }
            + transactionalId.map { (.transactionalID, $0) }
            + (cluster ? [(.cluster, ResourceType.clusterName)] : [])
            + delegationToken.map { (.delegationToken, $0) } + userPrincipal.map { (.user, $0) }
    }

    /// A filter for each resource.
    var filters: [AclFilter] {
        named.map { type, name in
            var filter = AclFilter()
            filter.type = type
            filter.name = name
            filter.kind = type == .cluster ? .any : pattern.kind
            return filter
        }
    }
}

/// How the name of a resource is compared.
enum AclPattern: String, ExpressibleByArgument, CaseIterable {
    case literal, prefixed, match, any

    init?(argument: String) { self.init(rawValue: argument.lowercased()) }

    var kind: AclFilter.Kind {
        switch self {
        case .literal: .exactly(.literal)
        case .prefixed: .exactly(.prefixed)
        case .match: .match
        case .any: .any
        }
    }
}
