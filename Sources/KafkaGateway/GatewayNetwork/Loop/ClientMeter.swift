internal import Syscalls

/// The usage statistics of one client, which is a pair of client id and IP address.
package struct ClientFigures: Sendable {
    package internal(set) var requests = 0
    package internal(set) var requestBytes = 0
    package internal(set) var replyBytes = 0
    /// The loops' time that its requests took, in nanoseconds.
    package internal(set) var nanoseconds: Int64 = 0
    /// The loops' time, halved every minute, so that it measures recent load.
    package internal(set) var recentNanoseconds: Int64 = 0
    /// For how long it was throttled, in milliseconds.
    package internal(set) var throttledMs: Int64 = 0

    mutating func add(_ other: ClientFigures) {
        requests += other.requests
        requestBytes += other.requestBytes
        replyBytes += other.replyBytes
        nanoseconds += other.nanoseconds
        recentNanoseconds += other.recentNanoseconds
        throttledMs += other.throttledMs
    }
}

/// The figures of a client on one loop.
///
/// Each connection keeps a reference to this object, which saves a dictionary lookup per request.
final class ClientUse {
    /// The client id as encoded in a request.
    fileprivate let id: [UInt8]
    /// Whether the meter has evicted this entry, so that connections must drop their reference.
    fileprivate var isForgotten = false
    private var figures = ClientFigures()
    private var minute: Int64 = 0

    fileprivate init(id: [UInt8]) {
        self.id = id
    }

    /// The figures as they are now.
    func figures(at now: Instant) -> ClientFigures {
        var figures = figures
        figures.recentNanoseconds >>= min(max(now.minute - minute, 0), 63)
        return figures
    }

    func serve(byteCount: Int, from start: Instant, to end: Instant) {
        let nanoseconds = end.nanoseconds - start.nanoseconds
        figures = figures(at: end)
        minute = end.minute
        figures.requests += 1
        figures.requestBytes += byteCount
        figures.nanoseconds += nanoseconds
        figures.recentNanoseconds += nanoseconds
    }

    func answer(byteCount: Int) { figures.replyBytes += byteCount }

    func throttle(milliseconds: Int32) { figures.throttledMs += Int64(milliseconds) }
}

/// What the meters know of a connection.
final class MeteredConnection {
    let address: IPAddress
    /// The statistics of the client id in the connection's latest request.
    var use: ClientUse?

    init(from address: IPAddress) {
        self.address = address
    }
}

extension Instant {
    fileprivate var minute: Int64 { nanoseconds / 60_000_000_000 }
}

/// Counts what each client uses of one loop.
///
/// Clients choose their ids, so the table is bounded. The clients with the least recent load are evicted, and start
/// from zero if they return.
struct ClientMeter {
    private var uses: [GatewayReport.Client: ClientUse] = [:]

    /// Bounds the memory, since clients choose their ids; at the limit the less busy half is forgotten.
    static let limit = 1000
    /// Longer client ids are truncated.
    private static let maxIDLength = 128

    /// Returns the statistics of the client that has sent a request, and creates them if needed.
    mutating func use(
        of frame: RawSpan, on connection: MeteredConnection, at now: Instant
    ) -> ClientUse {
        let id = frame.extracting(frame.clientIDRange).extracting(first: Self.maxIDLength)
        if let known = connection.use, !known.isForgotten, id.hasBytes(known.id) { return known }
        let bytes = unsafe id.withUnsafeBytes { unsafe Array($0) }
        let client = GatewayReport.Client(
            id: String(decoding: bytes, as: UTF8.self), address: "\(connection.address)")
        let use = uses[client] ?? ClientUse(id: bytes)
        connection.use = use
        guard uses[client] == nil else { return use }
        if uses.count >= Self.limit { forgetHalf(at: now) }
        uses[client] = use
        return use
    }

    private mutating func forgetHalf(at now: Instant) {
        let kept = busiest(Self.limit / 2, at: now)
        for (client, use) in uses where kept[client] == nil {
            use.isForgotten = true
            uses[client] = nil
        }
    }

    /// Returns a limited number of clients: those that have kept the loop busiest lately.
    func busiest(_ count: Int, at now: Instant) -> [GatewayReport.Client: ClientFigures] {
        let figures = uses.mapValues { $0.figures(at: now) }
        guard figures.count > count else { return figures }
        let ranked = figures.sorted { $0.value.recentNanoseconds > $1.value.recentNanoseconds }
        return Dictionary(uniqueKeysWithValues: ranked.prefix(count).map { ($0.key, $0.value) })
    }
}

extension RawSpan {
    /// The position of the client id in a request; empty if there is none.
    fileprivate var clientIDRange: Range<Int> {
        // The API key, version and correlation id take 8 bytes, and the length of the client id takes 2.
        guard byteCount >= 10 else { return 0..<0 }
        let length = Int16(bigEndian: unsafe unsafeLoadUnaligned(fromByteOffset: 8, as: Int16.self))
        return 10..<min(10 + max(Int(length), 0), byteCount)
    }

    fileprivate func hasBytes(_ others: [UInt8]) -> Bool {
        guard byteCount == others.count else { return false }
        return unsafe withUnsafeBytes { unsafe $0.elementsEqual(others) }
    }
}
