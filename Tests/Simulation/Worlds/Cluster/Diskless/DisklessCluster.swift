internal import Bytes
internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterReplication
internal import Diskless
internal import KafkaProtocol
internal import LogEngine
internal import LogTier
internal import SimulationCore
internal import StorageSimulation

/// What only befalls a cluster whose topics are diskless, and what must be left of it in the end.
///
/// With half of the seeds the metadata is in the store too. The others have three voters with disks, and a fourth node.
final class DisklessCluster {
    let hasArchive: Bool
    let checker = WalChecker()
    private(set) var limits = WalLimits()
    private(set) var rivalsLeft: Int
    private var random: SeededGenerator
    private let faultRate: Double
    /// The producers of a topic whose records are deleted, and expire, while batches are being repeated.
    private var trimmed: RecordClients?
    /// The objects that have got their one wrong 404.
    private var denied: Set<String> = []

    var nodeCount: Int { hasArchive ? 3 : 4 }

    init(seed: UInt64) {
        random = SeededGenerator(seed: seed)
        hasArchive = random.happens(0.5)
        rivalsLeft = hasArchive ? 2 : 0
        faultRate = random.pick([0.2, 0.5])
        limits.maxSegmentMs = random.pick([700, 2500])
        limits.maxSegmentObjects = random.pick([10, 4000])
        limits.maxOpenBytes = random.pick([2000, 1 << 30])
        limits.floorIntervalMs = 500
        limits.outageMs = 1500
        limits.probeBytes = 100
        limits.relayObjectMs = 1200
        limits.maxHandoverObjects = seed % 3 == 0 ? 3 : 500
        if seed % 4 == 1 { limits.maxReplayBytes = 600 }
    }

    func takeStep(in world: ClusterWorld) throws {
        guard let store = world.store else { return }
        try trim(in: world)
        try checker.sweep(store)
        if random.happens(0.15) { store.faults.isGone = false }
        // Faults before the first records would only delay them.
        guard trimmed != nil else { return }
        spoilDay(of: store, in: world)
        guard random.happens(faultRate) else { return }
        let node = random.pick(world.nodes)
        switch random.number(in: 0..<12) {
        case 0, 1: wipe([node], in: world)
        case 2: wipe(random.happens(0.3) ? world.nodes : [], in: world)
        case 3: world.terminate(node)
        case 4: world.pause(node)
        case 5: for node in world.machines { world.resume(node) }
        case 6:
            node.reachesStore.toggle()
            world.note("\(node.name) reaches the store: \(node.reachesStore)")
        case 7: try close(walOf: node, in: world, store)
        case 8: try startRival(in: world)
        case 9: store.setLandingChance(random.pick([0.002, 0.3]))
        default:
            let moves = world.partitions.filter { _ in random.happens(0.5) }.map {
                Controller.Move($0.name, to: random.happens(0.8) ? [node.id] : nil)
            }
            world.note("\(moves.map(\.partition)) are handed to \(node.name)")
            try world.atController { _ = try? $0.reassign(moves, now: $1) }
        }
    }

    /// Lets lists lag, the quota run out and requests hang, and has some objects denied once, also future fences.
    private func spoilDay(of store: SimulatedStore, in world: ClusterWorld) {
        var faults = store.faults
        faults.listsLag = random.happens(faults.listsLag ? 0.6 : 0.12)
        faults.isFull = random.happens(faults.isFull ? 0.5 : 0.03)
        faults.hangs = random.happens(0.2) ? 0.02 : 0
        store.faults = faults
        let fences = checker.image.sortedWals.map { checker.folder.fence(of: $0.id) }
        let keys = (store.objects.keys.sorted() + fences).filter { key in
            let isLog =
                key.contains("/wal/") || key.hasPrefix("strom-metadata/")
                || TierObjectName(key) != nil
            return isLog && random.happens(0.2) && denied.insert(key).inserted
        }
        store.denyOnce(keys)
        world.note(
            "lists lag: \(faults.listsLag), full: \(faults.isFull), \(keys.count) objects are denied once"
        )
    }

    private func wipe(_ nodes: [ClusterNode], in world: ClusterWorld) {
        for node in nodes {
            world.crash(node, random.happens(0.5) ? .kill : .powerLoss)
            guard hasArchive || node.id > 3 else { continue }
            world.note("the disks of \(node.name) are wiped")
            node.disks = node.disks.map { _ in SimulatedDisk(seed: random.next()) }
        }
    }

    /// Closes a WAL behind its writer's back, or fences it as the controller of a backup would.
    private func close(walOf node: ClusterNode, in world: ClusterWorld, _ store: SimulatedStore)
        throws
    {
        guard let wal = checker.image.openWal(of: node.id) else { return }
        guard random.happens(0.7) else {
            world.note("a backup fences the WAL of \(node.name)")
            return store.objects[checker.folder.fence(of: wal.id)] = Array("strom\n".utf8)
        }
        world.note("the WAL of \(node.name) is closed")
        if node !== world.activeController { world.silence(node) }
        try world.atController { try? $0.closeWal(wal.id, now: $1) }
    }

    /// Starts the only voter on another machine at the same address; the old process keeps its connections.
    private func startRival(in world: ClusterWorld) throws {
        guard rivalsLeft > 0, let old = world.node(withID: 1), old.life != nil else { return }
        rivalsLeft -= 1
        old.isMember = false
        old.isKeptOff = true
        let rival = world.addMachine(id: 1, disks: [SimulatedDisk(seed: random.next())])
        rival.isMember = true
        rival.isKeptOff = false
        world.move(rival, to: old.address)
        try world.start(rival)
    }

    private func trim(in world: ClusterWorld) throws {
        guard let trimmed else {
            guard checker.image.topics["trimmed"] != nil else {
                return try world.create(
                    NewTopic(
                        name: "trimmed", partitionCount: 1,
                        configs: [("retention.bytes", random.pick(["0", "-1"]))]))
            }
            let topic = SharedTopic(
                "trimmed", in: checker.image, minInsyncReplicas: 1, producers: 900..<901)
            trimmed = RecordClients(of: topic, readers: 0, world.checkers.records, on: world.stage)
            return trimmed?.begin() ?? ()
        }
        for node in world.nodes where node.missed == nil && random.happens(0.3) {
            _ = try? node.broker?.replica(of: trimmed.topic.id, 0)?.deleteRecords(before: nil)
        }
    }

    // MARK: The end

    /// Lets deposed controllers go on, so that they find the higher claim.
    func endFaults(in world: ClusterWorld) {
        world.store?.setLandingChance(0.3)
        world.store?.forgetDenials()
        for machine in world.machines where !machine.isMember {
            machine.reachesStore = true
            world.resume(machine)
        }
    }

    /// ZD5 for the trimmed topic, ZD7 and ZD8.
    func settle(_ world: ClusterWorld) throws {
        guard let store = world.store else { return }
        if let trimmed {
            for producer in trimmed.producers { producer.stop() }
            try world.wait("a producer waits for an acknowledgment") {
                trimmed.producers.allSatisfy(\.isDone)
            }
        }
        try world.wait(
            "spans or objects stay: \(checker.image.firstNeededObjects)", breaking: "ZD7"
        ) {
            try checker.image.wals.count == nodeCount
                && world.partitions.allSatisfy { $0.state.diskless?.spans == [] }
                && checker.sweep(store).isEmpty
                && world.nodes.compactMap(\.broker).flatMap(\.replicas.all).allSatisfy {
                    $0.isStartDurable(at: $0.status.startOffset)
                        && $0.status.highWatermark == $0.status.endOffset
                }
        }
        if let trimmed {
            let end = checker.committed[PartitionKey(topic: trimmed.topic.id, partition: 0)]?
                .position.end
            let count = world.checkers.records.acknowledgedCount(of: trimmed.topic)
            try hold(
                "ZD5", end?.rawValue == Int64(count),
                "\(count) records were produced, and the log ends at \(end as Any)")
        }
        let before = ends(in: world)
        _ = store.takeMovedBytes()
        try world.pass(1000)
        let moved = store.takeMovedBytes().keys.filter { checker.folder.object(at: $0) != nil }
        try hold(
            "ZD8", moved.isEmpty || ends(in: world) != before, "idle brokers have uploaded \(moved)"
        )
        world.note("\(checker.seals.count) seals")
    }

    private func ends(in world: ClusterWorld) -> [[Offset]] {
        world.nodes.compactMap(\.broker).flatMap(\.replicas.all).map(\.status).map {
            [$0.startOffset, $0.highWatermark, $0.endOffset]
        }
    }
}
