import Administration
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LogEngine
import Text

/// Moves all replicas off nodes that are decommissioned.
struct Evacuation {
    let nodes: [Int32]
    let client: KafkaClient
    let moves: MoveOptions

    /// What to do after a wait that has timed out.
    static let advice: String = "Repeat the command to go on, or add --cancel to keep the nodes."

    /// The moves that are needed, when those under way have ended; fails if a partition cannot move.
    func plan() throws -> MovePlan {
        let wait = client.wait()
        while let move = try client.moves().first {
            try wait.pause(for: move.cause(by: client), advice: Self.advice)
        }
        let brokers = try client.cluster().brokers
        let modes = try client.nodeModes()
        let staying = brokers.map(\.brokerId).filter {
            !nodes.contains($0) && modes[$0] != .leaving
        }
        guard !staying.isEmpty else {
            throw Failure("no broker would remain", advice: "Let a new one join first.")
        }
        var layout = try ClusterLayout.present(by: client, needsAll: true)
        let running = brokers.filter { !$0.isFenced }.map(\.brokerId)
        for (index, partition) in layout.partitions.enumerated()
        where partition.replicas.contains(where: nodes.contains) {
            guard partition.replicas.contains(where: running.contains) else {
                throw Failure(
                    "no running broker has \(PartitionName(partition.name))",
                    advice:
                        "Start broker \(partition.replicas.commaSeparated). If its disk is lost, delete the topic."
                )
            }
            // The controller gives these topics replicas as the cluster grows, so no operator could take them away.
            let topic = partition.name.topic
            guard TopicName.isInternal(topic) || topic == SchemasTopic.name,
                partition.replicas.count > staying.count
            else { continue }
            let kept = partition.replicas.filter(staying.contains)
            layout.place(index, on: kept + staying.filter { !kept.contains($0) })
        }
        try layout.drain(brokers.map(\.brokerId).filter(nodes.contains), by: client)
        return MovePlan(layout)
    }

    /// Takes up the moves of an interrupted run with this run's throttle, and cancels those with a useless target.
    func resume() throws {
        let running = try client.cluster().brokers.filter { !$0.isFenced }.map(\.brokerId)
        let own = try ownMoves()
        // A move ends only when all its targets are in sync.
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
        _ = try MoveThrottle(client: client).limit(targets, to: Int64(rate))
    }

    /// Moves partitions until the nodes have none; `isWanted` fails if it must stop.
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

    private func ownMoves() throws -> [Move] {
        try client.moves().filter { $0.replicas.contains(where: nodes.contains) }
    }
}
