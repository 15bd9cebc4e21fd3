import Balancing
package import ClusterMetadata
import Configuration
package import Encoding
package import KafkaClient
import KafkaMessages
import KafkaProtocol
package import LogEngine
package import Syscalls

/// A list of proposed partition reassignments, which a command can show before anything moves.
package struct MovePlan {
    /// The change of one partition.
    package struct Step: Equatable {
        package let partition: PartitionName
        package let from: [Int32]
        package let to: [Int32]
        /// The size of one replica.
        package let bytes: Int64
        /// The data directories to which replicas move, by broker.
        package var directories: [Int32: String] = [:]

        /// The number of brokers that have to copy the partition.
        package var copies: Int { to.count { !from.contains($0) } }
    }

    package private(set) var steps: [Step]
    /// Whether the balancer is carrying it out.
    package private(set) var isUnderWay: Bool = false

    init(steps: [Step], isUnderWay: Bool) {
        self.steps = steps
        self.isUnderWay = isUnderWay
    }

    /// The plan of the cluster's balancer, or else a plan for `layout`, which takes no traffic into account.
    ///
    /// `notify` receives the balancer's state, unless it is off, and the brokers that lack disk space.
    package static func balancing(
        by client: KafkaClient, notify: (String) -> Void = { _ in },
        or layout: () throws -> ClusterLayout
    ) throws -> MovePlan {
        if let report = try BalanceReport(by: client, withPlan: true) {
            notify("the balancer's state is \(report.sentence)")
            if let plan = try report.plan(by: client) { return plan }
            notify("it has no plan now, so this one leaves out the traffic")
        }
        var layout = try layout()
        let short = layout.balance(countsExactly: true)
        if !short.isEmpty {
            notify("the brokers stay uneven, because \(DiskRoom.shortage(on: short))")
        }
        return MovePlan(layout)
    }

    /// The plan that carries out the moves of a layout.
    package init(_ layout: ClusterLayout) {
        steps = layout.moves.map { move in
            Step(
                partition: PartitionName(move.name.topic, move.name.partition.rawValue),
                from: move.before, to: move.replicas, bytes: move.bytes)
        }
    }

    /// Adds the move of a replica to a data directory; the partition has, or will have, `replicas`.
    package mutating func place(
        _ partition: PartitionName, on replicas: [Int32], broker: Int32, in directory: String
    ) {
        let index: Int = steps.firstIndex { $0.partition == partition } ?? steps.count
        if index == steps.count {
            steps.append(Step(partition: partition, from: replicas, to: replicas, bytes: 0))
        }
        steps[index].directories[broker] = directory
    }

    /// The format of kafka-reassign-partitions, for `strom topic reassign --from-file`.
    package var file: JSON {
        .object([
            ("version", .int(1)),
            (
                "partitions",
                .array(
                    steps.map { step in
                        .object(
                            [
                                ("topic", .string(step.partition.topic)),
                                ("partition", JSON(step.partition.index)),
                                ("replicas", .array(step.to.map { JSON($0) })),
                            ] + step.directories(as: "log_dirs"))
                    })
            ),
        ])
    }

    package var json: JSON {
        .array(
            steps.map { step in
                .object(
                    [
                        ("topic", .string(step.partition.topic)),
                        ("partition", JSON(step.partition.index)),
                        ("replicas", .array(step.from.map { JSON($0) })),
                        ("newReplicas", .array(step.to.map { JSON($0) })),
                        ("bytesToCopy", JSON(step.bytes * Int64(step.copies))),
                    ] + step.directories(as: "logDirs"))
            })
    }
}

extension MovePlan.Step {
    /// The member with a directory or `any` for each new replica; none if the step names no directory.
    fileprivate func directories(as name: String) -> [(String, JSON)] {
        directories.isEmpty ? [] : [(name, .array(to.map { .string(directories[$0] ?? "any") }))]
    }
}

extension ClusterLayout {
    /// The running brokers with their free space, and all partitions with disks and their sizes; pinned topics are fixed.
    ///
    /// - Throws: a failure while partitions are moving, because their placement is not final. With `needsAll`, also if
    ///   the brokers hold a topic that the user may not see.
    package static func present(by client: KafkaClient, needsAll: Bool = false) throws
        -> ClusterLayout
    {
        guard try client.reassignments().isEmpty else {
            throw Failure(
                "partitions are moving", advice: "`strom topic reassign` shows when they are done.")
        }
        return try before([], by: client, needsAll: needsAll)
    }

    /// The layout as it would be if the given moves were cancelled.
    package static func before(_ moves: [Move], by client: KafkaClient, needsAll: Bool) throws
        -> ClusterLayout
    {
        var origins: [PartitionName: [Int32]] = [:]
        var behind: [Int32: Set<PartitionName>] = [:]
        var cancelled: [Int32: Set<PartitionName>] = [:]
        for move in moves {
            for broker in move.adding { cancelled[broker, default: []].insert(move.name) }
            origins[move.name] = move.replicas.filter { !move.adding.contains($0) }
        }
        // A broker that has just died does not answer. The retries skip it once the controller has fenced it.
        let (running, directories) = try client.retrying { () throws(ClientError) in
            let running = try client.cluster().brokers.filter { !$0.isFenced }
            return (running, try client.logDirectories(of: running.map(\.brokerId)))
        }
        let sizes = directories.sizes
        let disks = Dictionary(grouping: directories, by: \.broker).mapValues { directories in
            directories.map { $0.totalBytes ?? 0 }.total ?? 0
        }
        let knowsDisks = running.allSatisfy { disks[$0.brokerId, default: 0] > 0 }
        let described = try client.describedNode()
        let rules = PlanningRules(described)
        let modes = described?.modes ?? [:]
        var partitions: [Partition] = []
        for topic in try client.metadata(of: nil).topics
        where !rules.disklessTopics.contains(topic.topicId) {
            for partition in topic.partitions {
                let name = PartitionName(topic.name ?? "", partition.partitionIndex)
                var entry = Partition(
                    TopicPartition(
                        topic: name.topic, partition: PartitionIndex(rawValue: name.index)),
                    on: origins[name] ?? partition.replicaNodes, bytes: sizes[name, default: 0])
                entry.isFixed = rules.pinnedTopics.contains(topic.topicId)
                partitions.append(entry)
                for broker in partition.replicaNodes where !partition.isrNodes.contains(broker) {
                    behind[broker, default: []].insert(name)
                }
            }
        }
        if needsAll, try client.hidesTopics(in: directories, beside: partitions.map(\.name.topic)) {
            throw Failure.hiddenTopics
        }
        return ClusterLayout(
            brokers: running.map { broker in
                var entry = Broker(
                    id: broker.brokerId, rack: broker.rack,
                    capacity: knowsDisks ? disks[broker.brokerId, default: 1] : 1)
                entry.mode = modes[broker.brokerId] ?? .active
                let own = directories.filter { $0.broker == broker.brokerId }
                entry.isCordoned =
                    own.contains(where: \.isCordoned)
                    && own.allSatisfy { $0.isCordoned || $0.error != .none }
                entry.room = rules.room(
                    in: own, sizes: sizes,
                    behind: behind[broker.brokerId] ?? [],
                    cancelled: cancelled[broker.brokerId] ?? [])
                return entry
            }, partitions: partitions.sorted { $0.name < $1.name })
    }
}

extension ClusterLayout {
    /// Returns the layout after the reassignments in `targets`.
    package func moving(_ targets: [PartitionName: [Int32]?]) -> ClusterLayout {
        var next = self
        for (index, partition) in partitions.enumerated() {
            if let replicas = targets[PartitionName(partition.name)] ?? nil {
                next.place(index, on: replicas)
            }
        }
        return next
    }

    /// The brokers whose disk limit the reassignments in `targets` would exceed.
    package func overdrawn(by targets: [PartitionName: [Int32]?]) -> [Int32] {
        moving(targets).brokers.values.filter(\.room.isOverdrawn).map(\.id).sorted()
    }

    /// Takes all replicas from brokers; fails if one is unknown, or a partition is pinned or has nowhere to go.
    package mutating func drain(_ brokers: [Int32], by client: KafkaClient) throws {
        // A broker that was unregistered too early can still be named by partitions.
        let known = Set(try client.cluster().brokers.map(\.brokerId))
            .union(partitions.flatMap(\.replicas))
        if let broker = brokers.first(where: { !known.contains($0) }) {
            throw Failure(
                "there is no broker \(broker)", advice: "`strom cluster status` shows the brokers.")
        }
        try empty(brokers)
    }

    /// Takes all replicas from brokers that are known to exist.
    mutating func empty(_ brokers: [Int32]) throws(Failure) {
        let names = brokers.map { "\($0)" }.joined(separator: " and ")
        let pinned = partitions.first { $0.isFixed && $0.before.contains(where: brokers.contains) }
        if let topic = pinned?.name.topic {
            throw Failure(
                "topic \(topic) is pinned, and has replicas on broker \(names)",
                advice:
                    "Move it with `\(commandLine("topic reassign", topic))`, or end the pin with "
                    + "`strom config delete --topic \(topic) \(BalanceConfiguration.pinSetting)`.")
        }
        let left = Set(vacate(brokers))
        let unplaced = partitions.filter { left.contains($0.name) }
        try requireUncordoned(for: unplaced, to: "leave broker \(names)")
        let stuck = unplaced.filter { candidates(for: $0).isEmpty }.map(\.name)
        if let first = stuck.first(where: { !$0.growsWithCluster }) ?? stuck.first {
            throw Failure(
                "\(Count.of(stuck.count, "partition")) cannot leave broker \(names), because every other "
                    + "broker that runs has a replica already; the first is \(first.topic):\(first.partition)",
                advice: first.growsWithCluster
                    ? "Add or start a broker. Only `strom cluster decommission` gives this topic fewer replicas."
                    : "Add or start a broker, or use `strom topic reassign TOPIC --replicas COUNT` to have "
                        + "fewer replicas.")
        }
        try requireRoom(for: unplaced, to: "leave broker \(names)")
    }

    /// Fails if any partition could not be placed because the only brokers that lack it are cordoned.
    private func requireUncordoned(for unplaced: [Partition], to goal: String) throws(Failure) {
        let cordoned: [Int32] = brokers.values.filter(\.isCordoned).map(\.id).sorted()
        for partition in unplaced where candidates(for: partition).isEmpty {
            guard let broker = cordoned.first(where: { !partition.replicas.contains($0) }) else {
                continue
            }
            throw Failure(
                "\(PartitionName(partition.name)) cannot \(goal), because broker \(broker) is cordoned",
                advice: "Add a broker, or take a directory from its \(CordonedPaths.setting).")
        }
    }

    /// Fails if any partition could not be placed for lack of disk space.
    private func requireRoom(for unplaced: [Partition], to goal: String) throws(Failure) {
        guard let first = unplaced.first else { return }
        let short = Set(unplaced.flatMap { candidates(for: $0).map(\.id) })
        throw Failure(
            "\(Count.of(unplaced.count, "partition")) cannot \(goal), because "
                + "\(DiskRoom.shortage(on: Array(short))); the first is \(PartitionName(first.name))",
            advice: "Add a broker or a disk, delete records, or raise that setting for all brokers."
        )
    }

    /// The new replicas of the chosen partitions when each has `count` of them.
    ///
    /// - Throws: a failure if there are too few brokers, or they lack the disk space.
    package func replicated(
        _ chosen: [PartitionName], times count: Int
    ) throws(Failure) -> [PartitionName: [Int32]?] {
        let staying = brokers.values.count { $0.mode != .leaving }
        guard count <= staying else {
            throw Failure(
                "there cannot be \(Count.of(count, "replica")), because \(Count.of(staying, "broker")) run"
                    + (staying < brokers.count ? " and stay" : "")
            )
        }
        var next = self
        let names = Set(chosen)
        next.replicate(times: count) { names.contains(PartitionName($0.name)) }
        let unplaced = next.partitions.filter {
            $0.replicas.count < count && names.contains(PartitionName($0.name))
        }
        let goal: String = "have \(Count.of(count, "replica"))"
        try next.requireUncordoned(for: unplaced, to: goal)
        try next.requireRoom(for: unplaced, to: goal)
        return Dictionary(
            uniqueKeysWithValues: next.moves.map { (PartitionName($0.name), $0.replicas) })
    }
}

extension Failure {
    /// Why a user cannot plan moves for a whole cluster.
    package static var hiddenTopics: Failure {
        Failure("this plan needs DESCRIBE on all topics", advice: "It would leave out the others.")
    }
}

extension TopicPartition {
    /// Whether the controller adds replicas as brokers join, so that no operator can take them away.
    package var growsWithCluster: Bool { TopicName.isInternal(topic) || topic == SchemasTopic.name }
}

extension PartitionName {
    package init(_ name: TopicPartition) {
        self.init(name.topic, name.partition.rawValue)
    }
}
