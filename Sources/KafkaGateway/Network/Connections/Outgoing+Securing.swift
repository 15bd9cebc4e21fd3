internal import Bytes
internal import KafkaGateway
internal import LogEngine
internal import Syscalls
internal import TLS

/// Replies that are encrypted on their way.
extension Outgoing {
    /// Sends as much as goes without waiting.
    ///
    /// What is sent together is copied together first, so that small replies share a TLS record.
    mutating func flush(
        into session: TLSSession, pool: inout BufferPool
    ) throws(Errno) -> Progress {
        var copy = pool.take()
        do throws(Errno) {
            let progress = try flush(into: session, copy: &copy)
            pool.give(copy)
            return progress
        } catch {
            pool.give(copy)
            throw error
        }
    }

    private mutating func flush(
        into session: TLSSession, copy: inout ByteBuffer
    ) throws(Errno) -> Progress {
        var budget = Self.mostPerTurn
        while !isEmpty {
            guard budget > 0 else { return .yielded }
            copy.removeAll()
            guard try copyNext(into: &copy) else { return .broken }
            guard let count = try session.send(copy.bytes) else { return .blocked }
            advance(count)
            budget -= count
        }
        return .done
    }

    /// Copies the bytes that are sent next, as many as there is room for.
    ///
    /// - Returns: false where a file ended before its part did.
    private func copyNext(into copy: inout ByteBuffer) throws(Errno) -> Bool {
        var (index, piece, skipped) = (first, piece, sent)
        while index < replies.count, let reply = replies[index], copy.spareCount > 0 {
            let count = min(reply.byteCount(ofPiece: piece) - skipped, copy.spareCount)
            if piece % 2 == 1 {
                let slice = reply.slices[piece / 2]
                let before = copy.count
                try copy.append(upTo: count) { room throws(Errno) in
                    try slice.file.read(into: &room, at: slice.offset + skipped)
                }
                guard copy.count - before == count else { return false }
            } else {
                let start = reply.memory(ofPiece: piece).lowerBound + skipped
                reply.copy(start..<start + count, to: &copy)
            }
            skipped += count
            guard skipped == reply.byteCount(ofPiece: piece) else { break }
            skipped = 0
            if piece == reply.lastPiece {
                index += 1
                piece = 0
            } else {
                piece += 1
            }
        }
        return true
    }
}

extension Reply {
    fileprivate func copy(_ range: Range<Int>, to copy: inout ByteBuffer) {
        Self.copy(range, of: bytes, to: &copy)
    }

    /// A span of a class's property has no name; one of an argument has.
    private static func copy(
        _ range: Range<Int>, of buffer: borrowing ByteBuffer, to copy: inout ByteBuffer
    ) {
        copy.append(buffer.bytes.extracting(range))
    }
}
