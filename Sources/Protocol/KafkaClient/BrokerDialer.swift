package import Syscalls

/// Says how a client that runs inside a broker reaches each node.
package protocol BrokerDialer {
    /// Whether an address from the cluster's answers is that of the client's own broker.
    func isOwn(_ address: BootstrapAddress) -> Bool

    /// A blocking connection to that broker, which needs no credentials.
    func connectToOwn() throws(Errno) -> Socket

    /// How to connect and log in to another node.
    func credentials(for address: BootstrapAddress) -> (ClientIdentity, ClientSecurity)

    /// Sends the first request on a connection to another node; if it throws, the connection is not used.
    func introduce(_ connection: BrokerConnection) throws(ClientError)
}
