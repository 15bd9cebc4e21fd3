package import KafkaClient
package import Security

/// Who asks for a change, as far as that is known.
package struct Asker {
    /// Nil if a certificate may decide it.
    package let principal: String?
    /// Nil if only the brokers know the groups of the login.
    private let groups: [String]?

    /// A caller that a broker has authenticated.
    package init(_ known: Principal) {
        principal = known.description
        groups = known.groups.names.map { "\(Principal.groupType):\($0.wrappedValue)" }
    }

    /// A client, with the principal that brokers give it by default.
    package init(_ client: KafkaClient) {
        principal =
            client.user.map { "User:\($0)" }
            ?? (client.usesTLS ? nil : Principal.anonymous.description)
        groups = client.user == nil ? [] : nil
    }

    /// Whether the ACLs of a principal may apply to it.
    package func mayBe(_ name: String) -> Bool {
        guard name.hasPrefix("\(Principal.groupType):") else {
            return name == principal ?? name || name == Acl.everybody
        }
        return groups?.contains(name) ?? true
    }
}

extension Acl {
    /// Whether it allows ALTER on the cluster, without which nobody can put an ACL back.
    package var letsChangeAcls: Bool { permission == .allow && decidesAboutAcls }

    /// Whether it denies that.
    package var forbidsChangingAcls: Bool { permission == .deny && decidesAboutAcls }

    private var decidesAboutAcls: Bool { pattern.type == .cluster && decides(about: .alter) }
}
