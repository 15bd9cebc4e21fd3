internal import Bytes
internal import ClusterMetadata
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// Procedures in which a node cannot use one of its disks for a while.
extension Operator {
    /// Starts a node once without its second directory, which the settings forget or the disk refuses.
    func startWithoutDirectory() throws {
        let node = random.pick(world.nodes)
        try stop(node)
        let isForgotten = random.happens(0.6)
        world.note("\(node.name) \(isForgotten ? "is not given" : "cannot use") its second disk")
        if isForgotten { node.usesAllDisks = false } else { fail(node.disks[1]) }
        world.checkers.records.forgetDisk(of: node.index)
        try start(node)
        try awaitServing(node)
        try dawdle(upTo: 3_000)
        try halt(node)
        node.usesAllDisks = true
        node.disks[1].heal()
        world.checkers.records.forgetDisk(of: node.index)
        try start(node)
        try riskFaults()
    }

    /// Moves folders between the disks of a node that has crashed, among them the only replica of a table.
    func moveFoldersAfterCrash() throws {
        let (writer, holders) = try beginTable(copies: 1)
        let node = holders[0]
        crash(node, random.pick([.kill, .kill, .powerLoss]))
        for disk in node.disks {
            disk.restart()
            disk.disarm()
            disk.heal()
        }
        let folders = try node.disks.map { try $0.list("").map(\.name) }
        for (source, names) in folders.enumerated() {
            for name in names where !folders[1 - source].contains(name) {
                guard let topic = TopicPartition(directoryName: name)?.topic,
                    topic != "__cluster_metadata", topic == writer.topic.name || random.happens(0.5)
                else { continue }
                world.note("\(name) of \(node.name) is moved to its other disk")
                try node.disks[source].move(name, to: node.disks[1 - source])
            }
        }
        try start(node)
        try riskFaults()
        try finish(writer)
    }

    /// The second disk of a node fails, and is repaired or replaced later.
    func failDirectory() throws {
        let node = random.pick(world.nodes)
        let before = world.newestImage?.brokers[node.id]?.directories ?? []
        world.note("the second disk of \(node.name) fails")
        fail(node.disks[1])
        for _ in 0..<70 {
            try world.pass(100)
            let working = world.newestImage?.brokers[node.id]?.directories ?? []
            try checkNoneInSync(in: before.filter { !working.contains($0) }, of: node)
        }
        crash(node, .powerLoss)
        node.disks[1].heal()
        if random.happens(0.5) {
            world.note("\(node.name) gets a new second disk")
            world.loseRecords(of: node)
            node.disks[1] = SimulatedDisk(seed: random.next())
        }
        try start(node)
        try riskFaults()
    }

    /// The disks of a node answer no sync for a while; the others must go on without it.
    func hangDisk() throws {
        let node = random.pick(world.nodes)
        world.note("the disks of \(node.name) hang")
        for disk in node.disks { disk.hang() }
        try awaitLeaders(without: node)
        try dawdle(upTo: 3_000)
        if random.happens(0.3) { crash(node, .powerLoss) }
        world.note("the disks of \(node.name) answer")
        for disk in node.disks { disk.resume() }
        try start(node)
    }

    private func fail(_ disk: SimulatedDisk) {
        disk.refuse(Refusal(of: Set(DiskCall.allCases), with: .inputOutput))
    }

    /// A replica in a directory that the controller knows to have failed is in sync only as the last one.
    private func checkNoneInSync(in failed: [Uuid], of node: ClusterNode) throws {
        for partition in world.partitions {
            let state = partition.state
            guard let place = state.replicas.firstIndex(of: node.id),
                place < state.directories.count, failed.contains(state.directories[place])
            else { continue }
            try hold(
                "OP4", !state.isr.contains(node.id) || state.isr.count == 1,
                "\(partition.name) of \(node.name) is in a failed directory, and in sync: \(state.isr)"
            )
        }
    }
}
