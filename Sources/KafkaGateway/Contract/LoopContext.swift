import Authorization
package import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
package import Configuration
package import EventLoop
package import KafkaProtocol
import LogEngine
package import OAuth
import Queues
import Relaying
import SchemaService
package import Security
package import Syscalls
package import Telemetry

/// The state that one event loop shares with the APIs that it serves.
///
/// It has the loop's own copies of the metadata image, the settings and the time. They change only between requests, so
/// a request sees one consistent state and reads it without a lock. It belongs to the loop's thread.
package final class LoopContext {
    package let broker: LocalBroker
    /// The APIs that the loop serves; whoever runs the loop sets them before the first request.
    package var table: ApiTable = .answered
    /// The fetch sessions of all loops.
    package let sessions: FetchSessions
    /// What clients have used of their quotas, over all loops.
    package let quotas: QuotaLedger
    /// The levels of the broker's logs.
    package let levels: LogLevels
    /// Where an operator is warned of what clients run into.
    package let warnings: ClientWarnings
    /// The gateway replaces it with the one of all its loops.
    package var closed: ClosedConnections = ClosedConnections()
    /// Where other threads report that an object which this loop watches has advanced.
    package let mailbox: Mailbox<LoopEvent>
    /// The latest image that was posted to this loop.
    package internal(set) var image: MetadataImage { didSet { routingVersion += 1 } }
    /// Changes with ``image`` and with ``stance``: a client may then lose the right to read a replica here.
    private(set) var routingVersion: Int = 0
    private(set) var recentlyFenced = RecentlyFenced()
    var nudges: ClientNudges
    /// This broker's rack while the cluster has topics that can be relayed; the records of those are then counted.
    private(set) var zone: String?
    /// Whether the broker has begun to take part in the cluster.
    private var hasJoined: Bool
    /// Whether ``image`` has the cluster's users and ACLs, and not only those of the node's last run.
    private(set) var hasMetadata: Bool
    /// What the broker does with its clients' requests in this turn.
    private(set) var stance: LeadershipDoubt.Stance = .serves
    /// This broker's settings in force: what it was started with, and what was changed since.
    package private(set) var configuration: BrokerConfiguration
    /// Decides what clients may do; nil where everybody may do everything.
    let authorizer: Authorizer?
    /// Whom the authorizer is asked about until ``hasMetadata``.
    let earlyAccess: EarlyAccess?
    /// Check the tokens of clients that log in by OAUTHBEARER.
    let tokens: TokenVerifiers
    /// What the loop takes of the broker's memory.
    package let memory: LoopMemory
    /// What the loop's connections share with the files of logs.
    package let descriptors: DescriptorLimit
    /// What a ``Waiting`` watches that waits for a later image.
    package let imageWatch = ImageWatch()
    /// Those to which was appended since the last ``writeAppends()``, most of them once.
    private var appended: [Replica] = []
    /// The bytes of those appends.
    private var appendedBytes = 0
    var fetchArrays: FetchArrays = FetchArrays()
    var produceArrays: Produce.Arrays = Produce.Arrays()
    /// SCRAM credentials that this loop has made.
    var derivedCredentials = SaslDerivedCredentials()
    let security: SecurityHooks
    let diagnostics: Diagnostics
    /// The faults of all loops; only ``ApiTable/withFaults`` looks at them.
    let faults: FaultTable
    /// What is being counted for DescribeClients; empty while nobody asks.
    var samples: [TrafficSample] = []
    /// Passes a survey to all loops; nil if this loop runs without a gateway.
    package var tellAllLoops: ((ClientSurvey) -> Void)?
    /// The brokers whose votes a recovery from this node has taken: the epochs of their registrations then, by id.
    let lostVoters: [Int32: Int64]
    /// Which metrics clients are to push.
    private(set) lazy var subscriptions: MetricsSubscriptions = MetricsSubscriptions()
    private(set) lazy var metricsBudget: ExpansionBudget = .ofLoop()
    /// Validates records against their schemas; it is created for the first topic that needs it.
    private(set) lazy var validator: SchemaValidator? =
        broker.service(RegistryService.self)?.validator(on: broker.core)
    /// Nil on a node that is only a controller.
    private(set) lazy var queues: QueueService? = broker.service(QueueService.self)
    private(set) lazy var relays: RelayService? = broker.service(RelayService.self)
    /// Makes the ids of new members of groups.
    var random: any RandomNumberGenerator
    /// How many appends there were, ever.
    package private(set) var appends = 0
    /// The time of this turn of the loop: what deadlines are compared with.
    package internal(set) var now: Instant
    /// Whether requests that wait are answered now, with what there is, whatever time they have left.
    package var endsWaits = false
    /// The wall clock's time at this turn, with which records are stamped.
    package internal(set) var wallTime: Timestamp

    package init(
        broker: LocalBroker, sessions: FetchSessions, quotas: QuotaLedger, levels: LogLevels,
        warnings: ClientWarnings = ClientWarnings(), tokens: TokenVerifiers = TokenVerifiers(),
        nodePrincipal: Principal? = .anonymous,
        random: any RandomNumberGenerator = SystemRandomNumberGenerator(),
        mailbox: Mailbox<LoopEvent>, image: MetadataImage,
        security: SecurityHooks = SecurityHooks(), diagnostics: Diagnostics = Diagnostics(),
        lostVoters: [Int32: Int64] = [:], faults: FaultTable = FaultTable()
    ) {
        self.faults = faults
        self.diagnostics = diagnostics
        self.lostVoters = lostVoters
        self.security = security
        self.random = random
        self.levels = levels
        self.warnings = warnings
        self.tokens = tokens
        self.broker = broker
        self.sessions = sessions
        self.quotas = quotas
        self.mailbox = mailbox
        self.image = image
        nudges = ClientNudges { broker.silence.unansweringBrokers }
        configuration = broker.core.settings.configuration(in: image)
        zone = image.usesWals ? configuration.rack : nil
        hasJoined = broker.isServing
        hasMetadata = broker.isCaughtUp(in: image)
        earlyAccess = broker.configuration.authorization.map { EarlyAccess($0, own: nodePrincipal) }
        authorizer = broker.configuration.authorization.map { Authorizer($0, warnings.log) }
        memory = LoopMemory(broker.memory, loops: Self.loops(of: broker.configuration))
        descriptors = broker.disks.descriptors.limit
        now = .now()
        wallTime = .now()
    }

    /// How many loops there are: as many as cores, where nothing else is said.
    package static func loops(of configuration: BrokerConfiguration) -> Int {
        configuration.loops > 0 ? configuration.loops : Machine.processors
    }

    /// How many nudges the loop has given, by the name of their kind.
    package var nudgeCounts: [String: Int] {
        Dictionary(
            uniqueKeysWithValues: ClientNudges.Nudge.allCases.map {
                ($0.rawValue, nudges.counts[$0] ?? 0)
            })
    }

    /// Whether clients can use the broker.
    package var isServing: Bool { hasJoined && stance != .isWithdrawn }

    /// Begins a turn of the loop.
    ///
    /// - Returns: true if the broker's stance has changed. The loop must then wake every request that waits, and try to
    ///   begin those that were held, because no image tells them of it.
    @discardableResult
    package func beginTurn(at now: Instant, _ wallTime: Timestamp) -> Bool {
        self.now = now
        self.wallTime = wallTime
        var next: LeadershipDoubt.Stance = broker.doubt.stance(at: now)
        // Nobody can lead in the place of a single broker.
        if next == .holds, image.brokers.count < 2 { next = .serves }
        guard exchange(&stance, with: next) != next else { return false }
        routingVersion += 1
        // The fetch session of a follower looks only at the partitions whose replicas have woken it.
        for replica in broker.replicas.all { replica.wakeWatchers() }
        return true
    }

    /// Whether a request may neither begin nor finish now, because the broker does not know whether it still leads.
    ///
    /// What the nodes need to find that out goes on. A relay holds nothing, because its frames must not outlast their epoch.
    package func holds(_ api: ApiKey, on connection: ConnectionInfo) -> Bool {
        guard stance == .holds, !endsWaits, !connection.isForControllers, connection.line == nil
        else { return false }
        return api == .fetch || api == .metadata
            ? !connection.isFromPeer : table.row(api)?.isForNodes == false
    }

    /// The earliest time for the timer of a request that goes on waiting; a held one may be long past its deadline.
    package var earliestRetry: Instant { now.advanced(byMilliseconds: stance == .holds ? 100 : 1) }

    /// Whether a request that waits until then must be answered now, with what there is.
    package func isDue(_ deadline: Instant) -> Bool { endsWaits || now >= deadline }

    /// Ends what depends on a connection that has ended.
    package func noteEnd(of connection: ConnectionInfo) {
        connection.line?.end()
        for sample in samples { sample.noteEnd(of: connection, now: now) }
        security.nodes.noteEnd(of: connection)
        if let client = connection.relayed { noteEnd(of: client.info) }
        if let (id, epoch) = connection.heartbeats {
            broker.fencing.connectionEnded(ofBroker: id, epoch: epoch)
        }
        if connection.hasShareSessions {
            queues?.endSessions(on: ObjectIdentifier(connection), now: now)
        }
    }

    /// Notes that a connection is not read for so much longer; its client cannot acknowledge records meanwhile.
    package func notePause(of connection: ConnectionInfo, milliseconds: Int64) {
        let connection: ConnectionInfo = connection.relayed?.info ?? connection
        if !image.quotas.isEmpty {
            connection.facts.noteThrottle(milliseconds: milliseconds, now: now)
        }
        guard connection.hasShareSessions else { return }
        queues?.extendLocks(on: ObjectIdentifier(connection), byMilliseconds: milliseconds)
    }

    /// Notes an append.
    ///
    /// ``writeAppends()`` writes it before anything is sent, so that all appends of a turn
    /// share a write and a sync.
    package func noteAppend(of byteCount: Int, to replica: Replica) {
        appends += 1
        appendedBytes += byteCount
        guard appended.last !== replica else { return }
        appended.append(replica)
    }

    /// Whether there is something to write.
    package var hasAppends: Bool { !appended.isEmpty }

    /// Whether so much was appended that it must be written before the next request begins.
    ///
    /// The ledger does not count the logs' buffers. The first limit keeps them at 4 MiB, plus the records of one request.
    /// The second is for the long turn after a pause, because a diskless backlog counts only what was written.
    package var mustWriteAppends: Bool { appended.count >= 64 || appendedBytes >= 16 << 20 }

    /// Writes what was appended, and asks for the syncs.
    ///
    /// - Returns: false where a disk refused: then no request that appended since the last call may be answered.
    package func writeAppends() -> Bool {
        if appendedBytes > 0 { broker.produced.note(appendedBytes) }
        appendedBytes = 0
        var isWritten = true
        for replica in appended {
            do throws(ReplicaError) {
                try replica.writeAppends()
            } catch {
                isWritten = false
            }
        }
        broker.syncs.wake()
        appended.removeAll(keepingCapacity: appended.capacity <= 1024)
        return isWritten
    }

    /// Takes a later image into force.
    ///
    /// Several threads post images, so an older one may arrive after a newer one. It changes nothing.
    ///
    /// - Returns: whether this broker's settings are others now.
    package func take(_ later: MetadataImage) -> Bool {
        if !hasJoined { hasJoined = broker.isServing }
        guard later.offset >= image.offset else { return false }
        let areOthers = settings(in: later) != settings(in: image)
        if hasMetadata {
            recentlyFenced.note(from: image, to: later, at: now)
            nudges.note(from: image, to: later, in: self)
        }
        image = later
        zone = later.usesWals ? configuration.rack : nil
        if !hasMetadata { hasMetadata = broker.isCaughtUp(in: later) }
        if areOthers { configuration = broker.core.settings.configuration(in: later) }
        return areOthers
    }

    /// Whether there are settings that were changed while the broker ran, now or before its last start.
    package var hasChangedSettings: Bool { !settings(in: image).allSatisfy(\.isEmpty) }

    /// Updates certificates and logins from the settings of the image; one loop does it for all.
    package func takeSecuritySettings() {
        security.take(
            image.layers(ofBroker: broker.nodeID, given: broker.configuration.layers.given))
    }

    /// What was changed for this broker, and for all, while they ran.
    private func settings(in image: MetadataImage) -> [[String: String]] {
        [image.overrides(of: .broker(broker.nodeID)), image.overrides(of: .allBrokers)]
    }
}

/// Stands for the image among what can be watched.
package final class ImageWatch: Sendable {}
