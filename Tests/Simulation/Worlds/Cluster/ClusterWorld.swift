internal import Bytes
internal import ClusterBroker
internal import LogEngine
internal import QuorumSimulation
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls
internal import Telemetry

/// A cluster of whole brokers in one thread: their quorum, controllers, logs and snapshots are those of
/// production; disks, clocks and the network follow a seed.
///
/// - `ClusterStage`: the order of events, the network and the clocks
/// - `SimulatedProcess`, `Network`: requests of clients and nodes, through the gateway of a broker
/// - `ClusterWorld+Clients`: changes of metadata
/// - `ClusterWorld+Records`: producers and readers
/// - `ClusterWorld+RenewedTopic`: a topic that is deleted and created again
/// - `ClusterWorld+Transactions`: transactional producers; a ``MarkerWorld`` has only these
/// - `ClusterWorld+Groups`: members of groups
/// - `ClusterWorld+Queues`: a share group
/// - `ClusterWorld+Keys`: a compacted topic
/// - `ClusterWorld+Schemas`: clients of the schema registry
/// - `ClusterWorld+Lake`: the tables of topics
/// - `ClusterWorld+Balance`: automatic balancing
/// - `ClusterWorld+Tier`: the object store
/// - `Diskless`: write-ahead logs and metadata in that store, wiped disks, rival controllers
/// - `ClusterWorld+Zones`, `Zones`: relayed clients
/// - `ClusterWorld+Machines`, `ClusterNode`: addresses, and the start and the stop of processes
/// - `ClusterWorld+Faults`: what befalls the nodes
/// - `ClusterWorld+Clocks`, `ClusterWorld+Disks`: wrong clocks, full disks, damaged files
/// - `ClusterWorld+Refusals`: calls that disks refuse
/// - `ClusterWorld+LateMetadata`: nodes that hear of changes late
/// - `Pauses`: one silent or slow machine at a time
/// - `ClusterWorld+Voters`: changes of the voters
/// - `Operator`: procedures of the manual, with every other seed
/// - `ClusterWorld+Health`, `ClusterWorld+Settling`: what returns when the faults end
/// - `Checkers`: what must hold
package final class ClusterWorld: SeededWorld {
    let stage: ClusterStage
    let settings: ClusterSettings
    var machines: [ClusterNode] = []
    /// How many addresses were given out.
    var addressCount: UInt16 = 0
    private let plan: [Operator.Procedure]
    var losses = PossibleLosses()
    /// Whether faults were possible since the cluster last recovered.
    var hadFaults = false
    var random: SeededGenerator
    var checkers = ClusterCheckers()
    /// Nil unless a ``PauseWorld`` has begun a fault.
    var earlyChanges: EarlyChanges?
    let rates: FaultRates
    let minInsyncReplicas: Int
    /// What has happened, oldest first.
    package internal(set) var trace: [String] = []
    private var nextUpkeep: Int64 = 0
    /// How many topics clients have asked for.
    var topicCount = 0
    /// A file was damaged; at most one is.
    var hasDamagedFile = false
    /// Chooses the calls that disks refuse, with some seeds.
    var refusals: SeededGenerator?
    /// Chooses the nodes whose metadata is late, with some seeds.
    var lateness: SeededGenerator?
    var clients: RecordClients?
    var committer: SimulatedCommitter?
    let hasRenewedTopic: Bool
    /// The clients of the topic that is created again and again; nil while it is deleted.
    var renewed: RecordClients?
    var renewedIDs: Set<Uuid> = []
    /// The earlier topics of that name.
    var deletedTopics: [SharedTopic] = []
    /// Where the topic of ``clients`` keeps its closed segments, with some seeds.
    let store: SimulatedStore?
    let journal: Journal.Limits?
    let hasKeys: Bool
    var keys: (topic: SharedTopic, writer: SimulatedKeyWriter)?
    /// By partition, if a keyed topic has unclean elections.
    var electionLosses: [ElectionLosses] = []
    let hasGroups: Bool
    var groups: GroupClients?
    let hasQueues: Bool
    var queue: QueueClients?
    var hasTransactions: Bool
    var transactions: TransactionClients?
    /// The producer ids that brokers have given.
    var producerIDs: Set<Int64> = []
    let schemas: Schemas?
    /// Where tables lie: in ``store``, if there is one.
    let lake: SimulatedStore?
    let lakeFormats: String
    /// Nil unless all topics are diskless.
    let diskless: DisklessCluster?

    /// With `hasRegistry` clients also register schemas, and no operator works, whose acts may lose all copies of a log.
    ///
    /// With `hasLake` the topics of producers and of transactions are tables; with `hasQueues` a share group reads them.
    /// With `hasBalancer` the balancer takes the operator's place.
    /// One that `isSmall` has three nodes, short time-outs and no operator.
    /// With `hasPauses` the caller causes all faults. One that `isHeldBack` has nodes and the level of version 0.5.0.
    package init(
        seed: UInt64, hasRegistry: Bool = false, hasLake: Bool = false, hasQueues: Bool = false,
        hasBalancer: Bool = false, isSmall: Bool = false, isDiskless: Bool = false,
        hasZones: Bool = false, hasPauses: Bool = false, isHeldBack: Bool = false,
        hasSeparateController: Bool = false
    ) throws {
        self.hasQueues = hasQueues
        schemas = hasRegistry ? Schemas((0, [:])) : nil
        random = SeededGenerator(seed: seed)
        let diskless = isDiskless ? DisklessCluster(seed: random.next()) : nil
        self.diskless = diskless
        let brokerCount: Int =
            hasBalancer ? 5 : isSmall ? diskless?.nodeCount ?? 3 : random.pick([3, 3, 5])
        let count: Int = brokerCount + (hasSeparateController ? 1 : 0)
        plan = hasRegistry || hasBalancer || isSmall || hasPauses ? [] : Operator.plan(of: seed)
        // A procedure may need another machine.
        stage = ClusterStage(
            nodes: count + plan.count + (diskless?.rivalsLeft ?? 0), seed: random.next(),
            relays: hasZones ? RelayChecker(reportingTo: checkers.records) : nil)
        rates = FaultRates(&random, risksVoters: plan.isEmpty && !isSmall && !hasPauses)
        minInsyncReplicas = random.pick([1, 2])
        var workload = SeededGenerator(seed: ~seed)
        hasTransactions = workload.happens(isDiskless ? 0.6 : 0.3) || hasLake || hasQueues
        hasGroups = workload.happens(0.3) && !hasZones
        hasRenewedTopic = workload.happens(0.3) && !hasZones
        let store =
            workload.happens(0.4) || isDiskless ? SimulatedStore(seed: workload.next()) : nil
        self.store = store
        lake = hasLake ? store ?? SimulatedStore(seed: seed) : nil
        lakeFormats = seed % 5 == 2 ? "delta,hudi,paimon" : "iceberg"
        journal = Journal.Limits(forSeed: seed)
        hasKeys = workload.happens(0.3) && !hasZones
        refusals = workload.happens(0.3) ? workload : nil
        lateness = workload.happens(hasQueues ? 0.7 : 0.3) ? workload : nil
        var settings = ClusterSettings(founders: count, hasStore: store != nil, &random)
        if !plan.isEmpty, random.happens(0.8) { settings.shortenTimeouts() }
        if isSmall { settings.shortenTimeouts() }
        if hasLake, store == nil { settings.nameLake() }
        if let diskless { settings.doWithoutDisks(hasArchive: diskless.hasArchive) }
        if hasQueues { settings.shortenLocks() }
        if hasPauses { settings.keepLeaders() }
        if isHeldBack { settings.holdBack() }
        if hasSeparateController { settings.separateController() }
        settings.hasZones = hasZones
        if hasBalancer {
            settings.balanceQuickly()
            checkers.balance = BalancedPartitions()
        }
        self.settings = settings
        let hasSeveral = plan.contains { $0.needsSeveralDirectories } || random.happens(0.2)
        driftClocks()
        for id in 1...Int32(count) {
            let disks = (0..<(hasSeveral ? 2 : 1)).map { _ in SimulatedDisk(seed: random.next()) }
            let node = addMachine(id: id, disks: disks)
            node.isMember = true
            node.isKeptOff = false
            node.hasLastRelease = isHeldBack && random.happens(0.5)
        }
        for node in nodes { try start(node) }
    }

    deinit {
        for node in machines { node.end() }
        stage.clear()
    }

    package var eventCounts: [String: Int] { stage.relays?.eventCounts ?? [:] }

    func note(_ line: String) {
        trace.append("\(trace.count) \(stage.now / 1_000) ms: \(line)")
    }

    package func run(steps: Int) throws {
        try takeSteps(plan.isEmpty ? steps : steps / 5)
        if !plan.isEmpty { try Operator(of: self, plan: plan, seed: random.next()).work() }
        try settle()
    }

    /// Lets clients work and faults happen.
    func takeSteps(_ count: Int) throws {
        hadFaults = true
        for _ in 0..<count {
            try pass(random.number(in: 10..<600))
            try takeStep()
        }
    }

    /// Runs the simulation for some milliseconds.
    func pass(_ milliseconds: Int) throws {
        let end = stage.now + Int64(milliseconds) * 1_000
        while stage.now < end {
            let next = min(end, nextUpkeep)
            while let event = stage.state.withLock({ $0.schedule.next(until: next) }) {
                try handle(event)
            }
            guard stage.now >= nextUpkeep else { continue }
            nextUpkeep = stage.now + 100_000
            for node in machines { try keepUp(node) }
        }
    }

    // MARK: Upkeep

    /// Does what the threads of a broker do now and then; starts a node that is down.
    private func keepUp(_ node: ClusterNode) throws {
        guard node.isRunning else {
            return !node.isKeptOff && node.restartsAt <= stage.now ? try start(node) : ()
        }
        guard node.missed == nil else { return }
        if let life = node.life {
            if let failure = life.broker.failure { return try end(node, because: "\(failure)") }
            life.broker.scheduler.noteRunning(at: life.now)
            life.broker.scheduler.tick(now: life.now, wallTime: life.wallTime)
            if random.happens(0.2) {
                _ = life.broker.cleaner.compact(now: life.now, wallTime: life.wallTime)
            }
            let neglected = life.broker.alerts.all(of: .neglectedReplica)
            try hold("WK2", neglected.isEmpty, "\(neglected.map(\.problem))")
            try diskless?.checker.noteLeaders(at: life)
            try follow(node, life)
        }
        try advance(node)
    }

    // MARK: Events

    func handle(_ event: ClusterStage.Event) throws {
        guard !event.isAtClient else {
            event.otherwise()
            return try checkers.records.throwBreach()
        }
        let node = machines[event.node]
        guard let life = node.life else {
            return event.life == nil ? event.otherwise() : ()
        }
        guard event.life == nil || event.life == life.number else { return }
        guard node.missed == nil else {
            node.missed?.append(event)
            return
        }
        event.body(life)
        try follow(node, life)
    }

    /// Does what follows from any event at a node, and checks the node.
    func follow(_ node: ClusterNode, _ life: SimulatedProcess) throws {
        guard !life.isDown else { return stop(node) }
        noteUnconfirmedGroups(at: life)
        life.planTurn()
        life.planMarkers()
        try checkers.check(life)
        try earlyChanges?.check(life.broker.image, at: stage.now)
        if earlyChanges != nil { try Leases.check(machines) }
        try diskless?.checker.noteImage(of: life)
        for losses in electionLosses {
            losses.watch(life)
            try losses.checkCount(at: life)
        }
        for topic in recordTopics { checkers.records.check(topic, at: life, store) }
        for topic in deletedTopics { checkers.records.noteCopies(ofDeleted: topic, at: life) }
        try checkers.records.throwBreach()
        life.planSync(within: 100 * node.slowdown..<3_000 * node.slowdown)
    }
}
