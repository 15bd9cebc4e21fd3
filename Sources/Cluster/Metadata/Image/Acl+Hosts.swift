package import Security
import Syscalls

extension Acl {
    /// Whether its host matches clients only at brokers that know networks.
    ///
    /// Older brokers compare whole addresses. No connection has an IPv4-mapped one, or a link-local one without an interface.
    package var needsNetworks: Bool {
        guard let address = IPAddress(host) else { return IPNetwork(host) != nil }
        return address.isMapped || address.isLinkLocal
    }

    /// The ACL as a cluster has it whose brokers all know networks, or not.
    package func inCluster(knowingNetworks: Bool) -> Acl {
        var acl: Acl = self
        if !knowingNetworks { acl.isDormant = needsNetworks }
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
        if Principal(principal)?.type != Principal.anonymous.type {
            return (
                "matches nobody, because every client's principal begins with User:",
                "\(replace) for each user."
            )
        }
        guard isDormant else { return nil }
        guard permission == .allow else {
            return (
                "denies nobody at brokers that know no networks",
                "Upgrade all nodes, and run `strom cluster upgrade`."
            )
        }
        return (
            "grants nothing, because it was stored when not all brokers knew networks",
            "If it should, add it again once `strom cluster upgrade` has nothing left to raise. Otherwise delete it."
        )
    }
}

extension SupportedFeature {
    /// The level of ``clusterVersion`` from which all brokers enforce ACLs for networks.
    package static let clusterVersionWithNetworks: Int16 = 3
    /// The same for Apache Kafka's ``metadataVersion``: 4.4-IV1.
    package static let metadataVersionWithNetworks: Int16 = 32
}

extension MetadataImage {
    /// Whether all brokers enforce ACLs for networks.
    package var knowsNetworks: Bool {
        clusterVersion >= SupportedFeature.clusterVersionWithNetworks
    }
}
