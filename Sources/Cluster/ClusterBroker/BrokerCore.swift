package import Bytes
package import ClusterController
package import ClusterGroups
package import ClusterMetadata
package import ClusterPeers
import ClusterRaft
package import ClusterReplication
package import ClusterShares
package import ClusterTransactions
package import Configuration
package import KafkaMessages
package import LogEngine
import Raft
package import Scheduling
package import Syscalls
package import Telemetry

/// The state that all parts and services of a broker share: metadata, storage, replicas, coordinators, memory and time.
///
/// Parts hold the core, and the core holds none of them, so a stopped broker is freed. A part that needs another part
/// gets it in ``LocalBroker``'s initializer.
package final class BrokerCore: Sendable {
    /// What the broker was started with; ``settings`` knows what was changed since.
    package let configuration: BrokerConfiguration
    package let settings: DynamicSettings
    package let clock: @Sendable () -> Instant
    package let controller: Controller
    let quorum: RaftQuorum
    let publisher: MetadataPublisher
    package let replicas: Replicas
    package let memory: MemoryLedger
    /// Rewrites the batches that consumers fetch, if they have moved keys or end without a record.
    package let filteringQueue: WorkQueue
    /// Matches large patterns of consumers against the topics.
    let patternQueue: WorkQueue
    let storage: NodeStorage
    package let services: [any Service]
    /// Which jobs of the services may run.
    package let jobs: TableJobs
    let coordinators: Coordinators
    let fetchers: ReplicaFetchers
    let undecided: Lock<UndecidedPartitions>
    let rebuilder: ReplicaRebuilder
    let reopener: ReplicaReopener
    let deletedNames: DeletedNames
    let brokerLog: BrokerLog
    /// This node among the others.
    let member: ClusterMember
    let signal = SchedulerSignal()
    let barrier: MetadataBarrier = MetadataBarrier()
    private let wallClock: Lock<Timestamp>
    private let resolvedSettings: ResolvedSettings = ResolvedSettings()
    private let joined = Lock(false)
    private let registry = Lock<[ListenerEndpoint]>([])

    init(
        _ configuration: BrokerConfiguration, member: ClusterMember, controller: Controller,
        quorum: RaftQuorum, publisher: MetadataPublisher, resources: BrokerResources
    ) {
        self.configuration = configuration
        settings = DynamicSettings(configuration, log: resources.brokerLog.log)
        clock = quorum.clock
        self.member = member
        self.controller = controller
        self.quorum = quorum
        self.publisher = publisher
        replicas = resources.replicas
        memory = resources.memory
        patternQueue = WorkQueue(
            name: "strom-patterns", .background(threads: 1), execution: resources.execution)
        filteringQueue = WorkQueue(
            name: "strom-filter", .background(threads: 2), execution: resources.execution)
        storage = resources.storage
        services = resources.services
        jobs = resources.jobs
        coordinators = resources.coordinators
        fetchers = resources.fetchers
        undecided = resources.undecided
        rebuilder = resources.rebuilder
        reopener = resources.reopener
        deletedNames = resources.deletedNames
        brokerLog = resources.brokerLog
        wallClock = resources.wallClock
    }

    package var nodeID: Int32 { configuration.nodeID }
    package var groups: GroupCoordinator { coordinators.groups }
    package var transactions: TransactionCoordinator { coordinators.transactions }
    package var shareCoordinator: ShareCoordinator { coordinators.shares }
    package var syncs: SyncQueue { storage.syncs }
    package var alerts: NodeAlerts { brokerLog.alerts }
    var faults: ReplicaFaultLog { fetchers.context.faults }
    var doubt: LeadershipDoubt { member.doubt }
    var silence: SilenceDetector { member.silence }

    /// What the wall clock said in the last round of periodic tasks.
    package var wallTime: Timestamp { wallClock.withLock { $0 } }

    /// Sets ``wallTime``, and passes it on to the fetchers.
    func setWallTime(_ now: Timestamp) {
        wallClock.withLock { $0 = now }
        fetchers.context.tell(now)
    }

    // MARK: This incarnation

    /// The broker epoch: the number that the controller has given this incarnation.
    package var epoch: Int64 { member.epoch }

    /// The id that distinguishes this process from other runs of the same node.
    package var incarnation: Uuid { member.registration.incarnation }

    /// What this node registers as a controller once there are other nodes; nil if it is no controller.
    package var ownController: ControllerImage? { member.controller }

    /// Whether the broker has joined its cluster, and has not begun to leave.
    var hasJoined: Bool {
        get { joined.withLock { $0 } }
        set { joined.withLock { $0 = newValue } }
    }

    /// Where this process serves the schema registry, with the ports that are bound.
    package var registryEndpoints: [ListenerEndpoint] {
        get { registry.withLock { $0 } }
        set { registry.withLock { $0 = newValue } }
    }

    /// Whether clients can use the broker.
    package var isServing: Bool { hasJoined && !doubt.isWithdrawn }

    /// Whether the cluster has let this node go, with the data directories that it has.
    package var isDecommissioned: Bool {
        let own = quorum.state.withLock { $0.node.local.key.directoryUuid }
        return image.isDecommissioned(nodeID, directories: member.registration.directories + [own])
    }

    /// Whether tasks must end.
    ///
    /// Work that goes from log to log breaks off: a supervisor waits only some seconds, and each log may take the
    /// disk a while.
    package var isStopping: Bool { signal.isStopping }

    // MARK: Metadata

    /// The image in force.
    package var image: MetadataImage { publisher.image }

    /// Whether there are other nodes.
    var isClustered: Bool {
        quorum.hasOtherVoters || image.brokers.keys.contains { $0 != nodeID }
            || image.controllers.keys.contains { $0 != nodeID }
    }

    /// The replica of a partition, if this broker holds one.
    package func replica(of topic: Uuid, _ partition: Int32) -> Replica? {
        replicas.replica(of: topic, partition)
    }

    /// Returns the current settings of a topic.
    package func configuration(of topic: TopicImage) -> TopicConfiguration {
        resolvedSettings.configuration(of: topic, in: image, given: configuration)
    }

    /// How compaction runs now.
    package var cleanerConfiguration: CleanerConfiguration {
        CleanerConfiguration(image.layers(ofBroker: nodeID, given: configuration.layers.given))
    }

    /// How the balancer runs now; nil if it is off.
    package var balancing: BalanceConfiguration? {
        BalanceConfiguration(
            cluster: image.overrides(of: .allBrokers), given: configuration.layers.given)
    }

    /// How many replicas of this broker are not in their in-sync sets.
    package var replicasOutOfSync: Int {
        image.topics.all.reduce(0) { count, topic in
            count + topic.allPartitions.count { $0.isOutOfSync(nodeID) }
        }
    }

    // MARK: Other nodes

    /// Sends a request to the controller of another node, once; `completion` gets nil if there is no answer.
    package func askController<Request: RequestMessage>(
        _ request: Request, _ completion: @escaping @Sendable (Request.Response?) -> Void
    ) {
        member.ask(request, of: quorum) { completion(try? $0.get()) }
    }

    /// Sends a request to another broker, by the listener that brokers use among themselves.
    ///
    /// `done` is called once, on any thread, and must not wait. It gets nil if there is no response.
    func askBroker<Request: RequestMessage>(
        _ id: Int32, _ request: Request, over purpose: ConnectionKey.Purpose,
        minimumVersion: Int16 = 0,
        _ done: @escaping @Sendable (Request.Response?) -> Void
    ) {
        askBroker(
            id, request, over: purpose, timeoutMs: configuration.requests.timeoutMs,
            minimumVersion: minimumVersion
        ) { done(try? $0.get()) }
    }

    /// Sends a request to another broker with a time limit, and gives the reason if there is no response.
    package func askBroker<Request: RequestMessage>(
        _ id: Int32, _ request: Request, over purpose: ConnectionKey.Purpose, timeoutMs: Int64,
        minimumVersion: Int16 = 0,
        _ done: @escaping @Sendable (Result<Request.Response, PeerFailure>) -> Void
    ) {
        guard let address = address(ofBroker: id) else { return done(.failure(.unresolved)) }
        member.peers.send(
            request, over: ConnectionKey(to: .node(id), for: purpose),
            to: [address],
            timeoutMs: timeoutMs, minimumVersion: minimumVersion
        ) { result in
            done(result.map(\.response))
        }
    }

    /// Where this node reaches another broker; nil if the image lacks it.
    package func address(ofBroker id: Int32) -> PeerAddress? {
        image.brokers[id].flatMap(nodeEndpoint).map { PeerAddress(host: $0.host, port: $0.port) }
    }

    /// Makes connections with a thread of their own, for work that must not delay heartbeats; the caller stops them.
    package func makePeers(clientID: String, timer: @escaping @Sendable () -> Void = {})
        -> any PeerNetwork
    {
        member.network(clientID, timer)
    }

    /// Runs `body`, which must not wait, on the thread of the peers: after this time, or 20 ms if that is less.
    package func later(withinMs milliseconds: Int64, _ body: @escaping @Sendable () -> Void) {
        member.later(withinMs: milliseconds, body)
    }

    /// Where other brokers reach a broker: `inter.broker.listener.name`, or its first listener.
    func nodeEndpoint(of broker: BrokerImage) -> Endpoint? {
        guard let name = configuration.interBrokerListenerName else {
            return broker.endpoints.first
        }
        return broker.endpoint(named: name)
    }

    /// Asks who runs at a broker's address; `done` is called once, on any thread, within a second.
    func probe(_ broker: BrokerImage, _ done: @escaping @Sendable (ProbeAnswer) -> Void) {
        guard let endpoint = nodeEndpoint(of: broker) else { return done(.unnamed) }
        member.peers.probe(
            broker.id, at: [PeerAddress(host: endpoint.host, port: endpoint.port)],
            for: probePurpose(at: endpoint) ?? .heartbeats, done)
    }

    /// Whether a broker that runs answers ``probe(_:_:)``: Kafka answers none without authentication, and logs each one.
    func answersProbes(_ broker: BrokerImage) -> Bool {
        !broker.features.areOfKafka || nodeEndpoint(of: broker).flatMap(probePurpose) == nil
    }

    /// How to ask who runs at a broker's endpoint; nil if that is reached as the listener of the quorum is.
    func probePurpose(at endpoint: Endpoint) -> ConnectionKey.Purpose? {
        let name = configuration.quorumListenerName
        let security = SecurityProtocol.allCases.first { $0.number == endpoint.securityProtocol }
        let isOpen =
            security == .plaintext && configuration.protocols[name] ?? .plaintext == .plaintext
        return isOpen || endpoint.name == name
            ? nil : .brokerProbe(usesTLS: security?.usesTLS ?? false)
    }
}
