import ClusterPeers
package import Configuration
import KafkaClient
import KafkaMessages
import OAuth
import Syscalls
import TLS

/// This node's role among `controller.quorum.bootstrap.servers`, and the requests that it sends before it joins.
///
/// If several new nodes start with the same list of servers, only one of them may form the quorum, or there would be
/// several clusters. Each node works out from the list alone whether it is that founder.
package struct QuorumDiscovery: Equatable {
    /// The servers that are other nodes.
    let others: [QuorumConfiguration.Address]
    /// Whether this node is one of the servers.
    let isServer: Bool
    /// Whether this node forms the quorum if the servers have no cluster yet: it is the first of them in
    /// alphabetical order, so that all nodes agree.
    let isFirst: Bool

    init(_ configuration: BrokerConfiguration) {
        let servers = configuration.quorum.bootstrapServers
        let own = servers.filter(configuration.isOwn)
        others = servers.filter { !own.contains($0) }
        isServer = !own.isEmpty
        isFirst = servers.min { $0.description < $1.description }.map(own.contains) ?? false
    }

    /// The nodes that a new node asks for the id of its cluster.
    func informants(_ configuration: BrokerConfiguration) -> [QuorumConfiguration.Address] {
        Self.otherVoters(configuration, or: others)
    }

    /// The other voters in `controller.quorum.voters`, followed by `servers` unless this node is itself listed there.
    ///
    /// A listed voter belongs to that static quorum, whichever bootstrap servers the settings name.
    private static func otherVoters(
        _ configuration: BrokerConfiguration, or servers: [QuorumConfiguration.Address]
    ) -> [QuorumConfiguration.Address] {
        let voters = configuration.quorum.voters
        let node = configuration.nodeID
        return voters.filter { $0.key != node }.sorted { $0.key < $1.key }.map(\.value)
            + (voters[node] == nil ? servers : [])
    }

    /// A cluster that is not this node's.
    struct OtherCluster {
        let address: QuorumConfiguration.Address
        let id: String
    }

    /// The cluster of the first other controller that answers; nil if its id is `id`, or no controller answers.
    static func otherCluster(
        than id: String, _ configuration: BrokerConfiguration, _ host: any NodeHost
    ) -> OtherCluster? {
        for address in otherVoters(configuration, or: configuration.quorum.bootstrapServers) {
            guard let found = clusterID(at: address, configuration.quorumAccess, host) else {
                continue
            }
            return found == id ? nil : OtherCluster(address: address, id: found)
        }
        return nil
    }

    /// Asks a node who leads the quorum; nil if it does not run, or nobody leads.
    package static func leader(at address: QuorumConfiguration.Address) -> Int32? {
        let topic: DescribeQuorumRequest.Topics = .init(
            topicName: "__cluster_metadata", partitions: [DescribeQuorumRequest.Topics.Partitions()]
        )
        let request: DescribeQuorumRequest = .init(topics: [topic])
        let answer = try? connection(to: address, NodeAccess())?.ask(request)
        guard let partition = answer?.topics.first?.partitions.first, partition.errorCode == 0,
            partition.leaderId >= 0
        else { return nil }
        return partition.leaderId
    }

    /// Connects to a node; nil if it does not answer within two seconds.
    static func connection(
        to address: QuorumConfiguration.Address, _ access: NodeAccess
    ) -> BrokerConnection? {
        try? connect(to: address, access)
    }

    /// Connects to a node within two seconds, or throws the reason for the failure.
    static func connect(
        to address: QuorumConfiguration.Address, _ access: NodeAccess
    ) throws(ClientError) -> BrokerConnection {
        try BrokerConnection(
            to: BootstrapAddress(host: address.host, port: address.port),
            as: .ofJoining(access.login),
            security: access.security, timeoutMs: 2_000)
    }

    /// Asks a node for the id of its cluster.
    ///
    /// A listener describes only its own kind of endpoint, so this tries controllers (2) and then brokers (1).
    static func clusterID(
        at address: QuorumConfiguration.Address, _ access: NodeAccess, _ host: any NodeHost
    ) -> String? {
        for endpointType: Int8 in [2, 1] {
            let request: DescribeClusterRequest = .init(endpointType: endpointType)
            guard let answer = host.ask(request, at: address, access) else { return nil }
            if answer.errorCode == 0 { return answer.clusterId }
        }
        return nil
    }
}

/// The login and TLS settings with which a node connects to others before it is a member.
package struct NodeAccess {
    /// The settings of the listener to which the node connects.
    var login: SaslConfiguration?
    var security = ClientSecurity()
}

extension ClientIdentity {
    /// The client identity of a node that queries a cluster before it is a member.
    static func ofJoining(_ listener: SaslConfiguration?) -> ClientIdentity {
        ClientIdentity(
            id: Peers.joiningClientID, software: "strom", version: Version.number,
            login: listener?.own,
            token: listener?.tokens.map { ClientTokens($0).forClient })
    }
}

extension BrokerConfiguration {
    /// How this node connects to the other nodes of the quorum.
    ///
    /// What is wrong with the certificates was reported by ``Startup/checkPeerCertificates()``.
    var quorumAccess: NodeAccess {
        let tls = try? peerTLS(toListener: quorumListenerName).map {
            try TLSContext($0, for: .client)
        }
        return NodeAccess(
            login: logins[quorumListenerName], security: ClientSecurity(tls: tls))
    }

    /// Whether other nodes reach this one at the address.
    fileprivate func isOwn(_ address: QuorumConfiguration.Address) -> Bool {
        let isForControllers = !controllerListeners.isEmpty
        let advertised =
            isForControllers ? advertisedControllerListeners : advertisedListeners ?? []
        if advertised.contains(where: { $0.host == address.host && $0.port == address.port }) {
            return true
        }
        return (isForControllers ? controllerListeners : listeners).contains { listener in
            listener.port == address.port && listener.isReached(at: address.host)
        }
    }
}

extension ListenerEndpoint {
    /// Whether the host stands for an address on which the listener takes connections.
    fileprivate func isReached(at name: String) -> Bool {
        if name == host { return true }
        let addresses = Self.addresses(of: name)
        guard isWildcard else {
            return Self.addresses(of: host).contains(where: addresses.contains)
        }
        // The name of a machine that is not ready may have no address yet.
        let machine = Process.hostName
        return name == machine || name.hasPrefix("\(machine).")
            || addresses.contains { $0.isLoopback || LocalAddresses.all().contains($0) }
    }

    /// The addresses for which a host stands; none if it is not known.
    static func addresses(of host: String) -> [IPAddress] {
        ((try? SocketAddress.resolve(host, port: 0)) ?? []).map(\.ip)
    }
}
