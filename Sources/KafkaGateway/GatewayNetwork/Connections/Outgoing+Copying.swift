internal import Bytes
internal import KafkaGateway
internal import LogEngine
internal import Syscalls

/// Pieces of replies that are copied into one buffer before they are sent.
extension Outgoing {
    /// How much of what is to be sent was copied.
    enum Copied {
        case all
        /// At least one byte is left.
        case part
        /// A file was shorter than the slice to be sent from it.
        case broken
    }

    /// Copies the bytes that are sent next, until the buffer is full or `isCopied` rejects a part of a file.
    func copyNext(
        into copy: inout ByteBuffer, while isCopied: (FileSlice) -> Bool = { _ in true }
    ) throws(Errno) -> Copied {
        var index = first
        var piece = piece
        var skipped = sent
        while index < replies.count, let reply = replies[index] {
            let left = reply.byteCount(ofPiece: piece) - skipped
            let count = min(left, copy.spareCount)
            if piece % 2 == 0 {
                let start = reply.memory(ofPiece: piece).lowerBound + skipped
                reply.copy(start..<start + count, to: &copy)
            } else if count > 0 {
                let slice = reply.slices[piece / 2]
                guard isCopied(slice) else { return .part }
                let before = copy.count
                try copy.append(upTo: count) { room throws(Errno) in
                    try slice.file.read(into: &room, at: slice.offset + skipped)
                }
                guard copy.count - before == count else { return .broken }
            }
            guard count == left else { return .part }
            skipped = 0
            (index, piece) = piece == reply.lastPiece ? (index + 1, 0) : (index, piece + 1)
        }
        return .all
    }
}

extension Reply {
    fileprivate func copy(_ range: Range<Int>, to copy: inout ByteBuffer) {
        Self.copy(range, of: bytes, to: &copy)
    }

    /// Takes the buffer as an argument, because a span of a class's property cannot be bound to a name.
    private static func copy(
        _ range: Range<Int>, of buffer: borrowing ByteBuffer, to copy: inout ByteBuffer
    ) {
        copy.append(buffer.bytes.extracting(range))
    }
}
