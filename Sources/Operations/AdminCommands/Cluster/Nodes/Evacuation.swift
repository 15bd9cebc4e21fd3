import Administration
import ClusterMetadata
import Commands
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import Syscalls

/// Moves all replicas off nodes that are decommissioned.
///
/// The command keeps no state of its own. Each round plans from the cluster's current layout, until no move is left, so
/// an interrupted run can simply be repeated.
struct Evacuation {
    let nodes: [Int32]
    let client: KafkaClient
    let moves: MoveOptions

    /// What to do after a wait that has timed out.
    static let advice: String = "Repeat the command to go on, or add --cancel to keep the nodes."

    /// The moves that will be needed once the nodes are marked as leaving; fails if a partition cannot move.
    func preview() throws -> MovePlan {
        guard try BalanceReport(by: client) != nil else { return try plan() }
        // Waiting is futile while the balancer keeps starting moves. It cancels them once the nodes are marked as
        // leaving, so the preview plans as if they were cancelled.
        return try plan(from: .before(client.moves(), by: client, needsAll: true))
    }

    /// The moves that are needed, when those under way have ended; fails if a partition cannot move.
    private func plan() throws -> MovePlan {
        let wait = client.wait()
        while let move = try client.moves().first {
            try wait.pause(for: move.cause(by: client), advice: Self.advice)
        }
        return try plan(from: .present(by: client, needsAll: true))
    }

    private func plan(from present: ClusterLayout) throws -> MovePlan {
        let brokers = try client.cluster().brokers
        let staying = try staying(of: brokers.map(\.brokerId))
        guard !staying.isEmpty else {
            throw Failure("no broker would remain", advice: "Let a new one join first.")
        }
        var layout = present
        let running = brokers.filter { !$0.isFenced }.map(\.brokerId)
        for (index, partition) in layout.partitions.enumerated()
        where partition.replicas.contains(where: nodes.contains) {
            guard partition.replicas.contains(where: running.contains) else {
                throw Failure(
                    "no running broker has \(PartitionName(partition.name))",
                    advice:
                        "Start broker \(partition.replicas.commaSeparated). If its disk is lost, delete the topic, and with it the records of all its partitions."
                )
            }
            guard partition.name.growsWithCluster, partition.replicas.count > staying.count
            else { continue }
            let kept = partition.replicas.filter(staying.contains)
            let added: [Int32] = staying.filter { !kept.contains($0) }
            guard !added.contains(where: { layout.brokers[$0]?.isCordoned == true }) else {
                continue
            }
            layout.place(index, on: kept + added)
        }
        try layout.drain(brokers.map(\.brokerId).filter(nodes.contains), by: client)
        return MovePlan(layout)
    }

    /// Fails if a node has a table in its data directory, which no move would take along.
    func checkTables() throws {
        let cluster = try client.cluster().clusterId
        let tables = try LakeClient(client, timeoutMs: .max, lateAdvice: Self.advice).list()
        for node in nodes {
            let store = ServedStore.url(of: node, in: cluster) + "/"
            let own = tables.first { $0.state != "dropped" && $0.location.hasPrefix(store) }
            guard let name = own?.name else { continue }
            throw Failure(
                "the table \(name) is in the data directory of node \(node), and tables do not move",
                advice:
                    "Copy the rows that you need, and delete it with `\(commandLine("lake drop", name))`."
            )
        }
    }

    /// Warns of moves to fenced brokers, of fewer racks, and of a default replication factor that gets too high.
    func warnings(about plan: MovePlan) throws -> [String] {
        let brokers = try client.cluster().brokers
        var warnings: [String] = []
        for broker in brokers.filter(\.isFenced).map(\.brokerId) {
            let count = plan.steps.count { $0.to.contains(broker) }
            guard count > 0 else { continue }
            warnings.append(
                "broker \(broker) is unavailable, and \(Count.of(count, "move")) will wait for it; bring it back, or name it too"
            )
        }
        func racks(_ replicas: [Int32]) -> Int {
            Set(brokers.filter { replicas.contains($0.brokerId) }.compactMap(\.rack)).count
        }
        let narrowed = plan.steps.count { racks($0.to) < racks($0.from) }
        if narrowed > 0 {
            warnings.append("\(Count.of(narrowed, "partition")) will be in fewer racks")
        }
        let staying = try staying(of: brokers.map(\.brokerId))
        let name = "default.replication.factor"
        // The sources 2 to 4 mean that an operator set the value; the default adapts to the number of brokers.
        if let broker = brokers.first(where: { !$0.isFenced && staying.contains($0.brokerId) }),
            let given = try? client.configs(of: .broker(broker.brokerId), keys: [name]).first,
            (2...4).contains(given.configSource), let count = Int(given.value ?? ""),
            count > staying.count
        {
            warnings.append(
                "with \(Count.of(staying.count, "broker")), \(name)=\(count) will refuse new topics; lower it"
            )
        }
        return warnings
    }

    /// Takes up the moves of an interrupted run with this run's throttle, and cancels those with a useless target.
    func resume() throws {
        let running = try client.cluster().brokers.filter { !$0.isFenced }.map(\.brokerId)
        let own = try ownMoves()
        // Cancels moves that keep a replica on a leaving node, or add one on a stopped broker and so cannot finish.
        let stuck = own.filter { move in
            move.replicas.contains { nodes.contains($0) && !move.removing.contains($0) }
                || !move.adding.allSatisfy(running.contains)
        }
        try cancel(stuck)
        var targets: [PartitionName: [Int32]?] = [:]
        for move in own where !stuck.contains(where: { $0.name == move.name }) {
            targets[move.name] = move.replicas.filter { !move.removing.contains($0) }
        }
        guard let rate = moves.throttle, !targets.isEmpty else { return }
        let throttle: MoveThrottle = MoveThrottle(client: client)
        if let warning = try throttle.earlierRates(for: targets).warning {
            Notice.print("warning: \(warning)")
        }
        _ = try throttle.limit(targets, to: Int64(rate))
    }

    /// Moves partitions until the nodes have none; `isWanted` throws to stop early.
    ///
    /// - Returns: how many it has moved.
    func complete(while isWanted: () throws -> Void) throws -> Int {
        var moved: Set<PartitionName> = []
        while true {
            let steps = try plan().steps
            try isWanted()
            guard !steps.isEmpty else { break }
            let outcomes = try moves.start(
                Dictionary(uniqueKeysWithValues: steps.map { ($0.partition, $0.to) }), by: client,
                while: isWanted)
            let done = outcomes.filter { $0.code == .none }
            if done.isEmpty,
                let first = outcomes.first(where: { $0.code != .unknownTopicOrPartition })
            {
                try client.check(
                    first.code.rawValue, "\(first.topic):\(first.partition)", first.message)
            }
            moved.formUnion(done.map { PartitionName($0.topic, $0.partition) })
        }
        let wait = client.wait()
        while let partition = try client.disklessPartitions(on: nodes).first {
            try wait.pause(for: "\(partition) to be handed over", advice: Self.advice)
        }
        try MoveThrottle(client: client).release(partitionsOf: nodes)
        return moved.count
    }

    /// Cancels the moves that take replicas from the nodes, and removes their throttle.
    func cancel() throws {
        try cancel(try ownMoves().filter { $0.removing.contains(where: nodes.contains) })
        try MoveThrottle(client: client).release(partitionsOf: nodes)
    }

    private func cancel(_ unwanted: [Move]) throws {
        guard !unwanted.isEmpty else { return }
        _ = try moves.cancel(
            Dictionary(uniqueKeysWithValues: unwanted.map { ($0.name, nil) }), by: client)
    }

    private func staying(of brokers: [Int32]) throws -> [Int32] {
        let modes = try client.nodeModes()
        return brokers.filter { !nodes.contains($0) && modes[$0] != .leaving }
    }

    private func ownMoves() throws -> [Move] {
        try client.moves().filter { $0.replicas.contains(where: nodes.contains) }
    }
}
