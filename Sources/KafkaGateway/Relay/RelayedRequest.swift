import Bytes
import ClusterPeers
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
        case packing([UInt8], Answer<RelayObjectWriter.ContentLocation?>, until: Instant)
        case ready(RelayedFrame)
        case sent
        case reading(RelayResponse, FrameReading)
        /// The target holds back a reply of this size, and there is no memory for it yet.
        case announced(RelayResponse, byteCount: Int, until: Instant)
        /// It takes that reply piece by piece.
        case taking(RelayResponse, byteCount: Int)
    }

    let number: Int64
    let connection: ConnectionInfo
    private let service: RelayService
    let parts: RelayService.Parts
    private(set) var response: Response
    private let line: RelayLine
    private let api: ApiKey
    private let hasRecords: Bool
    private let begun: Instant
    private let imageWatch: ObjectIdentifier
    private var stage: Stage = .sent
    /// The size of the frame, until the store or the target has it.
    private var frameByteCount: Int
    private var taken: ByteBuffer = ByteBuffer()

    /// Half of the time for which a relay object is kept.
    private static let maxRelayObjectAgeMs: Int64 = 30_000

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
        frameByteCount = frame.byteCount
        if hasRecords { service.writeCount.add(1) }
        let bytes: [UInt8] = unsafe frame.withUnsafeBytes { unsafe Array($0) }
        guard hasRecords, !parts.store.isFailing else {
            prepare(bytes, at: nil)
            return
        }
        let location: Answer<RelayObjectWriter.ContentLocation?> = Answer(to: context.loop)
        let waitMs: Int64 = parts.relayObjects.add(
            .frame(bytes), for: line.target,
            isAwaited: connection.producerLimits.isLastRequest(behind: connection.waitCount),
            location.give)
        stage = .packing(bytes, location, until: context.loop.now.advanced(byMilliseconds: waitMs))
    }

    deinit { if hasRecords { service.writeCount.add(-1) } }

    private func prepare(_ bytes: [UInt8], at location: RelayObjectWriter.ContentLocation?) {
        var frame: RelayedFrame = RelayedFrame()
        if let location {
            frame.append(location.start..<location.start + bytes.count, of: location.extent)
            frameByteCount = 0
        } else {
            frame.append(plain: .bytes(bytes))
            if hasRecords { service.plainBytes.add(bytes.count) }
        }
        stage = .ready(frame)
    }

    /// Returns what the line sends, once; nil while the relay object is under way.
    func takeFrame() -> RelayedFrame? {
        guard case .ready(let frame) = stage else { return nil }
        stage = .sent
        return frame
    }

    // MARK: Waiting

    var deadline: Instant {
        switch stage {
        case .packing(_, _, let end), .announced(_, _, let end): end
        case .ready, .sent, .taking: .distantFuture
        case .reading(_, let reading): reading.deadline
        }
    }

    var watched: [ObjectIdentifier] {
        switch stage {
        case .packing(_, let location, _):
            [ObjectIdentifier(location), ObjectIdentifier(line), imageWatch]
        case .announced: []
        case .ready, .sent, .taking:
            [ObjectIdentifier(response), ObjectIdentifier(line), imageWatch]
        case .reading(_, let reading): reading.watched
        }
    }

    var keptByteCount: Int {
        switch stage {
        case .reading(_, let reading): reading.keptByteCount
        case .taking(_, let byteCount): byteCount
        case .packing, .ready, .sent, .announced: frameByteCount
        }
    }

    /// A producer with acks=0 may close its connection as soon as it has sent its records.
    var isAwaitedAtStop: Bool { api == .produce }
    /// The target holds a request back if its predecessor needs that.
    var allowsPipelining: Bool { true }

    func finish(in loop: LoopContext) -> Reply? {
        guard number < line.brokenAt else { return .hangUp }
        if let reply = proceed(in: loop) { return reply }
        return loop.endsWaits ? fail(in: loop) : nil
    }

    func abandon() { line.abandon() }

    private func proceed(in loop: LoopContext) -> Reply? {
        switch stage {
        case .packing(let bytes, let answer, let end):
            let location: RelayObjectWriter.ContentLocation?? = answer.current
            guard line.isTargetLive(in: loop) else { return fail(in: loop) }
            if location == nil {
                guard loop.now >= end else { return nil }
                parts.store.noteFailure(RelayStore.slowness, at: loop.now)
            }
            prepare(bytes, at: location ?? nil)
            line.sendReady(in: loop)
            return nil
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
                parts.store.noteFailure(error.reason, at: loop.now)
                return fail(in: loop)
            }
        }
    }

    private func take(_ reply: PeerReply<RelayResponse>, in loop: LoopContext) -> Reply? {
        let response: RelayResponse = reply.response
        switch ErrorCode(rawValue: response.errorCode) {
        case .none: break
        // The relay object of a request that a quota has held back for long may have been deleted in order.
        case .kafkaStorageError where loop.now.milliseconds(since: begun) < Self.maxRelayObjectAgeMs:
            parts.store.noteFailure(
                "broker \(line.target) cannot read a parcel: \(response.errorMessage ?? "")",
                at: loop.now)
            return fail(in: loop)
        case let code: return fail(because: response.errorMessage ?? "\(code)", in: loop)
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
        line.noteAnswer(to: number, in: loop)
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

    private func askForPiece(of byteCount: Int, in loop: LoopContext) -> Reply? {
        var request: RelayRequest = RelayRequest()
        request.frame = RelayedFrame(
            held: taken.count..<min(taken.count + loop.relayedPieceBytes, byteCount))
        response = Answer(to: loop)
        line.send(request, in: loop, response)
        return nil
    }

    private func reply(_ response: RelayResponse) -> Reply {
        let reply: Reply = Reply(
            ByteWriter(into: exchange(&taken, with: ByteBuffer())), slices: [],
            throttleMs: response.throttleTimeMs,
            errors: response.errors.map { ($0.code, Int($0.count)) })
        reply.isLast = response.isLast
        return reply
    }

    /// Ends the client's connection, as the crash of a leader would; the client then sends again.
    private func fail(in loop: LoopContext) -> Reply {
        line.breakOff(at: number, in: loop)
        return .hangUp
    }

    private func fail(because reason: String, in loop: LoopContext) -> Reply {
        loop.warnings.warn(
            about: "relay to \(line.target)", now: loop.now,
            "a client cannot be relayed to a broker; its connection is closed",
            ["broker": "\(line.target)", "reason": reason, "peer": "\(connection.peerAddress)"])
        return fail(in: loop)
    }
}
