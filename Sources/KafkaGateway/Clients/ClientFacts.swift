import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

/// What a connection remembers of its client for DescribeClients; noting it allocates nothing after the first request.
struct ClientFacts {
    /// When the first request came, and the client id in it.
    private var first: (time: Instant, clientID: String)?
    private var produceVersion: Int16 = -1
    private var fetchVersion: Int16 = -1
    private var last: (key: ApiKey, version: Int16)?
    /// The request whose version this broker does not answer.
    var unsupported: (key: ApiKey, version: Int16)?
    /// The group whose member has last joined or sent a heartbeat here.
    private(set) var group: String?
    /// Whether this broker relays the requests; their target then describes the client.
    var isPassedOn: Bool = false
    private var throttledMs: Int64 = 0
    private var lastThrottle: Instant?

    /// Clients choose their names, so only so many bytes of each are kept.
    private static let maxNameBytes: Int = 256
    /// A client at its quota runs freely between two pauses, for up to the 11 s of a quota's window.
    private static let throttleMemoryMs: Int64 = 15_000

    mutating func note(_ header: RequestHeader, now: Instant) {
        if first == nil { first = (now, Self.cut(header.clientID ?? "")) }
        last = (header.apiKey, header.apiVersion)
        switch header.apiKey {
        case .produce: produceVersion = header.apiVersion
        case .fetch: fetchVersion = header.apiVersion
        default: break
        }
    }

    /// Whether the client has produced or fetched here.
    var hasRecords: Bool { produceVersion >= 0 || fetchVersion >= 0 }

    /// The name and the version of the latest request.
    var lastRequest: String? { last.map { "\($0.key) \($0.version)" } }

    mutating func note(group: String) { self.group = Self.cut(group) }

    mutating func noteThrottle(milliseconds: Int64, now: Instant) {
        throttledMs += milliseconds
        lastThrottle = max(lastThrottle ?? now, now).advanced(byMilliseconds: milliseconds)
    }

    func isThrottled(at now: Instant) -> Bool {
        lastThrottle.map { now.milliseconds(since: $0) < Self.throttleMemoryMs } ?? false
    }

    /// Describes the connection that has these facts, without its traffic.
    func describe(_ connection: ConnectionInfo, now: Instant) -> ClientSurvey.Connection {
        var told: ClientSurvey.Connection = ClientSurvey.Connection()
        told.user = connection.login?.hasSession == false ? "" : Self.cut(connection.principal.name)
        told.clientId = first?.clientID ?? ""
        told.software = Self.cut(connection.clientSoftwareName)
        told.softwareVersion = Self.cut(connection.clientSoftwareVersion)
        told.host = "\(connection.peerAddress.ip)"
        told.port = Int32(connection.peerAddress.port)
        told.listener = connection.listener
        told.relay = connection.relay ?? -1
        told.group = group ?? ""
        told.ageMs = first.map { now.milliseconds(since: $0.time) } ?? 0
        told.produceVersion = produceVersion
        told.fetchVersion = fetchVersion
        told.unsupported = unsupported.map { "\($0.key) \($0.version)" } ?? ""
        told.throttledMs = throttledMs
        told.isThrottled = isThrottled(at: now)
        return told
    }

    static func cut(_ name: String) -> String {
        name.utf8.count > maxNameBytes
            ? String(decoding: name.utf8.prefix(maxNameBytes), as: UTF8.self) : name
    }
}
