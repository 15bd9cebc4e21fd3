internal import Bytes
internal import CCodecs
internal import CZstd

/// The codec zstd (RFC 8878).
enum Zstd {
    /// The base-2 logarithm of the largest accepted window: 128 MiB, which level 22 needs.
    ///
    /// Kafka has the same limit. The window's memory is touched only as output is produced.
    private static let maxWindowLog: Int32 = 27
    /// The last context is kept up to this size, because the kernel would have to map and clear each new window.
    ///
    /// The default level needs 2.5 MiB, of which only a batch's size is touched.
    private static let maxSpareByteCount: Int = 3 << 20

    static func expand(
        _ bytes: RawSpan, limit: Int, taking memory: Decompression.Memory,
        through buffer: inout ByteBuffer, drain: Decompression.Drain
    ) throws(RecordBatchError) {
        let context: OpaquePointer = unsafe takeContext()
        defer { unsafe release(context) }
        unsafe ZSTD_DCtx_setParameter(context, ZSTD_d_windowLogMax, maxWindowLog)
        try unsafe Decompression.stream(
            bytes, limit: limit, window: ZSTD_sizeof_DCtx(context), taking: memory,
            through: &buffer, drain: drain
        ) {
            input, output in
            var source = unsafe ZSTD_inBuffer(src: input.baseAddress, size: input.count, pos: 0)
            var target = unsafe ZSTD_outBuffer(dst: output.baseAddress, size: output.count, pos: 0)
            let hint = unsafe ZSTD_decompressStream(context, &target, &source)
            guard ZSTD_isError(hint) == 0 else { return nil }
            return unsafe Decompression.Progress(
                consumed: source.pos, produced: target.pos, isAtFrameEnd: hint == 0)
        }
    }

    private static func takeContext() -> OpaquePointer {
        let spare: OpaquePointer? = unsafe OpaquePointer(zstd_exchange_spare(nil))
        guard let context = unsafe spare ?? ZSTD_createDCtx() else {
            preconditionFailure("zstd has no memory")
        }
        unsafe ZSTD_DCtx_reset(context, ZSTD_reset_session_only)
        return unsafe context
    }

    private static func release(_ context: OpaquePointer) {
        let isKept: Bool = unsafe ZSTD_sizeof_DCtx(context) <= maxSpareByteCount
        unsafe ZSTD_freeDCtx(
            isKept ? OpaquePointer(zstd_exchange_spare(.init(context))) : context)
    }

    static func compress(_ bytes: RawSpan, level: Int?, into buffer: inout ByteBuffer) {
        let level = min(max(level ?? 3, Int(ZSTD_minCLevel())), Int(ZSTD_maxCLevel()))
        buffer.append(upTo: ZSTD_compressBound(bytes.byteCount)) { output in
            unsafe bytes.withUnsafeBytes { input in
                unsafe output.withUnsafeMutableBytes { output in
                    let count = unsafe ZSTD_compress(
                        output.baseAddress, output.count, input.baseAddress, input.count,
                        Int32(level))
                    precondition(ZSTD_isError(count) == 0, "zstd's bound was too small")
                    return count
                }
            }
        }
    }
}
