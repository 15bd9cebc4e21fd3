internal import ClusterBroker
internal import ClusterMetadata
internal import ClusterRaft
internal import Configuration
import Diskless
import Encoding
import ObjectStorage
internal import Server
internal import StorageSimulation
internal import Syscalls
internal import Telemetry

/// A machine of a simulated cluster: its disks, and the process that runs there, if any.
///
/// The process starts and stops with the steps of the program (``Startup``, ``DataDirectories``, ``Node``).
final class ClusterNode {
    private enum Stage {
        case off
        case findingCluster(Startup)
        case joining(Node)
        case serving(Node)
        case leaving(Node)
        /// Its last requests are answered.
        case closing(Node)
    }

    /// The number of the machine.
    let index: Int
    let id: Int32
    var address: QuorumConfiguration.Address
    /// One for each data directory; the first has the metadata log.
    var disks: [SimulatedDisk]
    /// Whether the settings name all disks, or only the first.
    var usesAllDisks = true
    /// Whether the operator counts it as a node of the cluster; a clone is none.
    var isMember = true
    /// Whether only the operator starts it again.
    var isKeptOff = false
    /// Whether its settings make it act as version 0.5.0 does when others fall silent or slow.
    var hasLastRelease: Bool = false
    private var stage = Stage.off
    /// The process, once it has a broker.
    private(set) var life: SimulatedProcess?
    /// How often a broker was started.
    private(set) var lives = 0
    /// How many voters the last broker knew of when it ended.
    private(set) var lastVoterCount: Int?
    /// What happens while the process is paused comes afterwards.
    var missed: [ClusterStage.Event]?
    /// When the machine starts again, if it is down.
    var restartsAt: Int64 = 0
    /// How many times longer than usual the disk takes.
    var slowdown = 1
    /// The disk has had no room since the process was started.
    var hasFullDisk = false
    var reachesStore = true

    init(_ index: Int, id: Int32, at address: QuorumConfiguration.Address, disks: [SimulatedDisk]) {
        self.index = index
        self.id = id
        self.address = address
        self.disks = disks
    }

    var name: String { index + 1 == id ? "node \(id)" : "node \(id) on machine \(index + 1)" }
    var disk: SimulatedDisk { disks[0] }
    var broker: LocalBroker? { life?.broker }

    /// The data directories that the settings name.
    var paths: [String] {
        disks.indices.prefix(usesAllDisks ? disks.count : 1).map { "/disk\($0)" }
    }

    var isRunning: Bool {
        if case .off = stage { false } else { true }
    }

    /// Whether the last process has stopped in order.
    var isMarkedClean: Bool { disks.allSatisfy { $0.files[".kafka_cleanshutdown"] != nil } }

    /// Whether the process may fail for this reason: a disk has given it, or the cluster has the node already.
    func excuses(_ reason: String) -> Bool {
        disks.contains { $0.isDown } || hasFullDisk || !isMember
            || reason.contains("\(Errno.tooManyOpenFiles)") || StoreLink.excuses(reason)
    }

    // MARK: The process

    /// Starts the process, which reads its settings.
    func start(in world: ClusterWorld, seed: UInt64) throws(Failure) {
        let sources = world.settings.sources(of: self, among: world.machines)
        stage = .findingCluster(
            try Startup(sources, on: SimulatedHost(of: self, in: world, seed: seed)))
    }

    /// Makes a process that serves begin its controlled shutdown.
    func terminate() {
        guard case .serving(let node) = stage else { return }
        stage = .leaving(node)
    }

    /// Does what the main thread of the program does next.
    ///
    /// - Returns: false if the process ends.
    func advance(in world: ClusterWorld) throws -> Bool {
        if case .findingCluster(var startup) = stage {
            let isFound = startup.findCluster()
            stage = isFound ? .joining(try open(startup, in: world)) : .findingCluster(startup)
        }
        guard let life else { return true }
        switch stage {
        case .joining(let node):
            let progress = try node.join(now: life.wallTime)
            if progress == .serving, self.life != nil { stage = .serving(node) }
            return progress != .mustBeginAnew
        case .leaving(let node) where node.leave():
            life.stopServing()
            stage = .closing(node)
        case .closing(let node) where life.gateway.isStopped:
            node.stop {
                life.gateway.end(isNoticed: true)
            } awaitingTasks: {
            }
            return false
        default: break
        }
        return true
    }

    private func open(_ startup: Startup, in world: ClusterWorld) throws -> Node {
        lives += 1
        let process = (node: index, number: lives)
        let stage = world.stage
        let directories = try DataDirectories(startup, startup.logs.log("broker"))
        let node = try Node(startup, directories, now: stage.wallTime(at: index), threads: false) {
            environment throws(Failure) in
            equip(&environment, on: stage, world.store)
            let own: Endpoint = .init(
                name: world.settings.listener(of: self), host: address.host, port: address.port,
                securityProtocol: 0)
            environment.endpoints = world.settings.isBroker(self) ? [own] : []
            environment.nodeEndpoints = environment.endpoints
            environment.controllerEndpoints = world.settings.isBroker(self) ? [] : [own]
            if let journal = world.journal { environment.journalLimits = journal }
            let link = world.diskless == nil ? nil : StoreLink(from: self, in: world)
            environment.services = Services.all(
                store: link.map { $0 as any ObjectStore } ?? world.store, lake: world.lake,
                keys: SimulatedKeyValueStore.self,
                segmentsInPage: 3, walLimits: world.diskless?.limits ?? WalLimits())
            if let relays = stage.relays {
                environment.services.append(ServiceFactory { _ in RelayWitness(relays) })
            }
            environment.archive = try MetadataTakeover(startup, directories, link)?.run(
                awaitBroker: {}, pause: { _ in })
            link?.isStarting = false
        }
        life = try SimulatedProcess(
            node: process.node, number: process.number, broker: node.broker, disks: disks,
            stage: stage, checkers: world.checkers.records)
        return node
    }

    /// Gives a broker the stage's network and clock, and events in the place of threads.
    private func equip(
        _ environment: inout BrokerEnvironment, on stage: ClusterStage, _ store: SimulatedStore?
    ) {
        let node = index
        let number = lives
        let disks = disks
        let clusterID = environment.clusterID
        environment.memory = 0
        environment.clock = { stage.instant(at: node) }
        environment.network = { _, timer in
            SimulatedPeers(
                node: node, life: number, clusterID: clusterID, disks: disks, stage: stage,
                timer: timer)
        }
        let working = Lock<SimulatedProcess?>(nil)
        environment.later = { work in
            stage.add(to: (node, number), within: 0..<2_000) { process in
                working.withLock { $0 = process }
                work()
                working.withLock { $0 = nil }
            }
        }
        environment.interleave = { working.withLock { $0 }?.interleave() }
        environment.serviceWork = { work in
            stage.add(
                to: (node, number),
                within: store?.hangs() == true ? 2_000_000..<2_100_000 : 0..<100_000
            ) { _ in work() }
        }
    }

    /// Ends the process; what has happened to one disk happens to all.
    ///
    /// - Returns: whether the power has failed, or only the process has ended.
    @discardableResult
    func end() -> CrashKind {
        let kind = disks.first { $0.isDown }?.lastCrash ?? .kill
        for disk in disks { disk.crash(kind) }
        life?.end(isNoticed: kind == .kill)
        stage = .off
        if let life { lastVoterCount = life.broker.quorum.view.voterCount }
        life = nil
        missed = nil
        return kind
    }
}
