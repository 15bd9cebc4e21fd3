internal import Bytes
internal import KafkaGateway
internal import LogEngine
internal import Syscalls

/// The replies that are being written to a socket, and how much of them is sent.
///
/// A reply is a sequence of pieces of memory and ranges of files. Many pieces of memory are written in one call. Large
/// ranges of files go by `sendfile`, and small ones are copied, so that they can share a call too.
struct Outgoing: ~Copyable {
    /// Those before `first` are sent.
    private(set) var replies: [Reply?] = []
    private(set) var first = 0
    /// The piece of the first reply that is sent next: even ones are memory, odd ones files.
    private(set) var piece = 0
    /// Bytes of that piece that are sent.
    private(set) var sent = 0
    /// Bytes that were ever sent.
    private(set) var sentByteCount = 0
    /// How many replies were ever sent whole.
    private(set) var sentCount: Int = 0
    /// Bytes of memory that the replies hold.
    private(set) var memory = 0

    /// Pieces of memory in one call.
    private static let maxVectors = 64
    /// Up to this size a copy costs less than a call of sendfile and a TCP segment of its own.
    private static let maxCopiedBytes = 20 << 10
    /// Bytes in one turn, so that one fast reader does not keep its loop from the others.
    static let maxPerTurn = 4 << 20

    /// How a flush ended.
    enum Progress {
        /// All is sent.
        case done
        /// The socket takes no more now.
        case blocked
        /// Enough for this turn.
        case yielded
        /// A file ended before its part did: the frame cannot be finished.
        case broken
    }

    var isEmpty: Bool {
        first == replies.count
    }

    /// Whether the replies keep files open.
    var hasFiles: Bool { replies[first...].contains { $0?.slices.isEmpty == false } }

    mutating func append(_ reply: Reply) {
        memory += reply.footprint
        replies.append(reply)
    }

    /// Sends as much as goes without waiting.
    mutating func flush(
        into socket: borrowing Socket, gather: inout Gather, pool: inout BufferPool
    ) throws(Errno) -> Progress {
        var budget = Self.maxPerTurn
        while first < replies.count, let reply = replies[first] {
            guard budget > 0 else { return .yielded }
            if piece < reply.lastPiece, Self.isCopied(reply.slices[piece / 2]) {
                let before = sentByteCount
                let progress = try sendCopy(into: socket, pool: &pool)
                guard case .done = progress else { return progress }
                budget -= sentByteCount - before
                continue
            }
            let count: Int?
            if piece % 2 == 1 {
                count = try sendSlice(reply.slices[piece / 2], into: socket, atMost: budget)
                guard count != 0 else { return .broken }
            } else {
                count = try sendMemory(into: socket, gather: &gather)
            }
            guard let count else { return .blocked }
            advance(count)
            budget -= count
        }
        return .done
    }

    /// Whether a part of a file is small, or has no kernel behind it.
    private static func isCopied(_ slice: FileSlice) -> Bool {
        slice.count <= maxCopiedBytes || slice.file.descriptor == nil
    }

    /// Writes the pieces of memory from here to the next part of a file.
    private func sendMemory(
        into socket: borrowing Socket, gather: inout Gather
    ) throws(Errno) -> Int? {
        gather.removeAll()
        var index = first
        var piece = piece
        var skipped = sent
        while index < replies.count, let reply = replies[index], gather.count < Self.maxVectors {
            let range = reply.memory(ofPiece: piece)
            // The reply holds its bytes, and the queue the reply, until the call is over.
            unsafe reply.add((range.lowerBound + skipped)..<range.upperBound, to: &gather)
            guard piece == reply.lastPiece else {
                return try socket.send(gather, more: true)
            }
            index += 1
            piece = 0
            skipped = 0
        }
        return try socket.send(gather)
    }

    /// Sends the rest of a part of a file, or what goes of it.
    private func sendSlice(
        _ slice: FileSlice, into socket: borrowing Socket, atMost budget: Int
    ) throws(Errno) -> Int? {
        // The disk may have refused the file's tail since `isCopied` has looked.
        guard let file = slice.file.descriptor else { throw .inputOutput }
        return try socket.send(
            file: file, at: slice.offset + sent, count: min(slice.count - sent, budget))
    }

    /// Writes one buffer of the pieces from here to the next part of a file that is not copied.
    private mutating func sendCopy(
        into socket: borrowing Socket, pool: inout BufferPool
    ) throws(Errno) -> Progress {
        var copy = pool.take()
        let copied = try copyNext(into: &copy, while: Self.isCopied)
        guard copied != .broken else { return .broken }
        let count = try socket.send(copy.bytes, more: copied == .part) ?? 0
        let isWhole = count == copy.count
        pool.give(copy)
        advance(count)
        // Another try would read the files again for nothing.
        return isWhole ? .done : .blocked
    }

    /// Notes that so many bytes are sent, and lets go of the replies that are sent whole.
    mutating func advance(_ count: Int) {
        sent += count
        sentByteCount += count
        while first < replies.count, let reply = replies[first] {
            let length = reply.byteCount(ofPiece: piece)
            guard sent >= length else { return }
            sent -= length
            guard piece == reply.lastPiece else {
                piece += 1
                continue
            }
            memory -= reply.footprint
            replies[first] = nil
            first += 1
            sentCount += 1
            piece = 0
            if first >= 64, first * 2 >= replies.count {
                replies.removeFirst(first)
                first = 0
            }
        }
        replies.removeAll(keepingCapacity: replies.capacity <= 64)
        first = 0
    }
}

extension Reply {
    /// The number of the last piece; pieces count from 0.
    var lastPiece: Int {
        2 * splices.count
    }

    /// Bytes of memory that it takes, with what stands around its bytes.
    fileprivate var footprint: Int {
        bytes.capacity + 256 + slices.count * (MemoryLayout<FileSlice>.stride + 32)
    }

    func byteCount(ofPiece piece: Int) -> Int {
        piece % 2 == 1 ? slices[piece / 2].count : memory(ofPiece: piece).count
    }

    /// Adds bytes of the memory to what is written in one call; see ``Gather``.
    @unsafe fileprivate func add(_ range: Range<Int>, to gather: inout Gather) {
        unsafe Self.add(range, of: bytes, to: &gather)
    }

    /// A span of a class's property has no name; one of an argument has.
    @unsafe private static func add(
        _ range: Range<Int>, of buffer: borrowing ByteBuffer, to gather: inout Gather
    ) {
        unsafe gather.add(buffer.bytes, range)
    }

    /// The position of a piece of memory in the reply's bytes.
    func memory(ofPiece piece: Int) -> Range<Int> {
        let index = piece / 2
        let start = index == 0 ? 0 : splices[index - 1].position
        let end = index == splices.count ? bytes.count : splices[index].position
        return start..<end
    }
}
