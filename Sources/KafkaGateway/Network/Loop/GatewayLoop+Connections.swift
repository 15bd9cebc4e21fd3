internal import ClusterBroker
internal import ClusterMetadata
internal import EventLoop
internal import KafkaGateway
internal import Syscalls
internal import TLS
internal import Telemetry

/// Connections come and go.
extension GatewayLoop {
    /// Who is connected.
    var infos: some Sequence<ConnectionInfo> { connections.values.lazy.map(\.info) }

    /// Takes a connection in, or closes it (C-13).
    func accept(
        _ descriptor: consuming FileDescriptor, peer: SocketAddress, listener: BoundListener
    ) {
        if let delay = rate.take(now: events.now) { pauseListeners(milliseconds: delay) }
        let client = ClientSocket(
            descriptor, peer: peer, listener: listener.name,
            tls: listener.tls?.renewed(now: events.now))
        let quota = quotaRefusal(of: peer.ip)
        let admission =
            quota.map { .refused($0.refusal) }
            ?? shared.connections.admit(
                peer.ip, isPeer: listener.name == shared.limits.peerListener)
        switch admission {
        case .admitted(let loop): hand(client, to: loop)
        case .inPlaceOf(let network, let loop):
            shed(network, hops: shared.doors.count - 1)
            hand(client, to: loop)
        case .refused(let refusal):
            if refusal.isShut, client.isLocal, let loop = shared.connections.admitLocal(peer.ip) {
                return hand(client, to: loop)
            }
            tellRefused(peer, because: "\(refusal.limit) is reached")
            if let quota { held.hold(client, milliseconds: quota.delay, on: events) }
        }
    }

    private func hand(_ client: ClientSocket, to loop: Int) {
        guard loop != index else { return open(client) }
        shared.doors[loop].arrivals.post(.connection(client))
    }

    /// Why a connection is refused that is one too many of its address, and for how long it is held before it is
    /// closed; nil where it is taken.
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
        guard !isStopping else {
            shared.connections.leave(client.peer.ip, loop: index)
            return
        }
        do throws(Errno) {
            let connection = try ClientConnection(client, loop: self)
            connections[try connection.open()] = connection
        } catch {
            // The kernel has no memory for one more; the client sees its connection closed.
            tellRefused(client.peer, because: "\(error)")
            shared.connections.leave(client.peer.ip, loop: index)
            return
        }
        opened += 1
        beginSweeping()
        shared.log.debug(
            "a client connected", ["peer": "\(client.peer)", "listener": client.listener])
    }

    /// Forgets a connection that has ended.
    func closed(_ connection: ClientConnection, token: ChannelToken, because reason: ConnectionEnd)
    {
        connections[token] = nil
        hasReceived = true
        let peer = connection.info.peerAddress
        shared.connections.leave(peer.ip, loop: index)
        if !isStopping { context.noteEnd(of: connection.info) }
        shared.log.debug(
            "a connection was closed", ["peer": "\(peer)", "reason": reason.rawValue])
        if isStopping, connections.isEmpty { events.stop() }
    }

    /// Closes one connection of a network: one whose client has ended, or the one that was silent longest.
    ///
    /// Connections between brokers stay.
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
            first.close(because: .place)
        } else if hops > 0 {
            let next = (index + 1) % shared.doors.count
            shared.doors[next].arrivals.post(.shed(network, hops: hops - 1))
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
