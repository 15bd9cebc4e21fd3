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
/// That connection can end and be made anew at any time. So the frames have numbers, and only a request that follows no
/// unanswered one names the client. The target accepts any other only right behind its predecessor (ZR1). If it cannot read
/// a frame from the store, the line sends that and all later ones again. After any other failure nothing more is sent or
/// answered, and the client's connection ends. It belongs to that connection's loop.
final class RelayLine {
    let target: Int32
    /// Nil before the first request.
    private var link: (peers: any PeerNetwork, links: RelayLinks, number: Int, epoch: Int32)?
    /// The requests that the target has not answered, oldest first, and how many of them were sent.
    private var open: ArraySlice<RelayedRequest> = []
    private var sentCount: Int = 0
    /// The size of their frames, and that at which the line stops reading from its client.
    private var openBytes: Int = 0
    private var maxOpenBytes: Int = .max
    private var nextSequence: Int64 = 0
    /// When the last request was sent that followed no unanswered one.
    private var lastDrained: Instant?
    /// The first request that gets no reply.
    private(set) var brokenAt: Int64 = .max

    /// A bundle has at most so many bytes of frames.
    private static let maxBundleBytes: Int = 1 << 20
    /// A client with a quota may be ahead of its leader by what the quota allows in this time.
    private static let quotaSeconds: Double = 2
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
        if let end = context.loop.loginProblem(of: context.connection, for: api) {
            return .close(end)
        }
        let hasRecords: Bool = api == .produce && context.mayWrite(frame, bodyAt: position)
        return pass(frame, hasRecords: hasRecords, in: context)
    }

    /// Passes a frame on to the target.
    func pass(_ frame: RawSpan, hasRecords: Bool = false, in context: RequestContext) -> Outcome {
        let loop: LoopContext = context.loop
        // A relay that is about to stop answers what it has begun, so that no record must be sent twice.
        guard brokenAt == .max, loop.isServing, loop.stance == .serves, isTargetLive(in: loop),
            loop.image.brokers[loop.broker.nodeID]?.isUsable == true, let service = loop.relays,
            let parts = service.parts(on: loop.broker.core)
        else {
            brokenAt = min(brokenAt, nextSequence)
            return .reply(.hangUp(.relay))
        }
        if link == nil {
            let (number, epoch) = service.links.openLine(to: target, over: parts.peers)
            link = (parts.peers, service.links, number, epoch)
        }
        if open.isEmpty, let epoch = service.links.freshEpoch(at: target, now: loop.now) {
            link?.epoch = epoch
        }
        let request: RelayedRequest = RelayedRequest(
            frame, hasRecords: hasRecords, number: nextSequence, on: self, service, parts, context)
        nextSequence += 1
        open.append(request)
        openBytes += frame.byteCount
        maxOpenBytes =
            service.keptBytes.value > loop.memory.ledger.limit / 4
            ? 1
            : context.quota(.producerByteRate).map {
                Int(min(max($0.bound * Self.quotaSeconds, 1), 1e12))
            } ?? .max
        sendReady(in: loop)
        return .wait(request)
    }

    /// Whether the client's next frame may begin; otherwise it waits in the client, as it would for a leader that does not read.
    var hasRoom: Bool { openBytes < maxOpenBytes }

    /// Whether the target has answered all requests before this one.
    func isNext(_ request: RelayedRequest) -> Bool { open.first === request }

    /// A broker that is fenced may never answer, and other brokers have its partitions.
    func isTargetLive(in loop: LoopContext) -> Bool {
        loop.image.allowsVirtualBrokers && loop.image.brokers[target]?.isFenced == false
    }

    /// Sends the requests up to the first that waits for its relay object.
    func sendReady(in loop: LoopContext) {
        while let link, let first = open.dropFirst(sentCount).first, first.isReady,
            sentCount == 0 || !mustDrain(in: loop)
        {
            guard link.links.works(from: loop.broker.nodeID, to: target) else {
                return breakOff(at: first.number, in: loop)
            }
            var request: RelayRequest = .init(sequence: first.number, epoch: link.epoch)
            if sentCount == 0 {
                request.client = .init(first.connection, in: loop)
                lastDrained = loop.now
            }
            let bundle: ArraySlice<RelayedRequest> = bundle(from: first)
            for each in bundle {
                each.enter(&request.frame, count: each === first ? bundle.count : 0)
            }
            sentCount += bundle.count
            request.isBundle = bundle.count > 1
            request.wantsPlainBytes = first.parts.store.isFailing
            request.maxRecordBytes = Int32(min(loop.memory.ledger.limit / 8, Self.maxRecordBytes))
            send(request, in: loop, first.response)
        }
    }

    /// The next unsent request, with those behind it whose frames lie in the same extent.
    private func bundle(from first: RelayedRequest) -> ArraySlice<RelayedRequest> {
        var room: Int = Self.maxBundleBytes
        return open.dropFirst(sentCount).prefix { each in
            room -= each.byteCount
            return each === first
                || room >= 0 && first.extent != nil && each.isReady && each.extent == first.extent
        }
    }

    func send(_ request: RelayRequest, in loop: LoopContext, _ answer: RelayedRequest.Response) {
        guard let link else { return }
        link.peers.send(
            request, over: ConnectionKey(to: .node(target), for: .relay(link.number)),
            to: loop.broker.core.address(ofBroker: target).map { [$0] } ?? [],
            timeoutMs: Self.timeoutMs, minimumVersion: 0, answer.give)
    }

    /// Sends all unanswered frames again as plain bytes, because the target has begun none; false if one was not kept.
    func sendAgain(in loop: LoopContext) -> Bool {
        guard open.prefix(sentCount).allSatisfy(\.hasFrame) else { return false }
        for request in open.prefix(sentCount) { request.withdraw(in: loop) }
        sentCount = 0
        loop.mailbox.post(.advanced(ObjectIdentifier(self)))
        sendReady(in: loop)
        return true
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

    /// Returns the oldest requests, which the target has answered together, and goes on with the next ones.
    func takeAnswered(_ count: Int, in loop: LoopContext) -> [RelayedRequest] {
        let answered: [RelayedRequest] = Array(open.prefix(count))
        open = open.dropFirst(count)
        // A slice keeps the requests that it has dropped.
        if open.startIndex >= open.count { open = Array(open)[...] }
        sentCount -= answered.count
        openBytes -= answered.reduce(0) { $0 + $1.byteCount }
        if let next = open.first, next.response.current != nil { next.wake(in: loop) }
        sendReady(in: loop)
        return answered
    }

    /// Gives up the requests from this one on, and wakes them, so that the client's connection ends.
    func breakOff(at number: Int64, in loop: LoopContext) {
        brokenAt = min(brokenAt, number)
        open = open.prefix { $0.number < number }
        sentCount = min(sentCount, open.count)
        loop.mailbox.post(.advanced(ObjectIdentifier(self)))
    }

    /// Drops the open requests, because the client's connection has ended.
    func abandon() { (open, sentCount) = ([], 0) }

    /// Closes the connection to the target, now that the client's has ended.
    func end() {
        abandon()
        if let link { link.links.closeLine(link.number, forGood: true) }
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
