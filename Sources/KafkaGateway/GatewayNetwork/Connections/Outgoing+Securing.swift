internal import Bytes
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
        var budget = Self.maxPerTurn
        while !isEmpty {
            guard budget > 0 else { return .yielded }
            copy.removeAll()
            guard try copyNext(into: &copy) != .broken else { return .broken }
            guard let count = try session.send(copy.bytes) else { return .blocked }
            advance(count)
            budget -= count
        }
        return .done
    }
}
