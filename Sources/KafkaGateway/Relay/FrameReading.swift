import KafkaMessages
import ObjectStorage
import Relaying
import Syscalls
import Telemetry

/// Gathers the pieces of a frame from another broker: its plain bytes, and the ranges that it names in the store.
///
/// It is a part of a ``Waiting``, and belongs to that loop.
struct FrameReading {
    typealias Outcome = Result<[ArraySlice<UInt8>], ObjectStoreError>

    private enum Piece {
        case plain(ArraySlice<UInt8>)
        case stored(extent: Int, Range<Int>)
    }

    /// The size of the frame.
    let byteCount: Int
    private(set) var deadline: Instant = .distantFuture
    private let pieces: [Piece]
    private let extents: [StoreExtent]
    private let cache: ExtentCache
    private let isReply: Bool
    /// One for each extent; empty before the downloads have begun.
    private var downloads: [Answer<ExtentCache.Outcome>] = []

    /// A frame refers to at most so many objects of a write-ahead log, and to one relay object.
    static let maxWalObjects: Int = 16

    /// Returns nil if a piece lies outside its extent; `plain` finds the bytes of the others.
    init?(
        _ frame: RelayedFrame, isReply: Bool, _ cache: ExtentCache,
        plain: (Records) -> ArraySlice<UInt8>
    ) {
        guard frame.extents.count <= Self.maxWalObjects + 1, frame.extents.allSatisfy(cache.isValid)
        else { return nil }
        var pieces: [Piece] = []
        var byteCount: Int = 0
        for piece in frame.pieces {
            let (extent, start, length) = (Int(piece.extent), Int(piece.start), Int(piece.length))
            guard extent >= 0 else {
                pieces.append(.plain(plain(piece.plain)))
                byteCount += piece.plain.byteCount
                continue
            }
            guard extent < frame.extents.count, start >= 0, length >= 0,
                start + length <= frame.extents[extent].length
            else { return nil }
            pieces.append(.stored(extent: extent, start..<start + length))
            byteCount += length
        }
        self.pieces = pieces
        self.byteCount = byteCount
        extents = frame.extents
        self.cache = cache
        self.isReply = isReply
    }

    /// The size of its extents.
    var storedByteCount: Int { extents.reduce(0) { $0 + Int($1.length) } }
    var watched: [ObjectIdentifier] { downloads.map(ObjectIdentifier.init) }
    /// A frame that waits for memory has taken none for its extents yet.
    var keptByteCount: Int { downloads.isEmpty ? 0 : byteCount }

    /// Returns nil while it waits for memory or for the store.
    mutating func proceed(in loop: LoopContext) -> Outcome? {
        if downloads.count < extents.count {
            if let next = loop.retryTime(forMemoryOf: isReply ? byteCount : nil) {
                deadline = next
                return nil
            }
            deadline = loop.now.advanced(byMilliseconds: RelayStore.timeoutMs(for: storedByteCount))
            downloads = extents.map { _ in Answer(to: loop) }
            for (extent, answer) in zip(extents, downloads) {
                cache.read(extent, isReply: isReply, answer.give)
            }
        }
        var objects: [[UInt8]] = []
        for download in downloads {
            switch download.current {
            case .success(let bytes): objects.append(bytes)
            case .failure(let error): return .failure(error)
            case nil:
                guard
                    let next = loop.now < deadline
                        ? deadline : cache.nextLook(isReply: isReply, at: loop.now)
                else {
                    return .failure(.unavailable(RelayStore.slowness))
                }
                deadline = next
                return nil
            }
        }
        return .success(
            pieces.map { piece in
                switch piece {
                case .plain(let bytes): bytes
                case .stored(let extent, let range): objects[extent][range]
                }
            })
    }
}

extension LoopContext {
    /// When a wait that has found no memory tries again.
    var nextRetry: Instant { now.advanced(byMilliseconds: 5) }

    /// Returns nil if there is memory for a reply of this size, or without one for a request; otherwise ``nextRetry``.
    ///
    /// Replies leave room for requests, because a client may never read them.
    func retryTime(forMemoryOf replyBytes: Int?) -> Instant? {
        if replyBytes.map(memory.ledger.hasRoom(forReplyOf:)) ?? !memory.ledger.isFull {
            return nil
        }
        memory.isAwaited = true
        return nextRetry
    }
}

extension RelayedFrame {
    /// Names a range of a reply that the target holds back, without its bytes.
    init(held range: Range<Int>) {
        self.init()
        pieces = [
            FramePiece(
                start: Int32(clamping: range.lowerBound), length: Int32(clamping: range.count),
                plain: .null)
        ]
    }

    /// The range of ``init(held:)``; nil for any other frame.
    var heldRange: Range<Int>? {
        guard pieces.count == 1, let piece = pieces.first, piece.extent < 0, piece.plain == .null,
            piece.start >= 0, piece.length > 0
        else { return nil }
        return Int(piece.start)..<Int(piece.start) + Int(piece.length)
    }

    mutating func append(plain records: Records) {
        pieces.append(FramePiece(plain: records))
    }

    mutating func append(_ range: Range<Int>, of extent: StoreExtent) {
        if !extents.contains(extent) { extents.append(extent) }
        pieces.append(
            FramePiece(
                extent: Int16(extents.firstIndex(of: extent) ?? -1), start: Int32(range.lowerBound),
                length: Int32(range.count)))
    }
}
