import Bytes
import KafkaMessages
import KafkaProtocol
import Relaying
import Syscalls

/// Several Produce requests of a relayed client at their target, which came in one Relay request and get one response.
///
/// With default settings, librdkafka sends a request for almost each record. One Relay request and response for each would
/// take as many bytes between zones as the records themselves.
final class ServedBundle: Waiting {
    private enum Served {
        case waiting(any Waiting)
        case answered(Reply)
    }

    /// Nil once the frames are read.
    private var reading: FrameReading?
    private var unbegun: ArraySlice<ArraySlice<UInt8>> = []
    private var begun: [Served] = []
    /// When to begin the next frame, if only memory or the loop's writes are in its way.
    private var retry: Instant = .distantFuture
    private let sequence: Int64
    private let client: RelayedClient
    private let store: RelayStore
    private var context: RequestContext

    init(
        _ request: RelayRequest, _ reading: FrameReading, of client: RelayedClient,
        _ parts: RelayService.Parts, _ context: RequestContext
    ) {
        self.reading = reading
        sequence = request.sequence
        self.client = client
        store = parts.store
        self.context = context
    }

    private var waits: [any Waiting] {
        begun.compactMap { if case .waiting(let waiting) = $0 { waiting } else { nil } }
    }

    var deadline: Instant { reading?.deadline ?? waits.reduce(retry) { min($0, $1.deadline) } }

    var watched: [ObjectIdentifier] {
        var seen: Set<ObjectIdentifier> = []
        return reading?.watched ?? waits.flatMap(\.watched).filter { seen.insert($0).inserted }
    }

    var keptByteCount: Int {
        reading?.keptByteCount
            ?? unbegun.reduce(waits.reduce(0) { $0 + $1.keptByteCount }) { $0 + $1.count }
    }

    var isAwaitedAtStop: Bool { true }
    var allowsPipelining: Bool { reading == nil && unbegun.isEmpty && mayBeginNext }

    private var mayBeginNext: Bool {
        if case .waiting(let last)? = begun.last { last.allowsPipelining } else { true }
    }

    func abandon() { for waiting in waits { waiting.abandon() } }

    func finish(in loop: LoopContext) -> Reply? {
        if var read = reading {
            switch read.proceed(in: loop) {
            case nil where !loop.endsWaits:
                reading = read
                return nil
            case nil: endConnection(.relay)
            case .success(let frames): unbegun = frames[...]
            case .failure(let error):
                return context.reply(toRelay: client.response(to: error, of: read, store, in: loop))
            }
            reading = nil
        }
        for index in begun.indices {
            guard case .waiting(var waiting) = begun[index] else { continue }
            begun[index] = waiting.finish(in: loop).map(Served.answered) ?? .waiting(waiting)
        }
        if loop.endsWaits, !unbegun.isEmpty { endConnection(.relay) }
        beginFrames(in: loop)
        return unbegun.isEmpty && waits.isEmpty ? reply() : nil
    }

    private func beginFrames(in loop: LoopContext) {
        retry = .distantFuture
        while mayBeginNext, var frame = unbegun.first.map(Array.init) {
            guard client.refusal(ofFrame: sequence + Int64(begun.count), in: loop) == nil else {
                return endConnection(.relay)
            }
            guard !loop.mustWriteAppends else { return retry = loop.now }
            switch client.begin(&frame, by: .store, behind: begun.count, in: context) {
            case .reply(let reply): begun.append(.answered(reply))
            case .wait(let waiting): begun.append(.waiting(waiting))
            case .silence: begun.append(.answered(.nothing))
            case .silenceAndPause(let milliseconds):
                context.throttle(milliseconds)
                begun.append(.answered(.nothing))
            case .later: return retry = loop.nextRetry
            case .close(let reason): return endConnection(reason)
            case .forward: return endConnection(.relay)
            }
            unbegun.removeFirst()
        }
    }

    /// Begins no later frame, because the client must learn that this one has failed.
    private func endConnection(_ reason: ConnectionEnd) {
        client.nextSequence = nil
        unbegun = []
        begun.append(.answered(.hangUp(reason)))
    }

    private func reply() -> Reply {
        var response: RelayResponse = RelayResponse()
        var replies: [Reply] = []
        for case .answered(let reply) in begun where !response.isLast {
            replies.append(reply)
            response.count(errorsOf: reply)
            response.isLast = client.isEnded(by: reply, in: context.loop)
            context.throttle(reply.throttleMs)
        }
        if response.isLast { client.nextSequence = nil }
        response.bundle(replies)
        return context.reply(toRelay: response)
    }
}

extension RelayResponse {
    /// Takes the replies of a bundle, each behind its size; they differ so little that zstd leaves about a tenth.
    fileprivate mutating func bundle(_ all: [Reply]) {
        var writer: ByteWriter = ByteWriter(capacity: all.reduce(0) { $0 + 4 + $1.bytes.count })
        for reply in all {
            let bytes: [UInt8] = reply.bytes.array(in: 0..<reply.bytes.count)
            writer.write(Int32(bytes.count))
            unsafe writer.write(bytes.span.bytes)
        }
        let plain: ByteBuffer = writer.intoBuffer()
        var compressed: ByteBuffer = ByteBuffer()
        Compression(.zstd, level: 1).compress(plain.bytes, into: &compressed)
        replies = compressed.array(in: 0..<compressed.count)
    }

    /// The bytes of each reply of a bundle; nil if they are malformed.
    var bundledReplies: [ArraySlice<UInt8>]? {
        let compressed: [UInt8] = replies
        var plain: ByteBuffer = ByteBuffer()
        guard
            (try? unsafe Decompression.expand(
                compressed.span.bytes, codec: .zstd, limit: Decompression.maxExpandedBytes,
                into: &plain)) != nil
        else { return nil }
        var rest: ArraySlice<UInt8> = plain.array(in: 0..<plain.count)[...]
        var all: [ArraySlice<UInt8>] = []
        while !rest.isEmpty {
            let size: Int = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
            guard rest.count >= 4 + size else { return nil }
            all.append(rest.dropFirst(4).prefix(size))
            rest = rest.dropFirst(4 + size)
        }
        return all
    }
}
