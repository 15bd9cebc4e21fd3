internal import Bytes
internal import Cluster
internal import Configuration
internal import LogEngine
internal import Syscalls

/// A machine of a simulated cluster: its disk, and the process that runs there, if any.
final class ClusterNode {
    let index: Int
    let disk: SimulatedDisk
    private let store: SimulatedStore?
    let configuration: BrokerConfiguration
    private(set) var life: SimulatedProcess?
    /// How often the process was started.
    private(set) var lives = 0
    /// Whether the data directory has never been used.
    private var isNew = true
    /// What happens while the process is paused comes afterwards.
    var missed: [ClusterStage.Event]?
    /// How far the broker has joined the cluster.
    var joining: Joining?
    /// When the machine starts again, if it is down.
    var restartsAt: Int64 = 0
    /// How many times longer than usual the disk takes.
    var slowdown = 1
    /// The disk has had no room since the process was started.
    var hasFullDisk = false

    /// Prepares a machine; the settings name the voters, or only addresses.
    init(
        _ index: Int, of count: Int, namesVoters: Bool, snapshotBytes: Int64,
        store: SimulatedStore?, seed: UInt64
    ) {
        self.store = store
        self.index = index
        disk = SimulatedDisk(seed: seed)
        var configuration = BrokerConfiguration()
        configuration.nodeID = Int32(index + 1)
        configuration.logs.recoveryThreads = 1
        configuration.offsets.partitionCount = 1
        configuration.groups.consumerSessionTimeoutMs = GroupCheckers.timeoutMs
        configuration.transactions.partitionCount = 2
        configuration.transactions.abortCheckIntervalMs = 1_000
        configuration.metadataLog.maxBytesBetweenSnapshots = snapshotBytes
        if store != nil { configuration.tierQuickly() }
        configuration.quorum.autoJoin = !namesVoters
        for node in 0..<count {
            let address = QuorumConfiguration.Address(
                host: "node\(node + 1)", port: SimulatedPeers.port(of: node))
            if namesVoters {
                configuration.quorum.voters[Int32(node + 1)] = address
            } else if node != index {
                configuration.quorum.bootstrapServers.append(address)
            }
        }
        self.configuration = configuration
    }

    /// Starts the process on what lies on the disk.
    func start(
        on stage: ClusterStage, random: SeededGenerator, checkers: RecordCheckers
    ) throws {
        lives += 1
        let (node, number, disk) = (index, lives, disk)
        var premises = Premises(
            disk: disk, clusterID: "4L6g3nShT-eMCtK--X86sw",
            directoryID: directoryID, wasStoppedClean: false,
            endpoints: [
                Endpoint(
                    name: "PLAINTEXT", host: "node\(index + 1)",
                    port: SimulatedPeers.port(of: index), securityProtocol: 0)
            ], isNew: isNew, clock: { stage.instant(at: node) })
        stage.listen(
            at: PeerAddress(host: "node\(index + 1)", port: SimulatedPeers.port(of: index)),
            machine: index)
        premises.formerIDs = properties?.formerIDs ?? []
        premises.formsQuorum = index == 0 && configuration.quorum.voters.isEmpty
        premises.network = { _, timer in
            SimulatedPeers(node: node, life: number, disks: [disk], stage: stage, timer: timer)
        }
        premises.later = { work in
            stage.add(to: (node, number), within: 0..<2_000) { _ in work() }
        }
        premises.store = store
        premises.storeWork = { work in
            stage.add(to: (node, number), within: 0..<100_000) { _ in work() }
        }
        let broker = try LocalBroker.start(
            premises, configuration: configuration, random: random,
            now: stage.wallTime(at: index), threads: false)
        isNew = false
        life = try SimulatedProcess(
            node: index, number: number, broker: broker, disks: [disk], stage: stage,
            checkers: checkers)
        joining = broker.isServing ? nil : Joining(broker, isNew: false)
    }

    /// The id in `meta.properties`, which a node writes that has lost its vote.
    private var directoryID: Uuid {
        properties?.directoryID ?? Uuid(high: 7, low: UInt64(index + 1))
    }

    private var properties: MetaProperties? {
        let text = disk.files[MetaProperties.fileName].map { String(decoding: $0, as: UTF8.self) }
        return text.flatMap { try? MetaProperties($0) }
    }

    /// Whether the disk has given a reason why a start fails.
    func excuses(_ error: any Error) -> Bool {
        disk.isDown || hasFullDisk || "\(error)".hasSuffix("\(Errno.tooManyOpenFiles)\")")
    }

    /// Ends the process.
    func end() {
        life?.end(isNoticed: disk.lastCrash == .kill)
        life = nil
        missed = nil
    }
}
