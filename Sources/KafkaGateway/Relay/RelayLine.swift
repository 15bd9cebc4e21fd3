import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterPeers
import Configuration
import EventLoop
import KafkaMessages
import KafkaProtocol
import Relaying
import Security
import Syscalls
import Telemetry

/// The relay's end of a relayed connection: it passes a client's frames on to the target, in their order.
///
/// The relay ends TLS and the login. Every other frame becomes a Relay request, over a connection that belongs to this
/// client alone. A Produce first waits for its parcel, and holds back the frames behind it.
///
/// That connection can end and be made anew at any time. So the requests have numbers, and only one that follows no
/// unanswered request names the client. The target accepts any other only right behind its predecessor (ZR1). After a
/// failure nothing more is sent or answered, and the client's connection ends. It belongs to that connection's loop.
final class RelayLine {
    let target: Int32
    /// Nil before the first request.
    private var link: (peers: any PeerNetwork, key: ConnectionKey)?
    /// The requests that were not sent yet, oldest first.
    private var unsent: [RelayedRequest] = []
    private var nextSequence: Int64 = 0
    /// All requests before this one are answered.
    private var answeredEnd: Int64 = 0
    /// The first request that gets no reply.
    private(set) var brokenAt: Int64 = .max

    /// The client decides how long a request may take, by closing its connection.
    private static let timeoutMs: Int64 = 24 * 3_600_000
    /// Bounds the records of a reply, which a relay has in memory, unlike a leader.
    private static let maxRecordBytes: Int = 16 << 20

    init(to target: Int32) { self.target = target }

    /// Begins a request that the target answers; nil for those that the relay must see itself.
    func begin(_ frame: RawSpan, in context: RequestContext) -> Outcome? {
        let api: ApiKey = context.header.apiKey
        guard ![.apiVersions, .saslHandshake, .saslAuthenticate].contains(api) else { return nil }
        return context.loop.isLoggedIn(context.connection, for: api)
            ? pass(frame, in: context) : .close
    }

    /// Passes a frame on to the target.
    func pass(_ frame: RawSpan, in context: RequestContext) -> Outcome {
        let loop: LoopContext = context.loop
        // A relay that is about to stop answers what it has begun, so that no record must be sent twice.
        guard brokenAt == .max, loop.isServing, isTargetLive(in: loop),
            loop.image.brokers[loop.broker.nodeID]?.isUsable == true, let service = loop.relays,
            let parts = service.parts(on: loop.broker.core)
        else {
            brokenAt = min(brokenAt, nextSequence)
            return .reply(.hangUp)
        }
        if link == nil {
            let purpose: ConnectionKey.Purpose = .relay(service.nextLineNumber())
            link = (parts.peers, ConnectionKey(to: .node(target), for: purpose))
        }
        let request: RelayedRequest = RelayedRequest(
            frame, number: nextSequence, on: self, service, parts, context)
        nextSequence += 1
        unsent.append(request)
        sendReady(in: loop)
        return .wait(request)
    }

    /// A broker that is fenced may never answer, and other brokers have its partitions.
    func isTargetLive(in loop: LoopContext) -> Bool {
        loop.image.allowsStandIns && loop.image.brokers[target]?.isFenced == false
    }

    /// Sends the requests up to the first that waits for its parcel.
    func sendReady(in loop: LoopContext) {
        while let link, let next = unsent.first, let frame = next.takeFrame() {
            unsent.removeFirst()
            var request: RelayRequest = RelayRequest()
            request.sequence = next.number
            request.frame = frame
            if next.number == answeredEnd { request.client = .init(next.connection, in: loop) }
            request.wantsPlainBytes = next.parts.store.isFailing
            // All fetches may get their records at once, so they share a part of the memory.
            let share: Int = loop.memory.ledger.limit / 4 / max(next.service.fetchCount.value, 1)
            request.maxRecordBytes = Int32(min(max(share, 1), Self.maxRecordBytes))
            link.peers.send(
                request, over: link.key,
                to: loop.broker.core.address(ofBroker: target).map { [$0] } ?? [],
                timeoutMs: Self.timeoutMs, minimumVersion: 0, next.response.give)
        }
    }

    func noteAnswer(to number: Int64) { answeredEnd = max(answeredEnd, number + 1) }

    /// Gives up the requests from this one on, and wakes them, so that the client's connection ends.
    func breakOff(at number: Int64, in loop: LoopContext) {
        brokenAt = min(brokenAt, number)
        unsent.removeAll { $0.number >= number }
        loop.mailbox.post(.advanced(ObjectIdentifier(self)))
    }

    /// Drops the requests that were not sent, because the client's connection has ended.
    func abandon() { unsent = [] }

    /// Closes the connection to the target, now that the client's has ended.
    func end() {
        if let link { link.peers.close(link.key) }
    }
}

extension RelayRequest.Client {
    fileprivate init(_ connection: ConnectionInfo, in loop: LoopContext) {
        self.init()
        relayId = loop.broker.nodeID
        principalType = connection.principal.type
        principalName = connection.principal.name
        groups = connection.principal.groups.map(\.wrappedValue)
        usesToken = connection.usesToken
        hostAddress = connection.peerAddress.ip.bytes
        port = connection.peerAddress.port
        listener = connection.listener
        securityProtocol = loop.securityProtocol(of: listener) ?? -1
        softwareName = connection.clientSoftwareName
        softwareVersion = connection.clientSoftwareVersion
    }
}

extension LoopContext {
    /// The number of a listener's security protocol; nil unless this broker has the listener for clients.
    func securityProtocol(of listener: String) -> Int16? {
        configuration.listeners.first { $0.name == listener }?.security.number
    }
}
