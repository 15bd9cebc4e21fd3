import EventLoop
import Syscalls

/// The event loop of the ``Peers`` thread, which owns the outgoing connections to other nodes.
///
/// Other threads reach it only through ``PeerInbox``, so its state needs no lock. It keeps one connection per
/// ``ConnectionKey``, opened by the first request and replaced when the addresses change or a new login is due.
final class PeerLoop {
    /// The arguments of ``Peers``.
    struct Settings: Sendable {
        let clientID: String
        let clusterID: String
        let security: PeerSecurity
        let resolver: Peers.Resolver
        let timer: @Sendable () -> Void
    }

    private let context: PeerContext
    private let timer: PeerTimer
    private var connections: [ConnectionKey: PeerConnection] = [:]

    /// Runs until the event ``PeerCommand/stop``.
    static func run(_ inbox: PeerInbox, wokenBy waker: Waker, _ settings: Settings) {
        do throws(Errno) {
            let loop = try EventLoop(wokenBy: waker)
            PeerLoop(PeerContext(loop, inbox, settings)).run()
        } catch {
            // The process has too many open files.
            for case .request(let request, _, _) in inbox.abandon() {
                request.completion.fail(.disconnected)
            }
        }
    }

    private init(_ context: PeerContext) {
        self.context = context
        timer = PeerTimer(on: context.loop)
        timer.action = context.settings.timer
    }

    private func run() {
        // Reading the inbox again at the end sends a request that a response has triggered in the same iteration.
        context.loop.run(
            hasEvents: { !context.inbox.isEmpty }, readEvents: readInbox, atEnd: readInbox)
        for connection in Array(connections.values) { connection.close(.disconnected) }
    }

    private func readInbox() { context.inbox.drain(read) }

    private func read(_ event: PeerCommand) {
        switch event {
        case .request(let request, let key, let addresses): send(request, key, addresses)
        case .leftOver(let bytes, let key, let socket):
            connections[key]?.send(bytes, leftOverOn: socket)
        case .close(let key): connections[key]?.close(.disconnected)
        case .wake(let time): timer.fire(by: time)
        case .resolved(let address, let found): context.names.finish(address, found)
        case .ticket(let id, let begun): context.tickets.finish(id, begun, now: context.loop.now)
        case .stop: context.loop.stop()
        }
    }

    private func send(_ request: PeerRequest, _ key: ConnectionKey, _ addresses: [PeerAddress]) {
        if let connection = usableConnection(key, addresses) { return connection.send(request) }
        let connection = PeerConnection(key, to: addresses, context) { [weak self] closed in
            guard let self, connections[key] === closed else { return }
            connections[key] = nil
        }
        connections[key] = connection
        connection.send(request)
        connection.connect()
    }

    /// Returns the connection for a key, ready for another request; nil if a new one is needed.
    private func usableConnection(
        _ key: ConnectionKey, _ addresses: [PeerAddress]
    ) -> PeerConnection? {
        guard let connection = connections[key] else { return nil }
        connection.takeBack()
        let isBusy = key.purpose.isExclusive && connection.isAwaitingResponse
        guard connection.addresses == addresses, !isBusy, !connection.needsNewLogin else {
            connection.close(.disconnected)
            return nil
        }
        if key.purpose.isExclusive { connection.failWaiting(.disconnected) }
        return connection
    }
}
