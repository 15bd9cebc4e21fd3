internal import Bytes

/// Buffers of a loop that no connection needs at the moment.
///
/// A connection has a buffer only while it holds part of a frame; one that is idle has none.
struct BufferPool: ~Copyable {
    /// Memory for one read, which is what nearly all buffers are.
    static let readSize = 64 << 10

    /// The one buffer that nearly every read makes use of.
    private var spare: ByteBuffer?
    private var large: [Box] = []
    /// Bytes of the large buffers here.
    private(set) var largeBytes = 0
    /// The lowest number of large buffers in the pool since the last ``trim()``; that many were never needed.
    private var unneeded = 0

    /// The limit of the bytes in the pool's large buffers.
    private let maxLargeBytes: Int

    /// A pool of a loop that may keep so many bytes of large buffers.
    init(maxLargeBytes: Int) {
        self.maxLargeBytes = maxLargeBytes
    }

    /// An array holds no noncopyable values: each is in a box.
    private final class Box {
        var buffer: ByteBuffer?

        init(_ buffer: consuming ByteBuffer) {
            self.buffer = consume buffer
        }
    }

    /// Whether the pool has no large buffer.
    var isEmpty: Bool {
        large.isEmpty
    }

    /// A buffer for one read.
    mutating func take() -> ByteBuffer {
        spare.take() ?? ByteBuffer(capacity: Self.readSize)
    }

    /// Returns a buffer of at least this size, if the pool has one.
    mutating func takeLarge(_ byteCount: Int) -> ByteBuffer? {
        guard let index = large.lastIndex(where: { ($0.buffer?.capacity ?? 0) >= byteCount })
        else { return nil }
        let box = large.remove(at: index)
        unneeded = min(unneeded, large.count)
        guard let buffer = box.buffer.take() else { return nil }
        largeBytes -= buffer.capacity
        return buffer
    }

    /// Takes a buffer back; its contents are dropped, and it is freed if the pool is full.
    mutating func give(_ buffer: consuming ByteBuffer) {
        buffer.removeAll()
        let capacity = buffer.capacity
        if capacity == Self.readSize {
            spare = consume buffer
        } else if capacity > Self.readSize, largeBytes + capacity <= maxLargeBytes {
            largeBytes += capacity
            large.append(Box(buffer))
        }
    }

    /// Lets go of all large buffers.
    mutating func removeLarge() {
        large = []
        largeBytes = 0
        unneeded = 0
    }

    /// Lets go of the large buffers that nobody took since the last time.
    ///
    /// - Returns: whether there were any.
    mutating func trim() -> Bool {
        guard !large.isEmpty else { return false }
        defer { unneeded = large.count }
        guard unneeded > 0 else { return false }
        for box in large.prefix(unneeded) {
            largeBytes -= box.buffer?.capacity ?? 0
        }
        large.removeFirst(min(unneeded, large.count))
        return true
    }
}
