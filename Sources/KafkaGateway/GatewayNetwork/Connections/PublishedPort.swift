package import Syscalls

/// The port at which the host of a container publishes a listener (`strom.published.port`).
///
/// Clients on that host reach the broker as `localhost` with this port. They come from a gateway of the
/// container's network or, with some container engines, from the loopback address. Clients in other
/// containers use the address of this container.
package struct PublishedPort: Sendable {
    /// Nil if each listener is published with its own port.
    private let number: UInt16?
    /// The only listener that is published with another port.
    private let listener: String
    private let hosts: Set<IPAddress>

    /// Returns nil if `setting` is 0, which means that no port is published; -1 means the same ports on the host.
    ///
    /// `hosts` are the addresses from which the host connects.
    package init?(
        _ setting: Int, of listener: String,
        hosts: @autoclosure () -> Set<IPAddress> = Gateways.all()
    ) {
        guard setting != 0 else { return nil }
        number = setting < 0 ? nil : UInt16(clamping: setting)
        self.listener = listener
        self.hosts = hosts()
    }

    /// The port for a client that came to `port` of a listener; nil if it is not on the host.
    func port(for peer: IPAddress, at listener: String, port: UInt16) -> UInt16? {
        guard peer.isLoopback || hosts.contains(peer) else { return nil }
        guard let number else { return port }
        return listener == self.listener ? number : nil
    }
}
