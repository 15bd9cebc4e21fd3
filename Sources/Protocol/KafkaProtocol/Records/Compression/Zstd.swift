internal import Bytes
internal import CCodecs
internal import CZstd

/// The codec zstd (RFC 8878).
enum Zstd {
    /// The base-2 logarithm of the largest accepted window: 128 MiB, which level 22 needs.
    ///
    /// Kafka has the same limit. The window's memory is touched only as output is produced.
    private static let maxWindowLog: Int32 = 27
    /// The header of a frame at the default level, after its magic number: no size, and a window of 2 MiB.
    private static let usualHeader: UInt16 = 0x0058

    static func expand(
        _ bytes: RawSpan, limit: Int, taking memory: Decompression.Memory,
        through buffer: inout ByteBuffer, drain: Decompression.Drain
    ) throws(RecordBatchError) {
        let isShared: Bool = isUsualFrame(bytes)
        let kind: zstd_spare = isShared ? ZSTD_SPARE_USUAL_WINDOW : ZSTD_SPARE_NO_WINDOW
        let spare: OpaquePointer? = unsafe OpaquePointer(zstd_exchange_spare(kind, nil))
        let context: OpaquePointer? = unsafe spare ?? ZSTD_createDCtx()
        precondition(unsafe context != nil, "zstd has no memory")
        let firstSize: Int = unsafe ZSTD_sizeof_DCtx(context)
        defer {
            // A small frame is expanded in one step, without a window, so its context is as good as new.
            let lastSize: Int = unsafe ZSTD_sizeof_DCtx(context)
            let isKept: Bool = isShared || lastSize == firstSize
            unsafe ZSTD_freeDCtx(
                isKept ? OpaquePointer(zstd_exchange_spare(kind, .init(context))) : context)
        }
        unsafe ZSTD_DCtx_reset(context, ZSTD_reset_session_only)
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

    /// Whether the bytes are one frame with the usual header.
    ///
    /// Such frames pass their context on, because the kernel would have to map and clear each new window. No other frame
    /// may have that context: its window would let a match through that reaches back too far.
    private static func isUsualFrame(_ bytes: RawSpan) -> Bool {
        guard bytes.byteCount > 6, bytes.integer(at: 4, as: UInt16.self) == usualHeader else {
            return false
        }
        return unsafe bytes.withUnsafeBytes {
            unsafe ZSTD_findFrameCompressedSize($0.baseAddress, $0.count) == $0.count
        }
    }

    static func compress(_ bytes: RawSpan, level: Int?, into buffer: inout ByteBuffer) {
        let level = min(max(level ?? 3, Int(ZSTD_minCLevel())), Int(ZSTD_maxCLevel()))
        let kind: zstd_spare = ZSTD_SPARE_COMPRESSOR
        let spare: OpaquePointer? = unsafe OpaquePointer(zstd_exchange_spare(kind, nil))
        let context: OpaquePointer? = unsafe spare ?? ZSTD_createCCtx()
        precondition(unsafe context != nil, "zstd has no memory")
        defer {
            // A new context costs more than a small input does. One that has grown beyond 256 KiB is not worth keeping.
            let size: Int = unsafe ZSTD_sizeof_CCtx(context)
            let isKept: Bool = size <= 256 << 10
            unsafe ZSTD_freeCCtx(
                isKept ? OpaquePointer(zstd_exchange_spare(kind, .init(context))) : context)
        }
        buffer.append(upTo: ZSTD_compressBound(bytes.byteCount)) { output in
            unsafe bytes.withUnsafeBytes { input in
                unsafe output.withUnsafeMutableBytes { output in
                    let count = unsafe ZSTD_compressCCtx(
                        context, output.baseAddress, output.count, input.baseAddress, input.count,
                        Int32(level))
                    precondition(ZSTD_isError(count) == 0, "zstd's bound was too small")
                    return count
                }
            }
        }
    }
}
