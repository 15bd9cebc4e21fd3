import Bytes
import ClusterMetadata
import ClusterPeers
import EventLoop
import KafkaMessages
import KafkaProtocol
import ObjectStorage
import Relaying
import Syscalls
import Telemetry

/// A client's request at its relay: it waits for its relay object, for the target, and for the records of the reply.
final class RelayedRequest: Waiting {
    typealias Response = Answer<Result<PeerReply<RelayResponse>, PeerFailure>>

    private enum Stage {
        /// The store is to have the frame by this time.
        case packing(Answer<RelayObjectWriter.ContentLocation?>, until: Instant)
        /// Without a location, the frame goes as plain bytes.
        case ready(RelayObjectWriter.ContentLocation?)
        /// The first frame of a Relay request knows how many that has; the others have 0.
        case sent(count: Int)
        /// The first frame of its bundle has given it its reply.
        case answered(Reply)
        case reading(RelayResponse, FrameReading)
        /// The target holds back a reply of this size, and there is no memory for it yet.
        case announced(RelayResponse, byteCount: Int, until: Instant)
        /// It takes that reply piece by piece.
        case taking(RelayResponse, byteCount: Int)
    }

    let number: Int64
    /// The size of the frame.
    let byteCount: Int
    let connection: ConnectionInfo
    private let service: RelayService
    let parts: RelayService.Parts
    private(set) var response: Response
    private let line: RelayLine
    private let api: ApiKey
    private let hasRecords: Bool
    private let begun: Instant
    private let imageWatch: ObjectIdentifier
    private var stage: Stage = .ready(nil)
    /// The frame, until the target has it.
    private var frame: [UInt8] = [] {
        willSet { service.keptBytes.add(newValue.count - frame.count) }
    }
    /// Above this sum of all kept frames, one that is sent is dropped.
    ///
    /// Otherwise two relays could fill their memory with frames for each other, and neither could read those of the other.
    private let maxKeptBytes: Int
    private var taken: ByteBuffer = ByteBuffer()

    init(
        _ frame: RawSpan, hasRecords: Bool, number: Int64, on line: RelayLine,
        _ service: RelayService,
        _ parts: RelayService.Parts, _ context: RequestContext
    ) {
        self.hasRecords = hasRecords
        self.number = number
        self.line = line
        self.service = service
        self.parts = parts
        connection = context.connection
        api = context.header.apiKey
        begun = context.loop.now
        imageWatch = ObjectIdentifier(context.loop.imageWatch)
        response = Answer(to: context.loop)
        byteCount = frame.byteCount
        maxKeptBytes = context.loop.memory.ledger.limit / 2
        self.frame = unsafe frame.withUnsafeBytes { unsafe Array($0) }
        service.keptBytes.add(byteCount)
        if hasRecords { service.writeCount.add(1) }
        guard hasRecords, !parts.store.isFailing, !service.links.wantsPlainBytes(line.target) else {
            return
        }
        let location: Answer<RelayObjectWriter.ContentLocation?> = Answer(to: context.loop)
        let waitMs: Int64 = parts.relayObjects.add(
            .frame(self.frame), for: line.target,
            isAwaited: connection.producerLimits.isLastRequest(behind: connection.waitCount),
            location.give)
        stage = .packing(location, until: context.loop.now.advanced(byMilliseconds: waitMs))
    }

    deinit {
        service.keptBytes.add(-frame.count)
        if hasRecords { service.writeCount.add(-1) }
    }

    // MARK: The line

    /// Where the frame goes, once that is known; the inner nil stands for plain bytes.
    private var location: RelayObjectWriter.ContentLocation?? {
        switch stage {
        case .packing(let answer, _): answer.current
        case .ready(let location): .some(location)
        default: nil
        }
    }

    var isReady: Bool { location != nil }
    /// The extent that has the frame of a request that is ready.
    var extent: StoreExtent? { location??.extent }
    var hasFrame: Bool { frame.count == byteCount }

    /// Adds the frame to a Relay request; `count` is the number of that request's frames if this is the first, and otherwise 0.
    func enter(_ pieces: inout RelayedFrame, count: Int) {
        if let location = location ?? nil {
            pieces.append(location.start..<location.start + byteCount, of: location.extent)
        } else {
            pieces.append(plain: .bytes(frame))
            if hasRecords { service.plainBytes.add(byteCount) }
        }
        if service.keptBytes.value > maxKeptBytes { frame = [] }
        stage = .sent(count: count)
    }

    /// Forgets that the frame was sent, and whatever answer that gets.
    func withdraw(in loop: LoopContext) {
        response = Answer(to: loop)
        stage = .ready(nil)
    }

    /// Has the loop ask it again.
    func wake(in loop: LoopContext) { loop.mailbox.post(.advanced(ObjectIdentifier(response))) }

    // MARK: Waiting

    var deadline: Instant {
        switch stage {
        case .packing(_, let end), .announced(_, _, let end): end
        case .ready, .sent, .answered, .taking: .distantFuture
        case .reading(_, let reading): reading.deadline
        }
    }

    var watched: [ObjectIdentifier] {
        switch stage {
        case .packing(let location, _):
            [
                ObjectIdentifier(location), ObjectIdentifier(response), ObjectIdentifier(line),
                imageWatch,
            ]
        case .announced: []
        case .ready, .sent, .answered, .taking:
            [ObjectIdentifier(response), ObjectIdentifier(line), imageWatch]
        case .reading(_, let reading): reading.watched
        }
    }

    var keptByteCount: Int {
        switch stage {
        case .reading(_, let reading): reading.keptByteCount
        case .taking(_, let byteCount): byteCount
        case .packing, .ready, .sent, .answered, .announced: frame.count
        }
    }

    /// A producer with acks=0 may close its connection as soon as it has sent its records.
    var isAwaitedAtStop: Bool { api == .produce }
    /// The target holds a request back if its predecessor needs that.
    var allowsPipelining: Bool { line.hasRoom }

    func finish(in loop: LoopContext) -> Reply? {
        guard number < line.brokenAt else { return .hangUp(.relay) }
        if let reply = proceed(in: loop) { return reply }
        return loop.endsWaits ? fail(in: loop) : nil
    }

    func abandon() { line.abandon() }

    private func proceed(in loop: LoopContext) -> Reply? {
        switch stage {
        case .packing(let answer, let end):
            guard line.isTargetLive(in: loop) else { return fail(in: loop) }
            let location: RelayObjectWriter.ContentLocation?? = answer.current
            if location == nil,
                let next = loop.now < end
                    ? end
                    : parts.relayObjects.nextLook(isReply: false, moving: byteCount, at: loop.now)
            {
                stage = .packing(answer, until: next)
                return nil
            }
            stage = .ready(location ?? nil)
            line.sendReady(in: loop)
            return nil
        case .answered(let reply): return reply
        case .sent where !line.isNext(self): return nil
        case .announced(let response, let byteCount, _):
            if let next = loop.retryTime(forMemoryOf: byteCount) {
                stage = .announced(response, byteCount: byteCount, until: next)
                return nil
            }
            taken.reserve(byteCount)
            stage = .taking(response, byteCount: byteCount)
            return askForPiece(of: byteCount, in: loop)
        case .ready, .sent, .taking:
            switch response.current {
            case nil: return line.isTargetLive(in: loop) ? nil : fail(in: loop)
            case .success(let reply): return take(reply, in: loop)
            case .failure(let failure): return fail(because: "\(failure)", in: loop)
            }
        case .reading(let response, var reading):
            let outcome: FrameReading.Outcome? = reading.proceed(in: loop)
            stage = .reading(response, reading)
            switch outcome {
            case nil: return nil
            case .success(let pieces):
                taken.reserve(reading.byteCount)
                for piece in pieces { unsafe taken.append(piece.span.bytes) }
                return reply(response)
            case .failure(let error):
                parts.store.noteFailure(error.reason, moving: reading.storedByteCount, at: loop.now)
                return fail(in: loop)
            }
        }
    }

    private func take(_ reply: PeerReply<RelayResponse>, in loop: LoopContext) -> Reply? {
        let response: RelayResponse = reply.response
        service.links.note(response, from: line.target)
        switch ErrorCode(rawValue: response.errorCode) {
        case .none: break
        case .kafkaStorageError:
            // A target that blames itself says so, and the relay object of a frame that has waited for long may have expired.
            if !response.wantsPlainBytes,
                loop.now.milliseconds(since: begun) < service.relayObjectMs / 2
            {
                parts.store.noteFailure(
                    "broker \(line.target) cannot read a parcel: \(response.errorMessage ?? "")",
                    moving: byteCount, at: loop.now)
            }
            return line.sendAgain(in: loop) ? nil : fail(in: loop)
        case let code: return fail(because: response.errorMessage ?? "\(code)", in: loop)
        }
        if case .sent(let count) = stage, count > 1 {
            return take(response, ofBundle: count, in: loop)
        }
        if case .taking(let first, let byteCount) = stage {
            guard let piece = response.frame.pieces.first, piece.plain.byteCount > 0 else {
                return fail(in: loop)
            }
            let bytes: ArraySlice<UInt8> = reply.bytes(of: piece.plain)
            unsafe taken.append(bytes.span.bytes)
            return taken.count < byteCount
                ? askForPiece(of: byteCount, in: loop) : self.reply(first)
        }
        if response.isLast { line.breakOff(at: number + 1, in: loop) }
        // No request begins behind a fetch, so the target holds its reply until that is taken.
        _ = line.takeAnswered(1, in: loop)
        frame = []
        if let range = response.frame.heldRange {
            stage = .announced(response, byteCount: range.count, until: loop.now)
        } else if let reading = FrameReading(
            response.frame, isReply: true, parts.extents, plain: reply.bytes)
        {
            stage = .reading(response, reading)
        } else {
            return fail(because: "its response is malformed", in: loop)
        }
        return proceed(in: loop)
    }

    /// Gives each request of its bundle its reply, and returns its own.
    private func take(_ response: RelayResponse, ofBundle count: Int, in loop: LoopContext) -> Reply
    {
        guard let replies = response.bundledReplies,
            response.isLast ? 1...count ~= replies.count : replies.count == count
        else { return fail(in: loop) }
        if response.isLast { line.breakOff(at: number + Int64(replies.count), in: loop) }
        var own: Reply = .hangUp(.relay)
        for (request, bytes) in zip(line.takeAnswered(replies.count, in: loop), replies) {
            // The pause and the errors are those of the whole bundle.
            var part: RelayResponse = request === self ? response : RelayResponse()
            part.isLast = request.number + 1 == line.brokenAt && response.isLast
            request.frame = []
            unsafe request.taken.append(bytes.span.bytes)
            guard request !== self else {
                own = reply(part)
                continue
            }
            request.stage = .answered(request.reply(part))
            request.wake(in: loop)
        }
        return own
    }

    private func askForPiece(of byteCount: Int, in loop: LoopContext) -> Reply? {
        let request: RelayRequest = .init(
            frame: RelayedFrame(
                held: taken.count..<min(taken.count + loop.relayedPieceBytes, byteCount)))
        response = Answer(to: loop)
        line.send(request, in: loop, response)
        return nil
    }

    private func reply(_ response: RelayResponse) -> Reply {
        let reply: Reply = Reply(
            ByteWriter(into: exchange(&taken, with: ByteBuffer())), slices: [],
            throttleMs: response.throttleTimeMs,
            errors: response.errors.map { ($0.code, Int($0.count)) })
        reply.end = response.isLast ? .relay : nil
        return reply
    }

    /// Ends the client's connection, as the crash of a leader would; the client then sends again.
    private func fail(in loop: LoopContext) -> Reply {
        line.breakOff(at: number, in: loop)
        return .hangUp(.relay)
    }

    private func fail(because reason: String, in loop: LoopContext) -> Reply {
        loop.warnings.warn(
            about: "relay to \(line.target)", now: loop.now,
            "a client cannot be relayed to a broker; its connection is closed",
            ["broker": "\(line.target)", "reason": reason, "peer": "\(connection.peerAddress)"])
        return fail(in: loop)
    }
}
