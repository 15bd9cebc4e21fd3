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

    private let inbox: PeerInbox
    private let settings: Settings
    private let loop: EventLoop
    private let names: PeerNames
    private let tickets: PeerTickets
    private var connections: [ConnectionKey: PeerConnection] = [:]
    private var wakeTimer: (time: Instant, token: Timers<() -> Void>.Token)?

    /// Runs until the event ``PeerCommand/stop``.
    static func run(_ inbox: PeerInbox, wokenBy waker: Waker, _ settings: Settings) {
        do throws(Errno) {
            let loop = try EventLoop(wokenBy: waker)
            PeerLoop(inbox, loop, settings).run()
        } catch {
            // The process has too many open files.
            for case .request(let request, _, _) in inbox.abandon() { request.fail(.disconnected) }
        }
    }

    private init(_ inbox: PeerInbox, _ loop: EventLoop, _ settings: Settings) {
        self.inbox = inbox
        self.loop = loop
        self.settings = settings
        names = PeerNames(inbox, resolver: settings.resolver)
        tickets = PeerTickets(inbox)
    }

    private func run() {
        // Reading the inbox again at the end sends a request that a response has triggered in the same iteration.
        loop.run(hasEvents: { !inbox.isEmpty }, readEvents: readInbox, atEnd: readInbox)
        for connection in Array(connections.values) { connection.close(.disconnected) }
    }

    private func readInbox() { inbox.drain(read) }

    private func read(_ event: PeerCommand) {
        switch event {
        case .request(let request, let key, let addresses): send(request, key, addresses)
        case .leftOver(let bytes, let key, let socket):
            connections[key]?.send(bytes, leftOverOn: socket)
        case .close(let key): connections[key]?.close(.disconnected)
        case .wake(let time): wake(at: time)
        case .resolved(let address, let found): names.finish(address, found)
        case .ticket(let id, let begun): tickets.finish(id, begun, now: loop.now)
        case .stop: loop.stop()
        }
    }

    private func send(_ request: PeerRequest, _ key: ConnectionKey, _ addresses: [PeerAddress]) {
        if let connection = usableConnection(key, addresses) { return connection.send(request) }
        let connection = PeerConnection(
            key, to: addresses, on: loop, inbox: inbox, names: names, tickets: tickets,
            clientID: settings.clientID,
            check: PeerCheck(of: key.end, clusterID: settings.clusterID),
            security: ConnectionSecurity(settings.security, for: key.purpose)
        ) { [weak self] closed in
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
        if key.purpose.isExclusive { connection.cancelWaiting() }
        return connection
    }

    private func wake(at time: Instant) {
        if let wakeTimer {
            guard time < wakeTimer.time else { return }
            loop.cancel(wakeTimer.token)
        }
        let token = loop.schedule(at: time) { [weak self] in
            self?.wakeTimer = nil
            self?.settings.timer()
        }
        wakeTimer = (time, token)
    }
}
