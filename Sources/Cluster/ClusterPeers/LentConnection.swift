import Bytes
import Syscalls

/// An idle connection, on which any thread may send one request.
///
/// A follower's next fetch is due on the thread that has synced its records. Waking the thread of ``Peers`` only to send
/// it would cost more than the sending. So a ``PeerConnection`` without requests lends its socket to the ``PeerInbox``.
///
/// The connection takes the socket back before it takes a response or a request, and before it closes. It learns then
/// of the request, which is noted before its first byte is sent. So no response is unexpected, and each request ends
/// once, on the peers' thread.
///
/// The borrower may still be writing at that time. But no second writer joins it: a new request closes a connection that
/// awaits a response, and a connection with TLS, whose reads may write, is never lent.
struct LentConnection: Sendable {
    let socket: SharedSocket
    let addresses: [PeerAddress]
    let versions: PeerVersions
    /// The number of the next request.
    let correlationID: Int32
    /// The request that another thread has sent, or is about to.
    private(set) var sent: PeerRequest.Sent?

    /// A connection is taken back after this time at the latest, so that its request can time out.
    static let maxMs: Int64 = 1000
    /// The memory of a larger frame is not kept; such a fetch names thousands of partitions.
    private static let maxSpareBytes: Int = 64 << 10

    init(
        _ socket: SharedSocket, to addresses: [PeerAddress], versions: PeerVersions,
        correlationID: Int32
    ) {
        self.socket = socket
        self.addresses = addresses
        self.versions = versions
        self.correlationID = correlationID
    }

    /// Notes the request that the caller is going to send.
    ///
    /// - Returns: false if the peers' thread must deal with it.
    mutating func take(_ request: PeerRequest, to addresses: [PeerAddress]) -> Bool {
        guard sent == nil, addresses == self.addresses, request.timeoutMs >= Self.maxMs,
            let version = request.version(among: versions)
        else { return false }
        let deadline: Instant = Instant.now().advanced(byMilliseconds: request.timeoutMs)
        sent = PeerRequest.Sent(
            completion: request.completion, correlationID: correlationID, version: version,
            deadline: deadline)
        return true
    }

    /// Sends the request that was taken, without waiting.
    ///
    /// - Returns: the bytes that the socket has not accepted. The peers' thread sends them, or meets the same error.
    func send(_ request: PeerRequest, clientID: String) -> [UInt8] {
        guard let sent else { return [] }
        var frame: ByteBuffer = ByteBuffer()
        socket.spare.withLock { swap(&$0, &frame) }
        request.write(as: sent, clientID: clientID, to: &frame)
        let count: Int? = try? socket.socket.send(frame.bytes)
        frame.consume(count ?? 0)
        guard frame.isEmpty else { return unsafe frame.bytes.withUnsafeBytes { unsafe Array($0) } }
        if frame.capacity <= Self.maxSpareBytes { socket.spare.withLock { swap(&$0, &frame) } }
        return []
    }
}

/// A socket that stays open while any thread has it, so that its number never names another one.
final class SharedSocket: Sendable {
    let socket: Socket
    /// The memory of the last borrower's frame, for the next one.
    fileprivate let spare: Lock<ByteBuffer> = Lock(ByteBuffer())

    init(_ socket: consuming Socket) { self.socket = socket }
}
