import Configuration
package import Security
import Syscalls

extension Acl {
    /// Whether its host matches clients only at brokers that know networks.
    ///
    /// Older brokers compare whole addresses. No connection has an IPv4-mapped one, or a link-local one without an interface.
    private var needsNetworks: Bool {
        guard let address = IPAddress(host) else { return IPNetwork(host) != nil }
        return address.isMapped || address.isLinkLocal
    }

    /// Whether it is for the members of a group.
    package var namesGroup: Bool { Principal(principal)?.type == Principal.groupType }

    /// Whether older brokers match no client with it.
    package var canBeDormant: Bool { needsNetworks || namesGroup }

    /// Whether it is for a network, and Apache Kafka enforces it at this level (KIP-1276).
    func isNetworkOfKafka(at metadataVersion: Int16) -> Bool {
        metadataVersion >= SupportedFeature.metadataVersionWithNetworks && host.contains("/")
            && !namesGroup
    }

    /// The ACL as a cluster with these levels has it: dormant if some of its brokers may ignore it.
    package func inCluster(at clusterVersion: Int16, metadataVersion: Int16) -> Acl {
        var acl: Acl = self
        if clusterVersion == 0, !isNetworkOfKafka(at: metadataVersion) {
            acl.isDormant = canBeDormant
        }
        return acl
    }

    /// The ACL with a note of whether its topic is the input of a merged table.
    package func knowingInputs(_ isInput: (String) -> Bool) -> Acl {
        var acl: Acl = self
        acl.isOfMergeInput =
            pattern.type == .topic && pattern.name.hasSuffix(MergeInput.suffix)
            && isInput(pattern.name)
        return acl
    }

    /// Why it does not do what it says, as the rest of a sentence that begins with the ACL, and what helps.
    package var warning: (problem: String, advice: String)? {
        let replace: String = "Delete it, and add one"
        if host != Self.everywhere, IPNetwork(host) == nil || IPAddress(host)?.isAny == true {
            return (
                "matches nobody, because its host is neither a client's address nor a network",
                "\(replace) for an IP address, for a network such as 10.0.0.0/8, or for *."
            )
        }
        if Principal(principal)?.type != Principal.anonymous.type, !namesGroup {
            return (
                "matches nobody, because its principal begins with neither User: nor Group:",
                "\(replace) for a user or a group."
            )
        }
        if namesGroup, ["", "*"].contains(Principal(principal)?.name) {
            return ("names no group", "\(replace) for a group's name, or for User:*.")
        }
        if pattern.type == .topic, pattern.name.contains("*"),
            pattern.name != "*" || pattern.kind != .literal
        {
            return (
                "matches no topic, because names have no wildcards",
                "\(replace) with the pattern prefixed and without *, or for the literal name *."
            )
        }
        if isOfMergeInput {
            let table: Substring = pattern.name.dropLast(MergeInput.suffix.count)
            return (
                permission == .allow
                    ? "has no effect on \(pattern.name), because the input of a merged table has the table's ACLs"
                    : "denies the same on \(table), because a merged table and its input share their ACLs",
                "\(replace) for the topic \(table)."
            )
        }
        guard isDormant else { return nil }
        let kind: String = namesGroup ? "groups" : "networks"
        guard permission == .allow else {
            return (
                "denies nobody at brokers that know no \(kind)",
                "Upgrade all nodes, and run `strom cluster upgrade`."
            )
        }
        return (
            "grants nothing, because it was stored when not all brokers knew \(kind)",
            "If it should, add it again once `strom cluster upgrade` has nothing left to raise. Otherwise delete it."
        )
    }
}

extension SupportedFeature {
    /// The level of ``metadataVersion`` from which Apache Kafka enforces ACLs for networks: 4.4-IV1.
    fileprivate static let metadataVersionWithNetworks: Int16 = 32
}
