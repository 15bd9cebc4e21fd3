internal import Bytes
internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import Syscalls
internal import TLS
internal import Telemetry

/// Reading: bytes come into a buffer that is the loop's, or, of a large frame, the connection's own.
///
/// Small frames are read many at a time; of a frame larger than one read exactly the rest, so that
/// nothing is moved. A buffer grows with the bytes that have come, never with an announced size.
extension ClientConnection {
    /// Reads in one turn, at most, so that a fast sender leaves room for the others.
    private static let readsPerTurn = 8
    /// Fewer bytes of an unfinished frame than these are copied into memory of their own size.
    private static let fewBytes = 16 << 10
    /// Room for fewer bytes than these is not worth a call.
    private static let minRead = 4 << 10

    /// How many bytes ``input`` holds.
    ///
    /// `input?.count` would still see the buffer that was taken out of it, in a build without optimization
    /// (Swift 6.3).
    var inputCount: Int {
        switch input {
        case .some(let buffer): buffer.count
        case nil: 0
        }
    }

    /// Whether bytes may be read now.
    var mayRead: Bool {
        !isStopping && !isReadToEnd && muteTimer == nil && !isWaitingForMemory && !isOutgoingFull
            && !(isHeld && inputCount >= BufferPool.readSize)
    }

    /// Reads and serves what has come.
    func receive() {
        guard mayRead else { return }
        for _ in 0..<Self.readsPerTurn {
            guard admit(), receiveOnce(), !isClosed, mayRead else { break }
        }
        loop.memory.note(buffers: loop.pool.largeBytes)
    }

    /// Reads once and serves what is whole.
    ///
    /// - Returns: whether there may be more to read.
    private func receiveOnce() -> Bool {
        var buffer = takeBuffer()
        let wanted = readSize(for: buffer)
        let count: Int?
        do {
            count = try receive(wanted, into: &buffer)
        } catch {
            // What came before the connection broke has been read.
            cutOff()
            count = 0
        }
        guard let count, count > 0 else {
            keep(buffer)
            if count == 0 { endReading() }
            return false
        }
        lastActive = loop.events.now
        loop.hasReceived = true
        serve(&buffer)
        guard !isClosed else { return false }
        keep(buffer)
        return count == wanted
    }

    /// Reads at most so many bytes.
    ///
    /// - Returns: how many came, 0 at the end, nil where none are there.
    private func receive(_ wanted: Int, into buffer: inout ByteBuffer) throws(Errno) -> Int? {
        var received: Int? = nil
        try buffer.append(upTo: wanted) { room throws(Errno) in
            received =
                if let session {
                    try session.receive(into: &room)
                } else {
                    try client.socket.receive(into: &room)
                }
            return received ?? 0
        }
        return received
    }

    /// The buffer to read into: the connection's own where it holds much, else one of the loop's,
    /// with what the connection held at its front.
    private func takeBuffer() -> ByteBuffer {
        guard let own = input.take() else {
            return lastLargeFrame > 0
                ? loop.pool.takeLarge(lastLargeFrame) ?? loop.pool.take() : loop.pool.take()
        }
        return roomy(own)
    }

    /// The buffer itself where it is no small one, else one of the loop's with the same bytes.
    private func roomy(_ own: consuming ByteBuffer) -> ByteBuffer {
        if own.capacity >= BufferPool.readSize { return own }
        var buffer = loop.pool.take()
        buffer.append(own.bytes)
        return buffer
    }

    /// How many bytes to read at most.
    private func readSize(for buffer: borrowing ByteBuffer) -> Int {
        let needed = buffer.isEmpty ? 0 : missing
        guard needed > 0, buffer.count + needed > BufferPool.readSize else {
            // Of a frame that was admitted on its own, only the rest is read, and nothing after it.
            guard needed == 0 || !isLarge else { return needed }
            return max(BufferPool.readSize - buffer.count, Self.minRead)
        }
        let room = buffer.spareCount
        return min(needed, room >= Self.minRead ? room : max(buffer.count, BufferPool.readSize))
    }

    /// Keeps what was not served, and no more memory than it needs.
    func keep(_ buffer: consuming ByteBuffer) {
        guard !buffer.isEmpty else {
            loop.pool.give(buffer)
            charge(0)
            return
        }
        if buffer.count < Self.fewBytes {
            var own = ByteBuffer(capacity: buffer.count)
            own.append(buffer.bytes)
            loop.pool.give(buffer)
            input = consume own
        } else {
            input = makeRoom(buffer)
        }
        charge(inputCount)
    }

    /// Makes room for the rest of a large frame if the pool has a buffer for it.
    private func makeRoom(_ buffer: consuming ByteBuffer) -> ByteBuffer {
        if buffer.spareCount < missing { buffer.compact() }
        guard missing > buffer.spareCount,
            var roomy = loop.pool.takeLarge(buffer.count + missing)
        else { return buffer }
        roomy.append(buffer.bytes)
        loop.pool.give(buffer)
        return roomy
    }
}

/// Memory: a connection reads only while the ledger has room, and otherwise waits in the ``MemoryWaitQueue``.
extension ClientConnection {
    /// Enters in the ledger what ``input`` holds.
    func charge(_ byteCount: Int) {
        loop.memory.enter(byteCount - charged, in: .requests)
        charged = byteCount
    }

    /// Whether the ledger has room for what is to be read; if not, the connection waits for memory.
    ///
    /// Where nothing more may come in, requests of which a part is there are finished one at a time: else
    /// they would keep each other waiting.
    private func admit() -> Bool {
        let ledger = loop.memory.ledger
        let held = inputCount
        let isSmall = held + missing <= BufferPool.readSize
        if !isSmall, loop.context.isBackedUp(for: incomingKey) { return waitForMemory() }
        guard held > 0, missing > 0, ledger.isFull || !isSmall && held >= Self.fewBytes else {
            return !ledger.isFull || holdsNothing && !ledger.isExhausted || waitForMemory()
        }
        let next = min(missing, max(held, BufferPool.readSize))
        let isAdmitted = ledger.admit(
            held + next - charged, for: ObjectIdentifier(self), isSmall: isSmall,
            now: loop.events.now)
        guard isAdmitted else { return waitForMemory() }
        charged = held + next
        isLarge = true
        return true
    }

    /// The API of the frame whose beginning is in ``input``.
    private var incomingKey: ApiKey {
        switch input {
        case .some(let buffer): buffer.bytes.extracting(droppingFirst: 4).apiKey
        case nil: RawSpan().apiKey
        }
    }

    /// Whether nothing of it is in the ledger.
    private var holdsNothing: Bool {
        charged == 0 && outgoingCharged == 0 && waits.isEmpty
    }

    /// Ends a frame that was admitted on its own, so that connections which wait for memory can go first.
    func endLargeFrame() {
        guard isLarge else { return }
        isLarge = false
        loop.memory.ledger.yieldPrecedence(of: ObjectIdentifier(self))
    }

    /// Waits for room in the ledger.
    @discardableResult
    func waitForMemory() -> Bool {
        guard !isWaitingForMemory else { return false }
        isWaitingForMemory = true
        setInterest(interest.subtracting(.reading))
        loop.memoryQueue.add(self)
        return false
    }

    /// The ledger may have room again.
    func retryReading() {
        guard isWaitingForMemory, !isClosed else { return }
        isWaitingForMemory = false
        receive()
        proceed()
    }
}
