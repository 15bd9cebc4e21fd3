internal import EventLoop
package import KafkaMessages
package import Syscalls

/// Sends requests to other nodes of the cluster without blocking.
///
/// All connections belong to one thread, `strom-peers`. It starts with the first request or timer, so
/// that a broker alone has neither the thread nor a socket.
package final class Peers: Sendable {
    /// Returns the addresses of a host name, or none; it may block.
    package typealias Resolver = @Sendable (PeerAddress) -> [SocketAddress]

    private let clientID: String
    private let inbox: PeerInbox
    private let run: @Sendable (Waker) -> Void

    /// Prepares the thread.
    ///
    /// - Parameters:
    ///   - clientID: the client id of all requests.
    ///   - clusterID: the cluster to which the nodes must belong (``PeerCheck``); empty for any.
    ///   - resolver: asks the name server.
    ///   - security: how the connections are protected.
    ///   - timer: is called on the thread at the time last set with ``wake(at:)``. It must not block.
    package init(
        clientID: String, clusterID: String = "",
        resolver: @escaping Resolver = {
            (try? SocketAddress.resolve($0.host, port: $0.port)) ?? []
        },
        security: PeerSecurity = PeerSecurity(),
        timer: @escaping @Sendable () -> Void = {}
    ) {
        let inbox = PeerInbox()
        self.inbox = inbox
        self.clientID = clientID
        let settings = PeerLoop.Settings(
            clientID: clientID, clusterID: clusterID, security: security, resolver: resolver,
            timer: timer)
        run = { waker in PeerLoop.run(inbox, wokenBy: waker, settings) }
    }

    /// Sends a request in the newest version that both nodes know.
    ///
    /// Any thread may call this.
    ///
    /// - Parameters:
    ///   - request: the message; it has no records.
    ///   - key: the connection. It is made if there is none, or if it has other addresses.
    ///   - addresses: are tried in their order, until the node of the key answers.
    ///   - timeoutMs: how long all of it may take, connecting included.
    ///   - minimumVersion: the oldest version that can express the request.
    ///   - completion: is called once, on the peers' thread, and must not block. Only if that thread
    ///     was stopped or cannot be started, it is called before this returns.
    package func send<Request: RequestMessage>(
        _ request: Request, over key: ConnectionKey, to addresses: [PeerAddress], timeoutMs: Int64,
        minimumVersion: Int16 = 0,
        _ completion: @escaping @Sendable (Result<PeerReply<Request.Response>, PeerFailure>) -> Void
    ) {
        let request: PeerRequest = PeerRequest(
            body: .other(request), minimumVersion: minimumVersion, timeoutMs: timeoutMs,
            completion: PeerCompletion(completion))
        send(request, over: key, to: addresses)
    }

    /// Sends a fetch like any other request, but allocates nothing for it.
    package func fetch(
        _ request: FetchRequest, over key: ConnectionKey, to addresses: [PeerAddress],
        timeoutMs: Int64, minimumVersion: Int16, for receiver: any FetchReceiver, as number: Int
    ) {
        let request: PeerRequest = PeerRequest(
            body: .fetch(request), minimumVersion: minimumVersion, timeoutMs: timeoutMs,
            completion: .fetch(receiver, number: number))
        send(request, over: key, to: addresses)
    }

    private func send(_ request: PeerRequest, over key: ConnectionKey, to addresses: [PeerAddress])
    {
        if key.purpose.isLent, let lent = inbox.borrow(key, for: request, to: addresses) {
            let rest: [UInt8] = lent.send(request, clientID: clientID)
            if !rest.isEmpty { inbox.postIfRunning(.leftOver(rest, key, lent.socket)) }
        } else if !inbox.post(.request(request, key, addresses), run: run) {
            request.completion.fail(.disconnected)
        }
    }

    /// Closes a connection from any thread, if there is one; its requests fail.
    package func close(_ key: ConnectionKey) { inbox.postIfRunning(.close(key)) }

    /// Sets the timer to this time, unless an earlier call is due; nil changes nothing.
    ///
    /// Any thread may call this.
    package func wake(at time: Instant?) {
        if let time { _ = inbox.post(.wake(time), run: run) }
    }

    /// Closes all connections and ends the thread; requests without a response fail with
    /// ``PeerFailure/disconnected``.
    ///
    /// It waits until the last completion has returned, so no completion may call it.
    package func stop() {
        inbox.stop()
    }
}
