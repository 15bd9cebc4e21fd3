package import ClusterBroker
package import ClusterMetadata
package import ClusterPeers
import Configuration
import KafkaClient
import KeyedService
package import Security
package import Syscalls

/// How the API reaches its own broker, and the other nodes.
package struct ApiTransport: Sendable {
    /// Opens an in-process connection to the local broker for a caller, as if on the inter-broker listener.
    package typealias Connect = @Sendable (Principal, IPAddress) throws(Errno) -> Socket
    /// Counts an amount against a quota at the local broker, and returns the milliseconds that its client must pause.
    package typealias Charge = @Sendable (Double, ClientQuota) -> Int32

    let peers: PeerSecurity
    let connect: Connect
    let charge: Charge

    package init(_ peers: PeerSecurity, connect: @escaping Connect, charge: @escaping Charge) {
        self.peers = peers
        self.connect = connect
        self.charge = charge
    }

    /// Lets a broker run the key audit of keyed topics, also without an admin listener.
    ///
    /// With ACLs, a key audit reads as the first of `super.users`, or else as the last reader of the topic's rows.
    package func serveKeyAudits(of broker: BrokerCore, version: String) {
        broker.service(KeyedTopics.self)?.watch.connect { broker, reader in
            let caller: Caller =
                Caller(ownOf: broker)
                ?? Caller(
                    principal: reader?.principal ?? .anonymous,
                    address: reader?.address ?? .loopback4)
            let client: KafkaClient = CallerDialer(
                caller: caller, broker: broker, access: self, version: version
            ).client()
            client.maxQuotaWaitMs = .max
            return client
        }
    }
}
