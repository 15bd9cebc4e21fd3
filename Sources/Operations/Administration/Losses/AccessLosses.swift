import KafkaClient
import KafkaMessages
import Security

/// What the removal of some ACLs opens, and whether it locks the caller out.
struct AccessLosses {
    private let asker: Asker
    private let remaining: [Acl]
    /// Whether brokers open a resource without ACLs to everybody; nil if they do not tell this caller.
    private let opensUnguarded: Bool?
    /// The patterns that still have an ACL.
    private let guarded: Set<ResourcePattern>

    private static let openingName: String = "allow.everyone.if.no.acl.found"

    /// Nil if nothing is removed.
    init?(removing removed: [Acl], in survey: LossSurvey) throws {
        guard !removed.isEmpty else { return nil }
        asker = survey.asker
        remaining = Array(Set(try survey.client.acls(matching: AclFilter())).subtracting(removed))
        guarded = Set(remaining.map(\.pattern))
        opensUnguarded = survey.opensUnguarded ?? Self.opensUnguarded(askedBy: survey.client)
    }

    private static func opensUnguarded(askedBy client: KafkaClient) -> Bool? {
        let broker: Int32? = try? client.metadata(of: []).brokers.first?.nodeId
        let settings: [SettingReport]? = broker.flatMap {
            try? client.configs(of: .broker($0), keys: [openingName])
        }
        // Apache Kafka lists the name only if it is set, and hides its value.
        return settings?.isEmpty == true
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
        if acl.letsChangeAcls, asker.mayBe(acl.principal),
            !remaining.contains(where: { $0.letsChangeAcls && isSurelyOwn($0, like: acl) })
        {
            losses.append(Loss(.ownAccess, of: "removing \(acl)", isSideEffect: true))
        }
        return losses
    }

    private func isSurelyOwn(_ other: Acl, like acl: Acl) -> Bool {
        [acl.principal, Acl.everybody, asker.principal].contains(other.principal)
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
