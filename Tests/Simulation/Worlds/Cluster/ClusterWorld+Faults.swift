internal import QuorumSimulation
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// What befalls the nodes.
extension ClusterWorld {
    /// The probabilities of the faults in each step.
    struct FaultRates {
        let crash: Double
        let pause: Double
        let cut: Double
        let slowDisk: Double
        let fullDisk: Double
        let damage: Double
        let clockJump: Double
        let voterChange: Double

        /// With `risksVoters` a vote may be lost or a voter removed; an operator's acts leave no room for that.
        init(_ random: inout SeededGenerator, risksVoters: Bool) {
            crash = random.pick([0, 0.05, 0.15])
            pause = random.pick([0, 0.02, 0.05])
            cut = random.pick([0, 0.05, 0.2])
            slowDisk = random.pick([0, 0.05])
            fullDisk = random.pick([0, 0, 0.1])
            damage = risksVoters ? random.pick([0, 0.3]) : 0
            clockJump = random.pick([0, 0.1])
            voterChange = risksVoters ? random.pick([0, 0.1]) : 0
        }
    }

    func causeFaults() {
        let node = random.pick(nodes)
        if random.happens(rates.crash) { armCrash(of: node) }
        if random.happens(rates.pause) { pause(node) }
        if random.happens(rates.cut) { changeNetwork() }
        if random.happens(rates.slowDisk) {
            node.slowdown = random.pick([1, 100])
            note("the disk of node \(node.index + 1) is slower by \(node.slowdown)")
        }
        if random.happens(rates.fullDisk) { fillDisk(of: node) }
        if random.happens(rates.clockJump) { turnClock(of: node) }
        if random.happens(rates.voterChange) { removeVoter() }
        refuseCalls(of: node)
        delayMetadata(of: node)
        changeStore()
    }

    func takeStep() throws {
        causeFaults()
        if diskless == nil || random.happens(0.2) { changeMetadata() }
        try beginClients()
        try renewTopic()
        try continueTransactions()
        try changeGroups()
        try beginKeys()
        try registerSchema()
        try changeLake()
        try changeQueue()
        subscribeInHaste()
        try disturbBalance()
        try diskless?.takeStep(in: self)
        disturbRelays()
    }

    /// Repairs the network and the disks, and has paused processes go on.
    func endFaults() {
        stage.state.withLock { state in
            state.network.restoreLinks()
            state.blockedCalls = []
            state.network.loss = 0
            state.network.lateness = 0
            state.metadataDelaysMs = [:]
        }
        diskless?.endFaults(in: self)
        store?.spoilUploads(under: "", chance: 0)
        store?.faults = SimulatedStore.Faults()
        lake?.faults = SimulatedStore.Faults()
        // Hudi takes no commit from a clock that is far ahead of the others.
        if lake != nil, lakeFormats.contains("hudi") { correctClocks() }
        for node in nodes {
            node.slowdown = 1
            node.reachesStore = true
            node.hasFullDisk = node.hasFullDisk && node.life != nil
            for disk in node.disks {
                disk.heal()
                disk.disarm()
            }
            resume(node)
        }
    }

    // MARK: Processes

    private func armCrash(of node: ClusterNode) {
        let kind = random.happens(0.7) ? CrashKind.powerLoss : .kill
        let changes = random.number(in: 0..<random.pick([1, 10, 40]))
        note("node \(node.index + 1): \(kind) in \(changes) changes")
        random.pick(node.disks).crash(kind, after: changes)
    }

    func pause(_ node: ClusterNode) {
        guard node.life != nil, node.missed == nil else { return resume(node) }
        note("node \(node.index + 1) pauses")
        node.missed = []
    }

    /// Stops the event loop of a node until ``resume(_:)``.
    func hangLoop(of node: ClusterNode) {
        note("the loop of \(node.name) hangs")
        node.life?.hasHangingLoop = true
    }

    func resume(_ node: ClusterNode) {
        if let life = node.life, exchange(&life.hasHangingLoop, with: false) {
            stage.add(to: (life.node, life.number), within: 0..<1) { $0.turn() }
        }
        guard let missed = node.missed else { return }
        note("node \(node.index + 1) goes on")
        node.missed = nil
        for event in missed { stage.add(event, after: 0) }
    }

    // MARK: Network

    private func changeNetwork() {
        let from = random.pick(nodes).index
        let to = random.pick(nodes).index
        switch random.number(in: 0..<6) {
        case 0:
            note("node \(from + 1) does not reach node \(to + 1)")
            stage.state.withLock { $0.network.cut(from: from, to: to) }
        case 1:
            note("node \(from + 1) is alone")
            stage.state.withLock { $0.network.isolate(from) }
        case 2:
            let loss = random.pick([0, 0.05, 0.3])
            let lateness = random.pick([0, 0.05, 0.3])
            note("messages are lost: \(loss), late: \(lateness)")
            stage.state.withLock { state in
                state.network.loss = loss
                state.network.lateness = lateness
            }
        default:
            note("all links work")
            stage.state.withLock { $0.network.restoreLinks() }
        }
    }
}
