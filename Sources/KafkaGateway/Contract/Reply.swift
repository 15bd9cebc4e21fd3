package import Bytes
package import LogEngine

/// An encoded reply, and the parts of files that are sent in the midst of it.
package final class Reply {
    /// The frame with its length prefix, without the bytes that are sent from files.
    package let bytes: ByteBuffer
    /// Where the parts of files belong, in order.
    package let splices: [Splice]
    /// The parts of files, one for each splice.
    package let slices: [FileSlice]
    /// Header and body, for a reply without parts of files.
    package var contents: [UInt8] {
        precondition(slices.isEmpty, "a part of the reply is in a file")
        return bytes.array(in: 4..<bytes.count)
    }
    /// For how long the connection is not read afterwards (KIP-219), in milliseconds.
    package let throttleMs: Int32

    /// Bytes that go over the wire.
    package let byteCount: Int
    /// The error codes in it, and how often each.
    package let errors: [(code: Int16, count: Int)]

    /// Why the connection ends when the reply is sent; nil if it goes on.
    package internal(set) var end: ConnectionEnd?

    /// A reply without a byte, for a connection that only ends.
    static var nothing: Reply { Reply(ByteWriter(capacity: 0), slices: [], throttleMs: 0) }

    /// Ends the connection without a byte.
    static func hangUp(_ reason: ConnectionEnd) -> Reply {
        let reply: Reply = .nothing
        reply.end = reason
        return reply
    }

    /// A frame with a size that makes the client end the connection.
    static var endOfConnection: Reply {
        var writer = ByteWriter(capacity: 4)
        writer.write(-1 as Int32)
        let reply: Reply = Reply(writer, slices: [], throttleMs: 0)
        reply.end = .noAnswer
        return reply
    }

    /// Adds a length prefix to encoded bytes, such as a response from another node or a bare SASL token.
    convenience init(contents: [UInt8]) {
        var writer = ByteWriter(capacity: contents.count + 4)
        writer.write(Int32(contents.count))
        unsafe writer.write(contents.span.bytes)
        self.init(writer, slices: [], throttleMs: 0)
    }

    /// `errors` are for bytes that another broker has encoded.
    init(
        _ writer: consuming ByteWriter, slices: [FileSlice], throttleMs: Int32,
        errors: [(code: Int16, count: Int)]? = nil
    ) {
        splices = writer.splices
        precondition(
            splices.elementsEqual(slices) { $0.byteCount == $1.count },
            "a part of a file for every splice")
        byteCount = writer.totalCount
        self.errors = errors ?? writer.errors
        bytes = writer.intoBuffer()
        self.slices = slices
        self.throttleMs = throttleMs
    }
}

extension ByteBuffer {
    /// Copies some of the bytes.
    func array(in range: Range<Int>) -> [UInt8] {
        let part = bytes.extracting(range)
        return unsafe part.withUnsafeBytes { unsafe Array($0) }
    }
}
