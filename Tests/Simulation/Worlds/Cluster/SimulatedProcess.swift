internal import Bytes
internal import ClusterBroker
internal import ClusterMetadata
internal import ClusterReplication
internal import ClusterTransactions
internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// A process of a simulated node, from its start to its end: it has events do what the broker's threads do.
///
/// Closures of production code hold it, and all of them run in the world's one thread.
final class SimulatedProcess: @unchecked Sendable {
    private enum PlannedSync {
        case none, planned
        /// The last event was a sync that found nothing to do, so no other needs to follow.
        case wasInVain
    }

    /// The machine on which it runs.
    let node: Int
    /// Which of the machine's processes it is.
    let number: Int
    let broker: LocalBroker
    let gateway: SimulatedGateway
    let disks: [SimulatedDisk]
    let stage: ClusterStage
    let checkers: RecordCheckers
    /// Whether the event loop stands still while the other threads go on.
    var hasHangingLoop: Bool = false
    private var sync = PlannedSync.none
    private var hasTurnForEvents = false
    /// When the next turn for a deadline is planned.
    private var nextTimer = Instant.distantFuture
    private var hasMarkerRound = false

    init(
        node: Int, number: Int, broker: LocalBroker, disks: [SimulatedDisk], stage: ClusterStage,
        checkers: RecordCheckers
    ) throws(Errno) {
        self.node = node
        self.number = number
        self.broker = broker
        self.disks = disks
        self.stage = stage
        self.checkers = checkers
        gateway = try SimulatedGateway(for: broker, seed: stage.draw { $0.next() })
        gateway.context.table = gateway.context.table.served { work in
            stage.add(to: (node, number), within: 0..<2_000) { _ in work() }
        }
        guard let witness = broker.service(RelayWitness.self) else { return }
        witness.process = self
        gateway.context.table = gateway.context.table.adding([
            .init(WitnessedProduce.self, needs: [])
        ])
    }

    var now: Instant { stage.instant(at: node) }
    var wallTime: Timestamp { stage.wallTime(at: node) }

    /// Whether the machine has stopped during the current event: nothing leaves it any more.
    var isDown: Bool { disks.contains { $0.isDown } }

    /// The replica of a partition that this broker leads.
    func ledReplica(of topic: Uuid, _ partition: Int32) -> Replica? {
        guard broker.isServing,
            broker.image.topics[topic]?.anyPartition(partition)?.leader == broker.nodeID
        else { return nil }
        return broker.replica(of: topic, partition)
    }

    // MARK: The event loop

    /// Runs a turn of the gateway now.
    func turn() {
        if !hasHangingLoop { gateway.turn(at: now, wallTime) }
    }

    /// Plans the next turns: soon if there are events, and at the first deadline.
    ///
    /// Other threads go on meanwhile.
    func planTurn() {
        guard !hasHangingLoop else { return }
        if !hasTurnForEvents, gateway.hasEvents {
            hasTurnForEvents = true
            stage.add(to: (node, number), within: 0..<2_000) { process in
                process.hasTurnForEvents = false
                if process.gateway.hasEvents { process.turn() }
            }
        }
        let deadline = gateway.deadline
        guard deadline < nextTimer else { return }
        nextTimer = deadline
        let timer = ClusterStage.Event(node: node, life: number) { process in
            guard process.nextTimer == deadline else { return }
            process.nextTimer = .distantFuture
            if process.gateway.deadline <= process.now { process.turn() }
        }
        stage.add(timer, at: deadline)
    }

    /// Makes the gateway take no more requests, and answer those that wait; see
    /// ``SimulatedGateway/isStopped``.
    func stopServing() {
        gateway.context.mailbox.post(.stop)
        turn()
    }

    /// Ends all connections.
    ///
    /// The other ends hear of it at once if `isNoticed`, and otherwise when they send.
    func end(isNoticed: Bool) {
        gateway.end(isNoticed: isNoticed)
        stage.endConnections(from: node, isNoticed: isNoticed)
    }

    // MARK: Other threads

    /// Schedules a sync of the logs after so many microseconds, unless that is planned already.
    func planSync(within range: Range<Int>) {
        let isNew = sync == .none
        sync = sync == .wasInVain ? .none : .planned
        guard isNew else { return }
        stage.add(to: (node, number), within: range) { process in
            process.sync = process.broker.syncs.runRound() ? .none : .wasInVain
        }
    }

    /// Schedules the sending of the markers of decided transactions.
    func planMarkers() {
        guard !hasMarkerRound, broker.transactionDriver.mustDriveTransactions else { return }
        hasMarkerRound = true
        let isSlow = stage.races.map { races in stage.draw { $0.happens(races.slowRounds) } }
        stage.add(to: (node, number), within: 0..<(isSlow == true ? 300_000 : 2_000)) { process in
            process.hasMarkerRound = false
            process.broker.transactionDriver.driveTransactions(now: process.wallTime)
        }
    }

    /// Lets some of the other threads run while an image is being published.
    func interleave() {
        guard stage.races != nil else { return }
        // Threads that ran at every step would leave nothing to do for the rare one at which a replica is half retired.
        let chance = broker.replicas.all.allSatisfy(\.status.isOnline) ? 0.05 : 0.8
        func runs() -> Bool { !isDown && stage.draw { $0.happens(chance) } }
        if runs() { _ = broker.transactions.load(now: now) }
        if runs() { broker.transactionDriver.driveTransactions(now: wallTime) }
        if runs() { turn() }
    }
}
