internal import Cluster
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

        init(_ random: inout SeededGenerator) {
            crash = random.pick([0, 0.05, 0.15])
            pause = random.pick([0, 0.02, 0.05])
            cut = random.pick([0, 0.05, 0.2])
            slowDisk = random.pick([0, 0.05])
            fullDisk = random.pick([0, 0, 0.1])
            damage = random.pick([0, 0.3])
            clockJump = random.pick([0, 0.1])
            voterChange = random.pick([0, 0.1])
        }
    }

    func takeStep() throws {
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
        changeStore()
        changeMetadata()
        try beginClients()
        try renewTopic()
        try continueTransactions()
        try changeGroups()
    }

    // MARK: Processes

    /// Starts the process of a node; the machine may stop meanwhile.
    func start(_ node: ClusterNode) throws {
        node.disk.restart()
        if random.happens(rates.damage) { damageFile(of: node) }
        do {
            try node.start(
                on: stage, random: SeededGenerator(seed: random.next()),
                checkers: checkers.records)
        } catch {
            try hold(
                "RF13", node.excuses(error),
                "node \(node.index + 1) cannot start: \(error)")
            return stop(node)
        }
        note("node \(node.index + 1) starts")
        if let life = node.life { try follow(node, life) }
    }

    private func armCrash(of node: ClusterNode) {
        let kind = random.happens(0.7) ? CrashKind.powerLoss : .kill
        let changes = random.number(in: 0..<random.pick([1, 10, 40]))
        note("node \(node.index + 1): \(kind) in \(changes) changes")
        node.disk.crash(kind, after: changes)
    }

    /// Notes that a machine has stopped, and starts it again after a while.
    func stop(_ node: ClusterNode) {
        note("node \(node.index + 1) stops: \(node.disk.lastCrash)")
        node.end()
        node.restartsAt = stage.now + Int64(random.pick([10, 1_000, 8_000])) * 1_000
    }

    private func pause(_ node: ClusterNode) {
        guard node.life != nil, node.missed == nil else { return resume(node) }
        note("node \(node.index + 1) pauses")
        node.missed = []
    }

    func resume(_ node: ClusterNode) {
        guard let missed = node.missed else { return }
        note("node \(node.index + 1) goes on")
        node.missed = nil
        for event in missed { stage.add(event, after: 0) }
    }

    // MARK: Network

    private func changeNetwork() {
        let (from, to) = (random.number(in: 0..<nodes.count), random.number(in: 0..<nodes.count))
        switch random.number(in: 0..<6) {
        case 0:
            note("node \(from + 1) does not reach node \(to + 1)")
            stage.state.withLock { $0.network.cut(from: from, to: to) }
        case 1:
            note("node \(from + 1) is alone")
            stage.state.withLock { $0.network.isolate(from) }
        case 2:
            let (loss, lateness) = (random.pick([0, 0.05, 0.3]), random.pick([0, 0.05, 0.3]))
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
