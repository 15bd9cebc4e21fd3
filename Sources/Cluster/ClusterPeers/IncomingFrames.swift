import KafkaProtocol
import Syscalls

/// The receive buffer of a connection to another node; frames are slices of it, so records are not copied.
///
/// Successive large frames reuse the same memory, because faulting in new pages would cost more than a copy.
struct IncomingFrames {
    /// What the bytes begin with.
    enum Next {
        case frame(PeerFrame)
        case incomplete
        case malformed
    }

    private var bytes: [UInt8] = []
    /// The part of them that has come and was not taken.
    private var unread = 0..<0
    /// How many small frames have come since the last large one.
    private var smallFrames = 0

    private static let decoder = FrameDecoder(maxFrameBytes: PeerFrame.limit)
    /// The size up to which a frame or a buffer counts as small; such a buffer is always kept.
    private static let small = 64 << 10
    /// A large buffer is freed after so many small frames.
    private static let framesBeforeShrinking = 100

    var capacity: Int { bytes.count }

    /// Whether the last ``fill(_:)`` has used all the room that it offered.
    var isFull: Bool { unread.upperBound == capacity }

    /// Calls `receive` to append more bytes to those that have come, and returns what it returns.
    mutating func fill(
        _ receive: (inout MutableRawSpan) throws(Errno) -> Int?
    ) throws(Errno) -> Int? {
        makeRoom()
        let end = unread.upperBound
        // If a frame still references the buffer, this write copies the buffer.
        let count = unsafe try bytes.withUnsafeMutableBufferPointer { all throws(Errno) in
            let free = unsafe UnsafeMutableRawBufferPointer(
                rebasing: UnsafeMutableRawBufferPointer(all)[end...])
            var room = unsafe MutableRawSpan(_unsafeBytes: free)
            return try receive(&room)
        }
        unread = unread.lowerBound..<end + (count ?? 0)
        return count
    }

    /// Compacts the buffer and grows it only when it is full, so that a bogus frame size allocates nothing.
    private mutating func makeRoom() {
        if unread.isEmpty, smallFrames >= Self.framesBeforeShrinking, capacity > Self.small {
            bytes = []
        }
        if unread.lowerBound > 0 {
            if !unread.isEmpty {
                bytes.replaceSubrange(..<unread.count, with: Array(bytes[unread]))
            }
            unread = 0..<unread.count
        }
        guard unread.count == capacity else { return }
        bytes += repeatElement(0, count: max(capacity / 2, 4 << 10))
    }

    /// Takes the first frame.
    mutating func next() -> Next {
        switch Self.decoder.next(in: unsafe bytes.span.bytes.extracting(unread)) {
        case .incomplete: return .incomplete
        case .refused: return .malformed
        case .frame(let range):
            let start = unread.lowerBound
            unread = start + range.upperBound..<unread.upperBound
            smallFrames = range.count < Self.small ? smallFrames + 1 : 0
            return .frame(PeerFrame(bytes: bytes[start + range.lowerBound..<unread.lowerBound]))
        }
    }
}
