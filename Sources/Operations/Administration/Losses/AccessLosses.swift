import KafkaClient
import KafkaMessages
import Security

/// What the removal of some ACLs opens, and whether it locks the caller out.
struct AccessLosses {
    private let client: KafkaClient
    private let remaining: [Acl]
    /// Whether brokers open a resource without ACLs to everybody; nil if they do not tell this caller.
    private let opensUnguarded: Bool?
    /// The patterns that still have an ACL.
    private let guarded: Set<ResourcePattern>

    private static let openingName: String = "allow.everyone.if.no.acl.found"

    /// Nil if nothing is removed.
    init?(removing removed: [Acl], by client: KafkaClient) throws {
        guard !removed.isEmpty else { return nil }
        self.client = client
        remaining = Array(Set(try client.acls(matching: AclFilter())).subtracting(removed))
        guarded = Set(remaining.map(\.pattern))
        let broker: Int32? = try? client.metadata(of: []).brokers.first?.nodeId
        let settings: [SettingReport]? = broker.flatMap {
            try? client.configs(of: .broker($0), keys: [Self.openingName])
        }
        // Apache Kafka lists the name only if it is set, and hides its value.
        opensUnguarded =
            settings?.isEmpty == true
            ? false : settings?.first?.value.map { $0.lowercased() == "true" }
    }

    func losses(of acl: Acl) -> [Loss] {
        var losses: [Loss] = [
            acl.permission == .deny
                ? Loss(.denial, of: "\(acl)", isSideEffect: true) : Loss(.permission, of: "\(acl)")
        ]
        if opensUnguarded != false, !isGuarded(acl.pattern) {
            let name: String = "\(acl.pattern.type) \(acl.pattern.name)"
            let isKnown: Bool = opensUnguarded == true
            losses.append(Loss(.lastAcl(isKnown: isKnown), of: name, isSideEffect: isKnown))
        }
        if acl.letsChangeAcls, client.mayBe(acl.principal),
            !remaining.contains(where: { $0.letsChangeAcls && isSurelyOwn($0, like: acl) })
        {
            losses.append(Loss(.ownAccess, of: "\(acl)", isSideEffect: true))
        }
        return losses
    }

    private func isSurelyOwn(_ other: Acl, like acl: Acl) -> Bool {
        [acl.principal, Acl.everybody, client.principal].contains(other.principal)
            && [acl.host, Acl.everywhere].contains(other.host)
    }

    /// Whether all resources of a pattern still have an ACL.
    private func isGuarded(_ pattern: ResourcePattern) -> Bool {
        guarded.contains(pattern)
            || guarded.contains(ResourcePattern(pattern.type, ResourcePattern.wildcard))
            || pattern.name.indices.contains {
                guarded.contains(
                    ResourcePattern(pattern.type, String(pattern.name[...$0]), .prefixed))
            }
    }
}
