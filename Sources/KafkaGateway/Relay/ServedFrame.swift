import Bytes
import KafkaMessages
import KafkaProtocol
import LogTier
import ObjectStorage
import Relaying
import Syscalls
import Telemetry

/// A relayed frame at its target: it is read from its relay object and served, and the records of its reply get references.
final class ServedFrame: Waiting {
    private enum Stage {
        case reading(FrameReading)
        /// There was no memory to begin it.
        case postponed([UInt8], until: Instant)
        case serving(any Waiting)
        /// There is no memory for the relay object of its reply yet.
        case unpacked(Reply, until: Instant)
        /// The store is to have the records that the write-ahead log lacks by this time.
        case packing(ReplyReferences, Answer<RelayObjectWriter.ContentLocation?>, until: Instant)
    }

    private var stage: Stage
    private let sequence: Int64
    private let isPlain: Bool
    private let wantsPlainBytes: Bool
    private let client: RelayedClient
    private let parts: RelayService.Parts
    private var context: RequestContext
    /// The bytes that it has entered in the ledger for a relay object.
    private var charged: Int = 0

    init(
        _ request: RelayRequest, _ reading: FrameReading, of client: RelayedClient,
        _ parts: RelayService.Parts, _ context: RequestContext
    ) {
        stage = .reading(reading)
        sequence = request.sequence
        isPlain = request.frame.extents.isEmpty
        wantsPlainBytes = request.wantsPlainBytes
        self.client = client
        self.parts = parts
        self.context = context
    }

    deinit { context.loop.memory.ledger.enter(-charged, in: .replies) }

    private var waiting: (any Waiting)? {
        if case .serving(let waiting) = stage { waiting } else { nil }
    }

    var deadline: Instant {
        switch stage {
        case .reading(let reading): reading.deadline
        case .serving(let waiting): waiting.deadline
        case .postponed(_, let end), .unpacked(_, let end), .packing(_, _, let end): end
        }
    }

    var watched: [ObjectIdentifier] {
        switch stage {
        case .reading(let reading): reading.watched
        case .postponed, .unpacked: []
        case .serving(let waiting): waiting.watched
        case .packing(_, let location, _): [ObjectIdentifier(location)]
        }
    }

    var keptByteCount: Int {
        switch stage {
        case .reading(let reading): reading.keptByteCount
        case .postponed(let bytes, _): bytes.count
        case .serving(let waiting): waiting.keptByteCount
        case .unpacked(let reply, _): reply.bytes.count
        case .packing(let references, _, _): references.reply.bytes.count
        }
    }

    /// A wait keeps the account that it has when it begins to wait, so a relay object is entered apart.
    private(set) lazy var account: MemoryAccount = waiting?.account ?? .waits
    var isAwaitedAtStop: Bool { waiting?.isAwaitedAtStop ?? !isPlain }
    var canEndEarly: Bool { waiting?.canEndEarly ?? false }
    var allowsPipelining: Bool { waiting?.allowsPipelining ?? false }

    func noteMove(of location: Int) {
        guard var waiting = takeWaiting() else { return }
        waiting.noteMove(of: location)
        stage = .serving(waiting)
    }

    /// Takes the wait out of the stage, so that changing it makes no copy.
    private func takeWaiting() -> (any Waiting)? {
        guard let waiting else { return nil }
        stage = .postponed([], until: .distantFuture)
        return waiting
    }

    func abandon() { waiting?.abandon() }

    func finish(in loop: LoopContext) -> Reply? {
        if let reply = proceed(in: loop) { return reply }
        return loop.endsWaits && waiting == nil ? end(with: .hangUp) : nil
    }

    private func proceed(in loop: LoopContext) -> Reply? {
        if var waiting = takeWaiting() {
            if let reply = waiting.finish(in: loop) { return pack(reply, in: loop) }
            stage = .serving(waiting)
            return nil
        }
        switch stage {
        case .reading(var reading):
            switch reading.proceed(in: loop) {
            case nil:
                stage = .reading(reading)
                return nil
            case .success(let pieces): return begin(pieces.reduce(into: []) { $0 += $1 }, in: loop)
            case .failure(let error):
                return end(with: client.response(to: error, of: reading, parts.store, in: loop))
            }
        case .postponed(let bytes, _): return begin(bytes, in: loop)
        case .serving: return nil
        case .unpacked(let reply, _): return pack(reply, in: loop)
        case .packing(let references, let answer, let end):
            let location: RelayObjectWriter.ContentLocation?? = answer.current
            if location == nil,
                let next = loop.now < end
                    ? end
                    : parts.relayObjects.nextLook(
                        isReply: true, moving: references.uploadedBytes, at: loop.now)
            {
                stage = .packing(references, answer, until: next)
                return nil
            }
            if let location = location ?? nil { remember(references, at: location, in: loop) }
            return wrap(references, relayObject: location ?? nil, in: loop)
        }
    }

    private func begin(_ bytes: consuming [UInt8], in loop: LoopContext) -> Reply? {
        if let refusal = client.refusal(ofFrame: sequence, in: loop) { return end(with: refusal) }
        let outcome: Outcome = client.begin(&bytes, by: isPlain ? .plain : .store, in: context)
        switch outcome {
        case .reply(let reply): return pack(reply, in: loop)
        case .wait(let waiting):
            stage = .serving(waiting)
            return nil
        case .silence: return context.reply(toRelay: RelayResponse())
        case .silenceAndPause(let milliseconds):
            context.throttle(milliseconds)
            return context.reply(toRelay: RelayResponse())
        case .later:
            stage = .postponed(bytes, until: loop.nextRetry)
            return nil
        case .close(let reason):
            context.loop.closed.note(client.info, because: reason, now: context.loop.now)
            return end(with: .hangUp)
        case .forward: return end(with: .hangUp)
        }
    }

    /// Finds or stores the records of a reply; it returns nil while it waits for a relay object.
    private func pack(_ reply: Reply, in loop: LoopContext) -> Reply? {
        let usesStore: Bool = !wantsPlainBytes && !parts.store.isFailing
        let references = ReplyReferences(
            reply, in: usesStore ? parts.places : nil,
            readAhead: exchange(&client.info.readAhead, with: []), at: loop.now)
        guard usesStore, !references.missing.isEmpty, let relay = client.info.relay else {
            return wrap(references, relayObject: nil, in: loop)
        }
        if let next = loop.retryTime(forMemoryOf: references.uploadedBytes) {
            stage = .unpacked(reply, until: next)
            return nil
        }
        charged = references.uploadedBytes
        loop.memory.ledger.enter(charged, in: .replies)
        let location: Answer<RelayObjectWriter.ContentLocation?> = Answer(to: loop)
        let waitMs: Int64 = parts.relayObjects.add(
            .slices(references.uploaded), for: relay, location.give)
        stage = .packing(references, location, until: loop.now.advanced(byMilliseconds: waitMs))
        return nil
    }

    /// Lets the consumer's next fetches refer to what was uploaded ahead of them, while the relay object is sure to exist.
    private func remember(
        _ references: ReplyReferences, at location: RelayObjectWriter.ContentLocation,
        in loop: LoopContext
    ) {
        guard references.uploadedBytes > references.missingBytes else { return }
        let extent: StoreExtent = location.extent
        parts.places.add(
            references.uploaded,
            in: .init(
                key: extent.key, range: Int(extent.start)..<Int(extent.start + extent.length),
                checksum: extent.checksum),
            from: location.start, keptMs: (loop.relays?.relayObjectMs ?? 0) / 4, at: loop.now)
    }

    private func wrap(
        _ references: ReplyReferences, relayObject: RelayObjectWriter.ContentLocation?,
        in loop: LoopContext
    ) -> Reply {
        let reply: Reply = references.reply
        let isPlain: Bool = relayObject == nil && !references.missing.isEmpty
        let isHeld: Bool = isPlain && reply.byteCount > loop.relayedPieceBytes
        let plainCount: Int =
            isHeld ? reply.byteCount - reply.bytes.count : isPlain ? references.missingBytes : 0
        loop.relays?.plainBytes.add(plainCount)
        loop.count(plainCount, of: client.info, by: .plain)
        loop.count(reply.byteCount - reply.bytes.count - plainCount, of: client.info, by: .store)
        var response: RelayResponse = .init(
            frame: isHeld
                ? RelayedFrame(held: 0..<reply.byteCount)
                : references.frame(withMissingAt: relayObject))
        client.held = isHeld ? reply : nil
        response.count(errorsOf: reply)
        response.isLast = client.isEnded(by: reply, in: context.loop)
        if response.isLast { client.nextSequence = nil }
        context.throttle(reply.throttleMs)
        return context.reply(
            toRelay: response, slices: isPlain && !isHeld ? references.missing : [])
    }

    /// Begins no later frame, because the client must learn that this one has failed.
    private func end(with response: RelayResponse) -> Reply {
        client.nextSequence = nil
        return context.reply(toRelay: response)
    }
}
