import Configuration
import KafkaClient
import KafkaMessages
import Syscalls

/// Finds mistakes in `--join` before the node contacts the cluster as a member.
///
/// A data directory of another cluster, a node id that is in use, or an unreachable address ends the startup with
/// advice, before the node has registered.
struct JoinChecks {
    let configuration: BrokerConfiguration
    /// The cluster that the data directory names.
    let clusterID: String

    private var servers: [QuorumConfiguration.Address] { configuration.quorum.bootstrapServers }

    /// Refuses the data directory of another cluster.
    func checkCluster(of path: String) throws(Failure) {
        guard let other = QuorumDiscovery.otherCluster(than: clusterID, configuration, PosixHost())
        else { return }
        throw Failure(
            "the data directory \(path) belongs to the cluster \(clusterID), but the cluster at "
                + "\(other.address) has the ID \(other.id)",
            advice:
                "To join that cluster, name an empty directory with --data-dir or log.dirs. To keep the data, "
                + "correct --join or strom.join, or leave it out.")
    }

    /// Refuses a node id that a running broker has; to be called before this node listens.
    func checkNodeID() throws(Failure) {
        let access = configuration.quorumAccess
        for server in servers {
            let cluster = try? QuorumDiscovery.connection(to: server, access)?.ask(
                DescribeClusterRequest())
            guard let cluster else { continue }
            guard let other = cluster.brokers.first(where: { $0.brokerId == configuration.nodeID })
            else { return }
            let address = QuorumConfiguration.Address(
                host: other.host, port: UInt16(clamping: other.port))
            guard QuorumDiscovery.connection(to: address, access) != nil else { return }
            throw Failure(
                "another broker of the cluster has the node id \(other.brokerId): it runs at \(address)",
                advice:
                    "Leave out node.id to get a free one, or choose one with --override node.id=ID."
            )
        }
    }

    /// Fails if the advertised address does not reach this node; call it after binding and before serving clients.
    func checkAddress(host: String, port: UInt16) throws(Failure) {
        let address = QuorumConfiguration.Address(host: host, port: port)
        guard let reason = obstacle(at: address) else { return }
        throw Failure(
            "other nodes cannot reach this one at \(address): \(reason)",
            advice:
                "Listen where they can connect (--host 0.0.0.0). If they need another address, name it: "
                + "--override advertised.listeners=\(configuration.quorumListenerName)://HOST:PORT")
    }

    private func obstacle(at address: QuorumConfiguration.Address) -> String? {
        let own = ListenerEndpoint.addresses(of: address.host)
        let others = servers.flatMap { ListenerEndpoint.addresses(of: $0.host) }
        let isNear = others.contains {
            $0.isLoopback || $0.isAny || LocalAddresses.all().contains($0)
        }
        if own.contains(where: \.isLoopback), !others.isEmpty, !isNear {
            return "only this machine can connect to it"
        }
        let access = configuration.quorumAccess
        do throws(ClientError) {
            _ = try BrokerConnection(
                to: BootstrapAddress(host: address.host, port: address.port),
                as: .ofJoining(nil), security: access.security, timeoutMs: 5_000)
        } catch {
            if case .notReachable(_, let reason) = error { return reason }
            return error.message
        }
        // This node does not answer Metadata yet, so any answer comes from a different broker.
        let request: MetadataRequest = .init(topics: [])
        let answer = try? QuorumDiscovery.connection(to: address, access)?.ask(request)
        return answer?.clusterId.map { id in
            id == clusterID
                ? "another broker of this cluster answers there"
                : "a broker of the cluster \(id) answers there"
        }
    }
}
