import Bytes
import Configuration
import KafkaClient
import KafkaProtocol
package import LogEngine
import Syscalls
import TLS

/// Determines the node id and the cluster id when the settings do not give them.
///
/// A node that has run before reads both from `meta.properties`. A new node that joins asks the cluster. Nodes that
/// form a new cluster together derive its id from their common list of nodes.
package enum NodeIdentity {
    /// Completes the settings: from the data directories, or from the cluster that the node joins.
    ///
    /// A node that joins gets the cluster's id and a free node id. The data directory keeps both, so
    /// the address may be given again at later starts, or left out.
    static func complete(
        _ given: inout GivenSettings, from place: MetadataLocation,
        joining addresses: [BootstrapAddress], _ wait: JoinWait
    ) throws(Failure) {
        let known = place.properties
        if let known, !given.namesNode { given.adopt(nodeID: known.nodeID) }
        if let id = place.inheritedClusterID { given.adopt(clusterID: id) }
        guard !addresses.isEmpty else { return }
        let login = login(given)
        given.adopt(bootstrapServers: addresses.map(\.description))
        guard known == nil else { return }
        let security = try security(given)
        do throws(ClientError) {
            let cluster = try wait.members(at: addresses, as: .ofJoining(login), security)
            given.adopt(clusterID: cluster.id)
            if !given.namesNode { given.adopt(nodeID: (cluster.nodes.max() ?? 0) + 1) }
        } catch {
            throw Failure("cannot join the cluster: \(error.message)", advice: advice(for: error))
        }
    }

    private static func advice(for error: ClientError) -> String {
        switch error {
        case .refused(.clusterAuthorizationFailed, _, _):
            "Add the principal with which this node connects to super.users on all nodes: "
                + "User:ANONYMOUS if the listener has no authentication."
        case .refused(.invalidConfig, _, _): "Then start this node again."
        case .loginFailed, .loginRequired:
            "Check sasl.mechanism.inter.broker.protocol, and the user and password in the "
                + "listener's sasl.jaas.config."
        case .notSecure: "Check the listener's protocol and its ssl.* settings on both nodes."
        default:
            "--join takes the address of a running broker of the cluster."
                + (JoinWait.canPass(error)
                    ? " \(JoinWait.setting) sets how long a node waits." : "")
        }
    }

    /// The TLS settings for asking the cluster, which are those that the node will use to connect to its quorum.
    private static func security(_ given: GivenSettings) throws(Failure) -> ClientSecurity {
        do {
            let configuration = try BrokerConfiguration(BrokerLayers(given: given.values))
            let tls = try configuration.peerTLS(toListener: configuration.quorumListenerName)
            return ClientSecurity(tls: try tls.map { try TLSContext($0, for: .client) })
        } catch let error as SettingError {
            throw Failure(given.explained(error))
        } catch let error as TLSError {
            throw Failure(error, given)
        } catch {
            throw Failure("\(error)")
        }
    }

    /// How the node logs in to other nodes; nil if their listeners require no login.
    ///
    /// Invalid settings also give nil here; startup reports them when it parses the configuration.
    private static func login(_ given: GivenSettings) -> SaslConfiguration? {
        let configuration = try? BrokerConfiguration(BrokerLayers(given: given.values))
        return configuration.flatMap { $0.logins[$0.brokerListenerName] }
    }

    /// A cluster id derived from the quorum's nodes, so that all founders of a cluster compute the same one.
    ///
    /// Nil for a single node, whose cluster gets a random id. The order of the nodes in the settings does not matter.
    static func clusterID(of quorum: QuorumConfiguration) -> String? {
        let voters = quorum.voters.sorted { $0.key < $1.key }
        return clusterID(
            of: voters.isEmpty
                ? quorum.bootstrapServers.map(\.description).sorted()
                : voters.map { "\($0.key)@\($0.value.host):\($0.value.port)" })
    }

    /// The FNV-1a hash of the names in 128 bits.
    private static func clusterID(of nodes: [String]) -> String? {
        guard nodes.count > 1 else { return nil }
        let text = nodes.joined(separator: ",")
        var hash: UInt128 = 0x6C62_272E_07BB_0142_62B8_2175_6295_C58D
        for byte in text.utf8 {
            hash = (hash ^ UInt128(byte)) &* 0x0000_0000_0100_0000_0000_0000_0000_013B
        }
        // As in a random id, the bits of the version are 4, and the text does not begin with a dash.
        let high = UInt64(truncatingIfNeeded: hash >> 64) & 0x7FFF_FFFF_FFFF_0FFF | 0x4000
        let low = UInt64(truncatingIfNeeded: hash) & ~(3 << 62) | (2 << 62)
        return Uuid(high: high, low: low).description
    }

    /// The `meta.properties` of a directory; nil if the file is missing or cannot be parsed.
    package static func properties(
        in directory: String, on host: any NodeHost = PosixHost()
    ) -> MetaProperties? {
        guard let text = host.contents(of: "\(directory)/\(MetaProperties.fileName)") else {
            return nil
        }
        // What is wrong with the file is reported when the directory is opened.
        return try? MetaProperties(String(decoding: text, as: UTF8.self))
    }
}
