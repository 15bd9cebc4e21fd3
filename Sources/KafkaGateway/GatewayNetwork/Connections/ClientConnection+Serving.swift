internal import Bytes
import ClusterMetadata
internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import Syscalls
import Telemetry

/// Starts the requests of a connection in the order in which they arrived.
///
/// While a request waits, the next one starts only if both allow pipelining. Otherwise its frame is held in the input
/// buffer, as it is while the client is throttled, the output is full, memory is short or the broker does not know
/// whether it still leads. Responses are sent in the order of the requests.
extension ClientConnection {
    /// The limit of unanswered requests of one connection, which bounds its memory; Java's producer sends five by
    /// default.
    private static let maxWaits = 128
    /// The limit with diskless topics: librdkafka sends a request for each partition, many times during one upload.
    private static let maxDisklessWaits: Int = 2048

    /// Begins the complete frames in the buffer, and consumes them.
    func serve(_ buffer: inout ByteBuffer) {
        isHeld = false
        while !isClosed {
            let frames = info.isLoggedIn ? loop.frames : loop.loginFrames
            switch frames.next(in: buffer.bytes) {
            case .incomplete(let missing):
                self.missing = missing
                return
            case .refused(let size):
                flush()
                close(
                    because: .requestSize,
                    detail: "\(size) bytes, and the limit is \(frames.maxFrameBytes)")
            case .frame(let range):
                missing = 0
                endLargeFrame()
                guard mayBegin(buffer.bytes.extracting(range)) else {
                    isHeld = true
                    return
                }
                lastLargeFrame = range.count > BufferPool.readSize ? range.upperBound : 0
                guard begin(range, in: &buffer) else {
                    isHeld = true
                    isPostponed = true
                    waitForMemory()
                    return
                }
                isPostponed = false
                buffer.consume(range.upperBound)
            }
        }
    }

    /// Tries again to start the requests that were held in the input buffer.
    ///
    /// - Returns: whether any was begun, so that there may be something to send.
    func serveHeld() -> Bool {
        let front = inputCount
        guard isHeld, var buffer = input.take() else { return false }
        serve(&buffer)
        let isServed = buffer.count < front
        guard !isClosed else { return false }
        keep(buffer)
        return isServed
    }

    /// Whether the frame may begin now.
    private func mayBegin(_ frame: RawSpan) -> Bool {
        guard !isStopping, muteTimer == nil, !isOutgoingFull,
            !loop.context.holds(frame.apiKey, on: info)
        else { return false }
        guard let last = waits.indices.last else { return true }
        let count: Int = max(waits.count, replies.count)
        guard count < Self.maxWaits || count < Self.maxDisklessWaits && loop.context.image.usesWals,
            frame.apiKey.isPipelined(after: waits[last].api)
        else { return false }
        return waits[last].waiting.allowsPipelining
    }

    /// Begins one request.
    ///
    /// - Returns: false where there is no memory for it now.
    private func begin(_ range: Range<Int>, in buffer: inout ByteBuffer) -> Bool {
        // A bare SASL token has no request header and is secret, so the meters get none of its bytes.
        let isBareToken = info.login?.takesBareToken ?? false
        let api = isBareToken ? .saslAuthenticate : buffer.bytes.extracting(range).apiKey
        let counted = isBareToken ? range.lowerBound..<range.lowerBound : range
        if api != .produce || loop.context.mustWriteAppends { loop.writeAppends() }
        guard !isClosed else { return true }
        let start = loop.meter.start()
        var bytes = buffer.mutableBytes
        var frame = bytes._mutatingExtracting(range)
        let appends = loop.context.appends
        info.waitCount = waits.count
        let outcome = loop.table.begin(&frame, in: loop.context, on: info)
        noteAppends(since: appends)
        if case .later = outcome { return false }
        loop.meter.served(api, buffer.bytes.extracting(counted), since: start, on: metered)
        switch outcome {
        case .reply(let reply):
            loop.meter.answered(api, reply, on: metered)
            owe(reply)
        case .wait(let waiting): hold(for: waiting, of: api)
        case .silence: break
        case .silenceAndPause(let milliseconds):
            loop.meter.throttled(api, milliseconds: milliseconds, on: metered)
            mute(milliseconds: Int64(milliseconds))
        case .close(let reason):
            flush()
            close(because: reason)
        case .later, .forward: break
        }
        return true
    }

    /// Records that a request of this connection has appended records which are not written yet.
    func noteAppends(since before: Int) {
        if loop.context.appends != before { lastAppendRound = loop.appendRound }
    }

    /// Queues a reply after those of earlier requests.
    private func owe(_ reply: Reply) {
        if reply.throttleMs > 0 { mute(milliseconds: Int64(reply.throttleMs)) }
        if replies.isEmpty {
            send(reply)
        } else {
            replies.enter(with: reply)
        }
    }

    /// Stops reading from a throttled client for a time (KIP-219); overlapping pauses last until the later end.
    func mute(milliseconds: Int64) {
        let end = loop.events.now.advanced(byMilliseconds: milliseconds)
        if let muteTimer {
            guard end > muteEnd else { return }
            loop.events.cancel(muteTimer)
        }
        let start = muteTimer == nil ? loop.events.now : muteEnd
        loop.context.notePause(of: info, milliseconds: end.milliseconds(since: start))
        muteEnd = end
        muteTimer = loop.events.schedule(at: end) { [weak self] in
            guard let self, !self.isClosed else { return }
            self.muteTimer = nil
            self.proceed()
        }
    }
}

extension RawSpan {
    /// The first two bytes of a frame: the API's key; -1 where there are none.
    var apiKey: ApiKey {
        guard byteCount >= 2 else { return ApiKey(rawValue: -1) }
        return ApiKey(
            rawValue: Int16(
                bigEndian: unsafe unsafeLoadUnaligned(fromByteOffset: 0, as: Int16.self)))
    }
}
