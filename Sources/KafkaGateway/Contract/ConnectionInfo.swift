import Authorization
import Bytes
import ClusterCoordination
import Configuration
import LogEngine
import Relaying
package import Security
package import Syscalls

/// Who is at the other end of a connection, and by which way it came.
package final class ConnectionInfo {
    /// The listener's name, such as `PLAINTEXT`.
    package let listener: String
    /// Whether the client has closed its end.
    ///
    /// What it has sent is still served, but writes and ends no transaction. The client may be in its next one by now, and
    /// nothing in the request would say so if that has the same epoch.
    package var hasEnded: Bool = false
    /// The address by which the client reached this broker.
    package let localAddress: SocketAddress
    package let peerAddress: SocketAddress
    /// The port at which the client reaches this broker as `localhost`, because it runs on the host of the
    /// broker's container.
    package let publishedPort: UInt16?
    /// Whether the listener is one of `controller.listener.names`.
    package let isForControllers: Bool
    /// How far the client has logged in; nil if the listener requires no authentication.
    package let login: SaslLogin?
    /// Who makes the requests of this connection.
    package var principal: Principal {
        get { requester.principal }
        set { requester.principal = newValue }
    }
    /// The principal and its address, as the authorizer is asked about them.
    var requester: Requester
    /// The broker that sends its heartbeats here, and its epoch.
    package var heartbeats: (broker: Int32, epoch: Int64)?
    /// Whether the client has logged in with a delegation token.
    package var usesToken = false
    /// Whether the client is connected to another broker, which has forwarded its request (KIP-590).
    package var isForwarded = false
    /// What the client has asked for in the id of its first request.
    var route: ClientRoute?
    /// At a relay: passes the requests on to another broker.
    let line: RelayLine?
    /// At a target: the client whose requests a relay sends over this connection.
    var relayed: RelayedClient?
    /// For such a client: its relay, and how its latest request has come.
    package internal(set) var relay: Int32?
    var relayedWay: ZoneTraffic.Way?
    /// Longer slices than its latest fetch has got, which go to the store so that its next fetches need not wait.
    var readAhead: [FileSlice] = []
    /// Limits the records of a reply, for a relay that must keep them in memory.
    var maxRecordBytes: Int = .max
    /// Charges the time spent sending responses to the client's `request_percentage` quota, if it has one.
    package var meter: TimeMeter?
    /// The clients that push their metrics over this connection.
    var instances: [ClientInstance] = []
    private(set) lazy var metricsBudget: ExpansionBudget = .ofConnection()
    var facts: ClientFacts = ClientFacts()
    /// Whether it is in ``NodeLogins``.
    var followsMetadata: Bool = false
    /// Whether it serves calls of the HTTP API.
    private(set) var isForHttp: Bool = false
    /// When the first heartbeat of a classic group's member came over this connection.
    var firstHeartbeat: Instant?
    /// Whether it has had a FindCoordinator request.
    var hasSoughtCoordinator: Bool = false
    /// Whether share sessions may use this connection.
    var hasShareSessions = false
    /// Until when its share fetches get no records, because earlier ones have exceeded the quota.
    var shareQuotaEnd: Instant?
    /// The bound of that quota; a higher one ends the delay.
    var shareQuotaBound: Double = 0
    var producerLimits: ProducerLimits = ProducerLimits()
    /// When a misplaced key of a rescaled topic last sent its client for metadata, and how many partitions there were.
    var redirections: [Uuid: (count: Int, time: Instant)] = [:]
    /// The producer whose transaction a switch has failed, in the epoch that it must give up.
    var refusedProducer: ProducerIdentity?
    /// The round of ``ClientNudges`` in which it has begun, or has last had its turn.
    var nudgedRound: Int = 0
    /// Whether the first batch that it has appended had a sequence number; nil before that.
    var isIdempotent: Bool?
    /// How many earlier requests were waiting when the present one began.
    package var waitCount: Int = 0
    /// The fetch session of the follower that replicates over this connection.
    var copied: CopiedPartitions?
    /// With `--testing`: what the faults make of the request that is to begin, and where its fetches are noted.
    var faultChoice: FaultChoice?
    var fetching: FetchingConnections.Ticket?
    /// The partitions of the consumer's last fetch, between two fetches.
    var fetched: FetchedPartitions?
    /// What the next fetch will watch if it names the same partitions.
    package var nextWatched: [ObjectIdentifier]? { fetched?.watched }
    /// What the client's ApiVersions said of itself (KIP-511); empty before.
    package var clientSoftwareName = "" { didSet { recognizeLibrary() } }
    private(set) var library: ClientLibrary?
    /// What the client's ApiVersions said of itself (KIP-511); empty before.
    package var clientSoftwareVersion = "" { didSet { recognizeLibrary() } }

    package init(
        listener: String, localAddress: SocketAddress, peerAddress: SocketAddress,
        publishedPort: UInt16? = nil, isForControllers: Bool = false, login: SaslLogin? = nil,
        relayingTo target: Int32? = nil
    ) {
        line = target.map(RelayLine.init)
        self.listener = listener
        self.localAddress = localAddress
        self.peerAddress = peerAddress
        requester = Requester(at: peerAddress.ip)
        self.publishedPort = publishedPort
        self.isForControllers = isForControllers
        self.login = login
    }

    private func recognizeLibrary() {
        library = ClientLibrary(software: clientSoftwareName, version: clientSoftwareVersion)
        producerLimits = ProducerLimits(of: library)
    }

    /// Makes later requests act as a client of the HTTP API, which, like a token's bearer, cannot
    /// obtain delegation tokens.
    package func act(for principal: Principal, at address: IPAddress) {
        requester = Requester(principal, at: address)
        usesToken = true
        isForHttp = true
    }
}
