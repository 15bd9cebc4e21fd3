package import ClusterMetadata
package import ClusterPeers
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
}
