package import KafkaMessages
package import Syscalls

/// Carries requests to other nodes and keeps a timer: ``Peers``, or a simulation.
package protocol PeerNetwork: Sendable {
    /// Sends a request; see ``Peers/send(_:over:to:timeoutMs:minimumVersion:_:)``.
    func send<Request: RequestMessage>(
        _ request: Request, over key: ConnectionKey, to addresses: [PeerAddress], timeoutMs: Int64,
        minimumVersion: Int16,
        _ completion: @escaping @Sendable (Result<PeerReply<Request.Response>, PeerFailure>) -> Void
    )

    /// Sends a follower's fetch; `receiver` gets the response with this number.
    func fetch(
        _ request: FetchRequest, over key: ConnectionKey, to addresses: [PeerAddress],
        timeoutMs: Int64, minimumVersion: Int16, for receiver: any FetchReceiver, as number: Int
    )

    /// Closes a connection, if there is one; its requests fail.
    func close(_ key: ConnectionKey)

    /// Sets the timer to this time, unless an earlier call is due; nil changes nothing.
    ///
    /// The timer's callback must schedule the next call itself. So no deadline is lost when several threads set one.
    func wake(at time: Instant?)

    /// Ends what is under way.
    func stop()
}

extension PeerNetwork {
    /// Sends the fetch like any other request.
    package func fetch(
        _ request: FetchRequest, over key: ConnectionKey, to addresses: [PeerAddress],
        timeoutMs: Int64, minimumVersion: Int16, for receiver: any FetchReceiver, as number: Int
    ) {
        send(
            request, over: key, to: addresses, timeoutMs: timeoutMs, minimumVersion: minimumVersion
        ) { [weak receiver] in receiver?.take($0, of: number) }
    }
}

extension Peers: PeerNetwork {}

/// Makes the connections to other nodes, from the client id of the requests and the timer's closure.
package typealias PeerNetworkFactory =
    @Sendable (String, @escaping @Sendable () -> Void) -> any PeerNetwork
