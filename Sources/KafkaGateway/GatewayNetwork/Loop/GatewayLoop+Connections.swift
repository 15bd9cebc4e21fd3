internal import ClusterBroker
internal import ClusterMetadata
internal import EventLoop
internal import KafkaGateway
import Relaying
internal import Syscalls
internal import TLS
internal import Telemetry

/// Accepts, distributes and closes client connections.
///
/// The accepting loop checks the rate quotas and the connection limits, which all loops share. It then hands the socket
/// to the loop that the shared ledger has chosen. Only that loop touches the connection from then on.
extension GatewayLoop {
    /// Who is connected.
    var infos: some Sequence<ConnectionInfo> { connections.values.lazy.map(\.info) }

    /// While descriptors are short, connections wait in the kernel for this long each, and logs release their files.
    private static let descriptorPauseMs: Int64 = 20

    /// Admits a new connection, possibly in place of an existing one, or refuses it (C-13).
    func accept(
        _ descriptor: consuming FileDescriptor, peer: SocketAddress, listener: BoundListener
    ) {
        if let delay = rate.take(now: events.now) { pauseListeners(milliseconds: delay) }
        let hasDescriptors: Bool = context.broker.disks.descriptors.relieve()
        if !hasDescriptors { pauseListeners(milliseconds: Self.descriptorPauseMs) }
        let client = ClientSocket(
            descriptor, peer: peer, listener: listener.name,
            tls: listener.tls?.renewed(now: events.now), relayTarget: listener.relayTarget)
        let isPeer: Bool = listener.name == shared.limits.peerListener
        // A relay has a connection for each of its clients, which it has held to their own limits.
        let mayRelay: Bool = isPeer && context.image.hasRelays
        let quota = mayRelay ? nil : quotaRefusal(of: peer.ip)
        let admission =
            quota.map { .refused($0.refusal) }
            ?? shared.connections.admit(
                peer.ip, isPeer: isPeer, isRelay: mayRelay)
        switch admission {
        case .admitted(let loop): hand(client, to: loop)
        case .inPlaceOf(let network, let loop):
            shed(network, hops: shared.inboxes.count - 1)
            hand(client, to: loop)
        case .refused(let refusal):
            if refusal.isShut, client.isLocal, let loop = shared.connections.admitLocal(peer.ip) {
                return hand(client, to: loop)
            }
            shared.closed.noteRefused(peer, detail: "\(refusal.limit) is reached", now: events.now)
            guard let quota, !context.descriptors.isTight else { return }
            held.hold(client, milliseconds: quota.delay, on: events)
        }
    }

    private func hand(_ client: ClientSocket, to loop: Int) {
        shared.inboxes[loop].clients.add(client)
        guard loop != index else { return open(client) }
        shared.inboxes[loop].arrivals.post(.connection(client))
    }

    /// The refusal and the delay before closing, if an address exceeds its `connection_creation_rate`; otherwise nil.
    private func quotaRefusal(
        of address: IPAddress
    ) -> (refusal: ConnectionLedger.Refusal, delay: Int64)? {
        let quotas = context.image.quotas
        guard !quotas.isEmpty, let bound = quotas.connectionRate(of: address),
            let delay = context.quotas.refuse(address, rate: bound, now: events.now)
        else { return nil }
        let isShut = context.quotas.isShut(rate: bound)
        return (.init(by: "connection_creation_rate", isShut: isShut), delay)
    }

    /// Begins to serve a connection.
    func open(_ client: ClientSocket) {
        guard !isStopping else { return forget(client) }
        do throws(Errno) {
            let connection = try ClientConnection(client, loop: self)
            connections[try connection.open()] = connection
        } catch {
            // The kernel has no memory for one more; the client sees its connection closed.
            shared.closed.noteRefused(client.peer, detail: "\(error)", now: events.now)
            return forget(client)
        }
        opened += 1
        beginSweeping()
        shared.log.debug(
            "a client connected", ["peer": "\(client.peer)", "listener": client.listener])
    }

    private func forget(_ client: ClientSocket) {
        inbox.clients.remove(client)
        shared.connections.leave(client.peer.ip, loop: index)
    }

    /// Forgets a connection that has ended; the reason is nil if its client has closed it.
    func closed(
        _ connection: ClientConnection, token: ChannelToken, because reason: ConnectionEnd?,
        detail: String?
    ) {
        connections[token] = nil
        hasReceived = true
        forget(connection.client)
        if !isStopping { context.noteEnd(of: connection.info) }
        if let reason {
            shared.closed.note(connection.info, because: reason, detail: detail, now: events.now)
        } else {
            shared.log.debug("a client disconnected", ["peer": "\(connection.info.peerAddress)"])
        }
        if isStopping, connections.isEmpty { events.stop() }
    }

    /// Frees a slot by closing a connection from `network`: one that its client has ended, or else the longest idle.
    ///
    /// Connections between brokers are never chosen. A loop without a candidate passes the task to the next loop, at
    /// most `hops` times.
    func shed(_ network: IPAddress, hops: Int) {
        let candidates = connections.values.filter {
            $0.info.peerAddress.ip.network == network
                && $0.info.listener != shared.limits.peerListener
        }
        let first = candidates.min {
            ($0.endedAt ?? .distantFuture, $0.lastActive)
                < ($1.endedAt ?? .distantFuture, $1.lastActive)
        }
        if let first {
            first.close(because: .replaced)
        } else if hops > 0 {
            let next = (index + 1) % shared.inboxes.count
            shared.inboxes[next].arrivals.post(.shed(network, hops: hops - 1))
        }
    }

    private func pauseListeners(milliseconds: Int64) {
        for listener in listeners {
            listener.pause()
        }
        events.schedule(at: events.now.advanced(byMilliseconds: milliseconds)) { [unowned self] in
            for listener in self.listeners {
                listener.resume()
            }
        }
    }
}
