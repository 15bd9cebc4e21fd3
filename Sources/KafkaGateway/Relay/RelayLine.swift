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
/// client alone. A Produce first waits for its relay object, and holds back the frames behind it.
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
    /// When the last request was sent that followed no unanswered one.
    private var lastDrained: Instant?
    /// The first request that gets no reply.
    private(set) var brokenAt: Int64 = .max

    /// The client decides how long a request may take, by closing its connection.
    private static let timeoutMs: Int64 = 24 * 3_600_000
    /// Bounds the records of a reply, which a relay has in memory, unlike a leader.
    private static let maxRecordBytes: Int = 16 << 20
    /// The shortest life that the tokens of brokers are expected to have.
    private static let minTokenMs: Int64 = 300_000

    init(to target: Int32) { self.target = target }

    /// Begins a request that the target answers; nil for those that the relay must see itself.
    func begin(_ frame: RawSpan, bodyAt position: Int, in context: RequestContext) -> Outcome? {
        let api: ApiKey = context.header.apiKey
        guard ![.apiVersions, .saslHandshake, .saslAuthenticate].contains(api) else { return nil }
        guard context.loop.isLoggedIn(context.connection, for: api) else { return .close }
        let hasRecords: Bool = api == .produce && context.mayWrite(frame, bodyAt: position)
        return pass(frame, hasRecords: hasRecords, in: context)
    }

    /// Passes a frame on to the target.
    func pass(_ frame: RawSpan, hasRecords: Bool = false, in context: RequestContext) -> Outcome {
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
            frame, hasRecords: hasRecords, number: nextSequence, on: self, service, parts, context)
        nextSequence += 1
        unsent.append(request)
        sendReady(in: loop)
        return .wait(request)
    }

    /// A broker that is fenced may never answer, and other brokers have its partitions.
    func isTargetLive(in loop: LoopContext) -> Bool {
        loop.image.allowsVirtualBrokers && loop.image.brokers[target]?.isFenced == false
    }

    /// Sends the requests up to the first that waits for its relay object.
    func sendReady(in loop: LoopContext) {
        while let next = unsent.first, next.number == answeredEnd || !mustDrain(in: loop),
            let frame = next.takeFrame()
        {
            unsent.removeFirst()
            var request: RelayRequest = RelayRequest()
            request.sequence = next.number
            request.frame = frame
            if next.number == answeredEnd {
                request.client = .init(next.connection, in: loop)
                lastDrained = loop.now
            }
            request.wantsPlainBytes = next.parts.store.isFailing
            request.maxRecordBytes = Int32(min(loop.memory.ledger.limit / 8, Self.maxRecordBytes))
            send(request, in: loop, next.response)
        }
    }

    func send(_ request: RelayRequest, in loop: LoopContext, _ answer: RelayedRequest.Response) {
        guard let link else { return }
        link.peers.send(
            request, over: link.key,
            to: loop.broker.core.address(ofBroker: target).map { [$0] } ?? [],
            timeoutMs: Self.timeoutMs, minimumVersion: 0, answer.give)
    }

    /// Whether the next request waits for the earlier ones, because this broker's own login at the target may end.
    ///
    /// ``Peers`` renews a login in its last fifth, but only while no request is under way.
    private func mustDrain(in loop: LoopContext) -> Bool {
        guard let login = loop.configuration.logins[loop.configuration.brokerListenerName],
            let lastDrained
        else { return false }
        let tokenMs: [Int64] = login.mechanisms.contains(.oauthBearer) ? [Self.minTokenMs] : []
        return (login.sessionMs.values + tokenMs).contains {
            loop.now.milliseconds(since: lastDrained) >= $0 / 10
        }
    }

    func noteAnswer(to number: Int64, in loop: LoopContext) {
        // Requests are woken in any order, but their answers come in order.
        answeredEnd = max(answeredEnd, number + 1)
        sendReady(in: loop)
    }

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
        groups = connection.principal.groups.encoded
        usesToken = connection.usesToken
        hostAddress = connection.peerAddress.ip.bytes
        port = connection.peerAddress.port
        listener = connection.listener
        securityProtocol = loop.securityProtocol(of: listener) ?? -1
        softwareName = connection.clientSoftwareName
        softwareVersion = connection.clientSoftwareVersion
    }
}

extension RequestContext {
    /// Whether the client may write to a topic of its Produce; otherwise it must not fill the store with relay objects.
    ///
    /// The target decides, and logs the refusal.
    fileprivate func mayWrite(_ frame: RawSpan, bodyAt position: Int) -> Bool {
        guard let access = Access(self) else { return true }
        var reader: ByteReader = ByteReader(frame, budget: loop.memory.allowance)
        reader.skip(position)
        let request: ProduceRequest? = try? ProduceRequest(from: &reader, version: version)
        return request?.topicData.contains { asked in
            guard case .success(let topic) = loop.find(RequestedTopic(asked, version: version))
            else { return false }
            return access.allows(.write(.topic), topic.name, isAudited: false)
        } ?? false
    }
}

extension LoopContext {
    /// A reply with more plain bytes than these waits at the target until the relay has memory for it.
    var relayedPieceBytes: Int {
        min(RelayedClient.maxPieceBytes, configuration.diskless.maxBufferBytes / 4)
    }

    /// The number of a listener's security protocol; nil unless this broker has the listener for clients.
    func securityProtocol(of listener: String) -> Int16? {
        configuration.listeners.first { $0.name == listener }?.security.number
    }
}
