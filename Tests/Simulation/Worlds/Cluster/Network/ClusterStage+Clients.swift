internal import Bytes
internal import ClusterMetadata
internal import ClusterPeers
internal import KafkaMessages
internal import KafkaProtocol
internal import SimulationCore
internal import Syscalls

/// Requests of clients over connections of their own.
extension ClusterStage {
    /// Sends a request to an address, or to any; `done` gets nil if no reply comes.
    func request<Request: RequestMessage>(
        _ request: Request, to address: PeerAddress? = nil, timeoutMs: Int64 = 5_000,
        _ done: @escaping @Sendable (Request.Response?) -> Void
    ) {
        send(EncodedRequest(request) { $0.response }, to: address, timeoutMs: timeoutMs, done)
    }

    /// As ``request(_:to:timeoutMs:_:)``, and a checker sees the reply at the broker.
    func send<Answer>(
        _ request: EncodedRequest<Answer>, to address: PeerAddress? = nil, timeoutMs: Int64,
        witness: SimulatedConnection.Witness<Answer> = .init(),
        _ done: @escaping @Sendable (Answer?) -> Void = { _ in }
    ) {
        guard let address = address ?? anyAddress else { return later(1_000) { done(nil) } }
        let connection = SimulatedConnection(to: address, on: self)
        connection.send(request, timeoutMs: timeoutMs, witness: witness) { result in
            connection.close()
            done(try? result.get())
        }
    }

    /// Asks some broker for the leader of a partition; `done` gets nil if it does not say.
    func findLeader(
        of partition: Int32, of topic: SharedTopic, after pause: Int64 = 0,
        _ done: @escaping @Sendable (PartitionRoute?) -> Void
    ) {
        later(pause) { [self] in
            var request = topic.metadataRequest
            // Real clients find their coordinators by FindCoordinator, which names no virtual broker.
            if let relays, !TopicName.isInternal(topic.name) {
                let zone = draw { $0.pick(RelayChecker.zones) }
                request = PartitionRoute.request(for: topic.id, from: zone) {
                    relays.check($0, toldTo: zone)
                }
            }
            send(request, timeoutMs: 300) { done($0?[partition]) }
        }
    }

    /// Makes a client do something after so many microseconds.
    func later(_ microseconds: Int64, _ body: @escaping @Sendable () -> Void) {
        add(.atClient(body), after: microseconds)
    }

    /// Makes a client do something between the given numbers of microseconds from now.
    func later(within range: Range<Int>, _ body: @escaping @Sendable () -> Void) {
        later(Int64(draw { $0.number(in: range) }), body)
    }
}

extension ClusterStage.Event {
    /// Something that happens at a client, or in the network.
    static func atClient(_ body: @escaping @Sendable () -> Void) -> Self {
        Self(node: client, life: nil, body: { _ in }, otherwise: body)
    }

    private static let client = -1

    var isAtClient: Bool { node == Self.client }
}
