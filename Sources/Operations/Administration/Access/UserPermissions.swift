package import ClusterMetadata
package import Configuration
package import Encoding
package import Security
import Syscalls

/// What one user may do, as the authorizer's own table decides it.
///
/// A row holds for the names that its pattern matches and no narrower row does. So it has what wider patterns, `User:*`
/// and implied operations add, and lacks what is denied. The same goes for the addresses of a row's network.
package struct UserPermissions {
    private let principal: Principal
    private let table: AclTable
    private let settings: AuthorizationConfiguration

    /// A host of an ACL; a network of nil stands for every host.
    private struct Host {
        let text: String
        let network: IPNetwork?
        /// The smallest other host that has all of its addresses.
        let enclosing: IPNetwork?
    }

    package init(
        of principal: Principal, by table: AclTable, _ settings: AuthorizationConfiguration
    ) {
        self.principal = principal
        self.table = table
        self.settings = settings
    }

    /// A row for each pattern that matters to the user, and one more for each host whose permissions differ from those around it.
    ///
    /// `reserve` is told the number of new rows after each pattern, and may throw.
    package func json(among acls: [Acl], reserve: (Int) throws -> Void) rethrows -> JSON {
        let isSuperUser = settings.superUsers.contains(ExactName(principal.description))
        let names: [String] =
            [principal.description, Acl.everybody]
            + principal.groups.names.map { "\(Principal.groupType):\($0.wrappedValue)" }
        let own = acls.filter { names.contains($0.principal) }
        let hosts: [Host] = Self.hosts(of: own)
        // Where all is open without an ACL, the ACL of another user closes a resource.
        let relevant = isSuperUser ? [] : settings.allowsEveryoneWithoutAcl ? acls : own
        var seen: Set<ResourcePattern> = []
        var rows: [JSON] = []
        for pattern in relevant.sorted(by: Acl.isListedBefore).map(\.pattern)
        where seen.insert(pattern).inserted {
            var allowed: [IPNetwork?: [AclOperation]] = [:]
            for host in hosts {
                allowed[host.network] = operations(on: pattern, from: host.network)
            }
            let shown: [Host] = hosts.filter {
                $0.network == nil || allowed[$0.network] != allowed[$0.enclosing]
            }
            try reserve(shown.count)
            rows += shown.map { host in
                .object([
                    ("resource_type", .string("\(pattern.type)")),
                    ("name", .string(pattern.name)),
                    ("pattern_type", .string(pattern.kind.name)), ("host", .string(host.text)),
                    (
                        "operations",
                        JSON(names: allowed[host.network, default: []].map(\.description))
                    ),
                ])
            }
        }
        return .object([
            ("principal", .string(principal.description)), ("superUser", .bool(isSuperUser)),
            ("openWithoutAcl", .bool(settings.allowsEveryoneWithoutAcl)), ("rights", .array(rows)),
        ])
    }

    /// Every host, and then those of the ACLs that are an address or a network.
    private static func hosts(of acls: [Acl]) -> [Host] {
        let named: [(text: String, network: IPNetwork)] = Set(acls.map(\.host)).sorted()
            .compactMap { text in IPNetwork(text).map { (text, $0) } }
        let networks: Set<IPNetwork> = Set(named.map(\.network))
        return [Host(text: Acl.everywhere, network: nil, enclosing: nil)]
            + named.map { text, network in
                let wider = sequence(first: network, next: \.wider).dropFirst()
                return Host(
                    text: text, network: network, enclosing: wider.first(where: networks.contains))
            }
    }

    private func operations(on pattern: ResourcePattern, from network: IPNetwork?) -> [AclOperation]
    {
        // No name has a NUL, so this one stands for all that have the prefix.
        let name = pattern.name + (pattern.kind == .prefixed ? "\0" : "")
        return pattern.type.operations.filter {
            table.ruling(on: $0, pattern.type, name, for: table.subject(principal, in: network))
                == .allowed
        }
    }
}
