internal import ClusterPeers
internal import Configuration
import Encoding
internal import KafkaMessages
internal import QuorumSimulation
internal import Server
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// The machines, their addresses, and the start and the end of their processes.
extension ClusterWorld {
    /// The machines that belong to the cluster.
    var nodes: [ClusterNode] { machines.filter(\.isMember) }

    /// Those of them that are brokers.
    var brokerNodes: [ClusterNode] { nodes.filter(settings.isBroker) }

    func node(withID id: Int32) -> ClusterNode? { machines.first { $0.id == id && $0.isMember } }

    /// Sets up a machine with an address of its own; it is off, and does not belong to the cluster yet.
    func addMachine(id: Int32, disks: [SimulatedDisk]) -> ClusterNode {
        let node = ClusterNode(machines.count, id: id, at: takeAddress(), disks: disks)
        node.isMember = false
        node.isKeptOff = true
        machines.append(node)
        stage.listen(
            at: PeerAddress(node.address), machine: node.index,
            listener: settings.listener(of: node))
        return node
    }

    /// Gives a machine another address; a new one for nil.
    func move(_ node: ClusterNode, to address: QuorumConfiguration.Address?) {
        node.address = address ?? takeAddress()
        note("\(node.name) moves to \(node.address)")
        stage.stopListening(node.index)
        stage.listen(at: PeerAddress(node.address), machine: node.index)
    }

    /// No two addresses have the same port, so a start tells them apart without looking up a name.
    private func takeAddress() -> QuorumConfiguration.Address {
        addressCount += 1
        return .init(host: "node\(addressCount)", port: 9_000 + addressCount)
    }

    /// Makes a machine answer no other one until the faults end, not even with a refusal.
    func silence(_ node: ClusterNode) {
        note("\(node.name) is silent")
        stage.state.withLock { $0.network.isolate(node.index) }
    }

    /// Tells the checkers that a node has lost records, and may lose them.
    func loseRecords(of node: ClusterNode) {
        checkers.records.forgetDisk(of: node.index)
        losses.allow(onlyOn: node.id)
    }

    // MARK: Processes

    /// Starts the process of a node; the machine may stop meanwhile.
    func start(_ node: ClusterNode) throws {
        for disk in node.disks { disk.restart() }
        if random.happens(rates.damage) { damageFile(of: node) }
        note("\(node.name) starts")
        do {
            try node.start(in: self, seed: random.next())
        } catch {
            return try end(node, because: error.sentence)
        }
        try advance(node)
    }

    /// Makes the main thread of a process go on.
    func advance(_ node: ClusterNode) throws {
        do {
            guard try node.advance(in: self) else { return stop(node) }
        } catch let failure as Failure {
            return try end(node, because: failure.sentence)
        }
        if let life = node.life { try follow(node, life) }
    }

    /// Sends SIGTERM.
    func terminate(_ node: ClusterNode) {
        note("\(node.name) is told to stop")
        node.terminate()
    }

    func crash(_ node: ClusterNode, _ kind: CrashKind) {
        guard node.isRunning else { return }
        node.disk.crash(kind)
        stop(node)
    }

    /// Ends a process that cannot continue, as the program does; it starts again later.
    func end(_ node: ClusterNode, because reason: String) throws {
        try hold("RF13", node.excuses(reason), "\(node.name) cannot continue: \(reason)")
        note("\(node.name) cannot continue: \(reason)")
        stop(node)
    }

    /// Notes that a process has ended, and starts it again after a while.
    func stop(_ node: ClusterNode) {
        if let life = node.life {
            for topic in recordTopics { checkers.records.noteEnd(of: life, topic) }
        }
        note("\(node.name) \(node.end() == .kill ? "ends" : "has lost its power")")
        node.restartsAt =
            stage.now + Int64(random.pick([10, 1_000, diskless == nil ? 8_000 : 2_000])) * 1_000
    }

    // MARK: Questions

    /// The answer to a node that asks another one during its start.
    ///
    /// The node waits, so events happen meanwhile. Upkeep does not, and so the wait is shorter than a round of it.
    func answer<Request: RequestMessage>(
        to request: Request, of node: ClusterNode, at address: QuorumConfiguration.Address
    ) -> Request.Response? {
        let connection = SimulatedConnection(
            from: .machine(node.index), to: PeerAddress(address), on: stage)
        let outcome = Outcome<Request.Response>()
        connection.send(EncodedRequest(request) { $0.response }, timeoutMs: 50) {
            outcome.settle(try? $0.get())
        }
        defer { connection.close() }
        runEvents(forMicroseconds: 50_000) { outcome.isSettled }
        return outcome.answer
    }

    /// Lets events happen while the start of a node waits.
    func runEvents(forMicroseconds time: Int64, until isDone: () -> Bool = { false }) {
        let end = stage.now + time
        while !isDone(),
            let event = stage.state.withLock({ $0.schedule.next(until: end) })
        {
            do {
                try handle(event)
            } catch {
                let breach = error as? Breach ?? Breach("RF13", "\(error)")
                checkers.records.report(breach.statement, breach.details)
            }
        }
    }

    /// Sends a request as a client, and lets time pass until it is answered or given up.
    func ask<Request: RequestMessage>(
        _ request: Request, at node: ClusterNode
    ) throws -> Request.Response? {
        let outcome = Outcome<Request.Response>()
        stage.request(request, to: PeerAddress(node.address)) { outcome.settle($0) }
        while !outcome.isSettled { try pass(1) }
        return outcome.answer
    }

    /// The same over a connection that stays open.
    func ask<Request: RequestMessage>(
        _ request: Request, over connection: SimulatedConnection
    ) throws -> Request.Response? {
        let outcome = Outcome<Request.Response>()
        connection.send(EncodedRequest(request) { $0.response }, timeoutMs: 5_000) {
            outcome.settle(try? $0.get())
        }
        while !outcome.isSettled { try pass(1) }
        return outcome.answer
    }
}

/// What has become of a request.
private final class Outcome<Answer: Sendable>: Sendable {
    private let state = Lock<(isSettled: Bool, answer: Answer?)>((false, nil))

    var isSettled: Bool { state.withLock { $0.isSettled } }
    var answer: Answer? { state.withLock { $0.answer } }

    func settle(_ answer: Answer?) { state.withLock { $0 = (true, answer) } }
}

extension PeerAddress {
    fileprivate init(_ address: QuorumConfiguration.Address) {
        self.init(host: address.host, port: address.port)
    }
}
