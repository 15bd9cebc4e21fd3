internal import ClusterMetadata
internal import EventLoop
internal import KafkaGateway
internal import TLS
internal import Telemetry

/// Writing: replies leave in the order of their requests.
extension ClientConnection {
    /// The bytes of unsent replies at which no further request is begun.
    ///
    /// This is the back pressure on a client that does not read its responses.
    private static let maxOutgoing = 1 << 20

    /// Whether the client must read before it is served again; while memory is short, one unsent reply is enough for
    /// that.
    var isOutgoingFull: Bool {
        outgoing.memory >= (loop.memory.ledger.isCrowded ? 1 : Self.maxOutgoing)
    }

    /// The bytes of replies that may wait for the end of the turn, few because the ledger does not count them until
    /// then.
    private static let maxSentLater = 32 << 10

    /// Whether what there is to send may wait for the end of the turn (``GatewayLoop/sendLater(_:)``).
    var maySendLater: Bool {
        !outgoing.isEmpty && outgoing.memory <= Self.maxSentLater
    }

    /// Queues a reply behind those before it.
    func send(_ reply: Reply) {
        end = end ?? reply.end
        if !isCutOff, reply.byteCount > 0 { outgoing.append(reply) }
    }

    /// Takes the replies that may be sent out of the queue.
    func takeReplies() {
        while let reply = replies.takeReady() { send(reply) }
    }

    /// Sends as much of the ready replies as the socket takes without blocking.
    func flush() {
        takeReplies()
        guard !outgoing.isEmpty else { return }
        loop.writeAppends()
        guard !isClosed else { return }
        if let meter = info.meter, !loop.context.image.quotas.isEmpty {
            meter.measure { send() }
        } else {
            send()
        }
        guard !isClosed else { return }
        loop.memory.enter(outgoing.memory - outgoingCharged, in: .replies)
        outgoingCharged = outgoing.memory
    }

    private func send() {
        let sentBefore = outgoing.sentByteCount
        do {
            let progress =
                if let session, !session.kernelEncrypts {
                    try outgoing.flush(into: session, pool: &loop.pool)
                } else {
                    try outgoing.flush(into: client.socket, gather: &loop.gather, pool: &loop.pool)
                }
            if outgoing.sentByteCount != sentBefore { lastActive = loop.events.now }
            if case .broken = progress { close(because: .file) }
        } catch {
            cutOff()
        }
    }
}
