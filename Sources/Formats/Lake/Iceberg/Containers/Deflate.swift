internal import CZlib

/// The blocks of an Avro file: RFC 1951 without a header or a checksum.
enum Deflate {
    private static let windowBits: Int32 = -15

    static func compressed(_ bytes: [UInt8]) -> [UInt8] {
        // zlib notes the address of the stream: it must not move.
        let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
        unsafe stream.initialize(to: z_stream())
        defer { unsafe stream.deallocate() }
        let status = unsafe deflateInit2_(
            stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, windowBits, 8, Z_DEFAULT_STRATEGY,
            ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        precondition(status == Z_OK, "zlib has no memory, or is of another version")
        defer { unsafe deflateEnd(stream) }
        let result = unsafe pump(bytes, through: stream, limit: .max) {
            unsafe deflate(stream, Z_FINISH)
        }
        guard let result else { preconditionFailure("zlib cannot compress") }
        return result
    }

    /// Decompresses a block; nil if it is damaged, or expands to more than `limit` bytes.
    static func expanded(_ bytes: [UInt8], limit: Int) -> [UInt8]? {
        let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
        unsafe stream.initialize(to: z_stream())
        defer { unsafe stream.deallocate() }
        let status = unsafe inflateInit2_(
            stream, windowBits, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        precondition(status == Z_OK, "zlib has no memory, or is of another version")
        defer { unsafe inflateEnd(stream) }
        return unsafe pump(bytes, through: stream, limit: limit) {
            unsafe inflate(stream, Z_NO_FLUSH)
        }
    }

    private static func pump(
        _ bytes: [UInt8], through stream: UnsafeMutablePointer<z_stream>, limit: Int,
        step: () -> Int32
    ) -> [UInt8]? {
        unsafe bytes.withUnsafeBufferPointer { input in
            // zlib does not write to its input; its header just does not say so.
            unsafe stream.pointee.next_in = UnsafeMutablePointer(mutating: input.baseAddress)
            unsafe stream.pointee.avail_in = UInt32(input.count)
            var result: [UInt8] = []
            var status: Int32 = Z_OK
            while status == Z_OK, result.count <= limit {
                result += unsafe [UInt8](unsafeUninitializedCapacity: 32 << 10) { output, count in
                    unsafe stream.pointee.next_out = output.baseAddress
                    unsafe stream.pointee.avail_out = UInt32(output.count)
                    status = step()
                    count = unsafe output.count - Int(stream.pointee.avail_out)
                }
            }
            return status == Z_STREAM_END && result.count <= limit ? result : nil
        }
    }
}
