import Bytes
import Syscalls

/// An idle connection, on which any thread may send one request.
///
/// A follower's next fetch is due on the thread that has synced its records. Waking the thread of ``Peers`` only to send
/// it would cost more than the sending. So a ``PeerConnection`` without requests lends its socket to the ``PeerInbox``.
///
/// The connection takes the socket back before it reads, writes or closes, and learns then of the request, which is
/// noted before its first byte is sent. So no response is unexpected, and each request ends once, on the peers' thread.
struct LentConnection: Sendable {
    let socket: SharedSocket
    let addresses: [PeerAddress]
    let versions: PeerVersions
    /// The number of the next request.
    let correlationID: Int32
    private(set) var sent: Sent?

    /// The request that another thread has sent, or is about to.
    struct Sent: Sendable {
        let request: PeerRequest
        let version: Int16
        let deadline: Instant
    }

    /// A connection is taken back after this time at the latest, so that its request gets a timer.
    static let maxMs: Int64 = 1000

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
            let version = request.version(offered: versions[request.apiKey])
        else { return false }
        let deadline: Instant = Instant.now().advanced(byMilliseconds: request.timeoutMs)
        sent = Sent(request: request, version: version, deadline: deadline)
        return true
    }

    /// Sends the request that was taken, without waiting.
    ///
    /// - Returns: the bytes that the socket has not accepted. The peers' thread sends them, or meets the same error.
    func send(as clientID: String) -> [UInt8] {
        guard let sent else { return [] }
        var frame: ByteBuffer = sent.request.frame(sent.version, correlationID, clientID)
        let count: Int? = try? socket.socket.send(frame.bytes)
        frame.consume(count ?? 0)
        guard !frame.isEmpty else { return [] }
        return unsafe frame.bytes.withUnsafeBytes { unsafe Array($0) }
    }
}

/// A socket that stays open while any thread has it, so that its number never names another one.
final class SharedSocket: Sendable {
    let socket: Socket

    init(_ socket: consuming Socket) { self.socket = socket }
}
