import Scheduling
import Syscalls

/// Resolves host names for the thread of ``Peers``.
///
/// A name server may be slow, so each name is resolved on a thread of its own. It is resolved again
/// for every connection, because a node may come back with another address.
final class PeerNames {
    private let inbox: PeerInbox
    private let resolver: Peers.Resolver
    private var waiting: [PeerAddress: [([SocketAddress]) -> Void]] = [:]

    init(_ inbox: PeerInbox, resolver: @escaping Peers.Resolver) {
        self.inbox = inbox
        self.resolver = resolver
    }

    /// Finds the addresses of a host; `found` gets none if the name cannot be resolved.
    ///
    /// For a literal address it is called at once.
    func resolve(_ address: PeerAddress, _ found: @escaping ([SocketAddress]) -> Void) {
        if let ip = IPAddress(address.host) {
            return found([SocketAddress(ip: ip, port: address.port)])
        }
        waiting[address, default: []].append(found)
        guard waiting[address]?.count == 1 else { return }
        do throws(Errno) {
            try ThreadGroup.startDetached(name: "strom-resolver") { [inbox, resolver] in
                inbox.postIfRunning(.resolved(address, resolver(address)))
            }
        } catch {
            finish(address, [])
        }
    }

    /// Passes on what the other thread has found.
    func finish(_ address: PeerAddress, _ addresses: [SocketAddress]) {
        waiting.removeValue(forKey: address)?.forEach { $0(addresses) }
    }
}
