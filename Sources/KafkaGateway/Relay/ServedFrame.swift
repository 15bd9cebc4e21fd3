import Bytes
import KafkaMessages
import KafkaProtocol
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
                var response: RelayResponse = RelayResponse(.kafkaStorageError)
                response.errorMessage = error.reason
                return end(with: response)
            }
        case .postponed(let bytes, _): return begin(bytes, in: loop)
        case .serving: return nil
        case .unpacked(let reply, _): return pack(reply, in: loop)
        case .packing(let references, let answer, let end):
            let location: RelayObjectWriter.ContentLocation?? = answer.current
            if location == nil {
                guard loop.now >= end else { return nil }
                parts.store.noteFailure(RelayStore.slowness, at: loop.now)
            }
            return wrap(references, relayObject: location ?? nil, in: loop)
        }
    }

    private func begin(_ bytes: consuming [UInt8], in loop: LoopContext) -> Reply? {
        guard client.nextSequence == sequence else { return end(with: .hangUp) }
        let info: ConnectionInfo = client.info
        info.waitCount = context.connection.waitCount
        info.relayedWay = isPlain ? .plain : .store
        var span: MutableSpan<UInt8> = bytes.mutableSpan
        var frame: MutableRawSpan = unsafe span.mutableBytes
        let outcome: Outcome = loop.table.begin(&frame, in: loop, on: info)
        if case .later = outcome {
            loop.memory.isAwaited = true
            stage = .postponed(bytes, until: loop.nextRetry)
            return nil
        }
        client.nextSequence = sequence &+ 1
        // The time for sending the replies counts against the client's quota, as on a connection of its own.
        context.connection.meter = info.meter
        switch outcome {
        case .reply(let reply): return pack(reply, in: loop)
        case .wait(let waiting):
            stage = .serving(waiting)
            return nil
        case .silence: return context.reply(RelayResponse())
        case .silenceAndPause(let milliseconds):
            context.throttle(milliseconds)
            return context.reply(RelayResponse())
        case .close, .forward, .later: return end(with: .hangUp)
        }
    }

    /// Finds or stores the records of a reply; it returns nil while it waits for a relay object.
    private func pack(_ reply: Reply, in loop: LoopContext) -> Reply? {
        let usesStore: Bool = !wantsPlainBytes && !parts.store.isFailing
        let references = ReplyReferences(reply, in: usesStore ? parts.places : nil)
        guard usesStore, !references.missing.isEmpty, let relay = client.info.relay else {
            return wrap(references, relayObject: nil, in: loop)
        }
        if let next = loop.retryTime(forMemoryOf: references.missingBytes) {
            stage = .unpacked(reply, until: next)
            return nil
        }
        charged = references.missingBytes
        loop.memory.ledger.enter(charged, in: .replies)
        let location: Answer<RelayObjectWriter.ContentLocation?> = Answer(to: loop)
        let waitMs: Int64 = parts.relayObjects.add(
            .slices(references.missing), for: relay, location.give)
        stage = .packing(references, location, until: loop.now.advanced(byMilliseconds: waitMs))
        return nil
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
        var response: RelayResponse = RelayResponse()
        response.frame =
            isHeld
            ? RelayedFrame(held: 0..<reply.byteCount) : references.frame(withMissingAt: relayObject)
        client.held = isHeld ? reply : nil
        response.errors = reply.errors.map { code, count in
            var entry: RelayResponse.Errors = RelayResponse.Errors()
            entry.code = code
            entry.count = Int32(clamping: count)
            return entry
        }
        response.isLast = reply.isLast
        if reply.isLast { client.nextSequence = nil }
        context.throttle(reply.throttleMs)
        return context.reply(response, slices: isPlain && !isHeld ? references.missing : [])
    }

    /// Begins no later frame, because the client must learn that this one has failed.
    private func end(with response: RelayResponse) -> Reply {
        client.nextSequence = nil
        return context.reply(response)
    }
}
