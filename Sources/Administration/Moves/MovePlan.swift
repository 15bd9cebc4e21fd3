import Balancing
package import ClusterMetadata
import Configuration
package import Encoding
package import KafkaClient
import KafkaMessages
import KafkaProtocol
package import LogEngine
package import Text

/// The brokers that partitions are to have, to be shown before anything moves.
package struct MovePlan {
    /// The change of one partition.
    package struct Step: Equatable {
        package let partition: PartitionName
        package let from: [Int32]
        package let to: [Int32]
        /// The size of one replica.
        package let bytes: Int64

        /// The brokers that have to copy the partition.
        package var copies: Int { to.count { !from.contains($0) } }
    }

    package let steps: [Step]
    /// Whether the balancer is carrying it out.
    package private(set) var isUnderWay: Bool = false

    init(steps: [Step], isUnderWay: Bool) {
        self.steps = steps
        self.isUnderWay = isUnderWay
    }

    /// The plan of the cluster's balancer; without one, the same planner's for `layout`, which has no traffic.
    ///
    /// `tell` gets what the balancer does, if it is not off.
    package static func balancing(
        by client: KafkaClient, tell: (String) -> Void = { _ in },
        or layout: () throws -> ClusterLayout
    ) throws -> MovePlan {
        if let report = try BalanceReport(by: client, withPlan: true) {
            tell("the balancer's state is \(report.sentence)")
            if let plan = try report.plan(by: client) { return plan }
            tell("it has no plan now, so this one leaves out the traffic")
        }
        var layout = try layout()
        layout.balance(countsExactly: true)
        return MovePlan(layout)
    }

    /// What a layout changes.
    package init(_ layout: ClusterLayout) {
        steps = layout.moves.map { move in
            Step(
                partition: PartitionName(move.name.topic, move.name.partition.rawValue),
                from: move.before, to: move.replicas, bytes: move.bytes)
        }
    }

    /// The format of kafka-reassign-partitions, for `strom topic reassign --from-file`.
    package var file: JSON {
        .object([
            ("version", .int(1)),
            (
                "partitions",
                .array(
                    steps.map { step in
                        .object([
                            ("topic", .string(step.partition.topic)),
                            ("partition", JSON(step.partition.index)),
                            ("replicas", .array(step.to.map { JSON($0) })),
                        ])
                    })
            ),
        ])
    }

    package var json: JSON {
        .array(
            steps.map { step in
                .object([
                    ("topic", .string(step.partition.topic)),
                    ("partition", JSON(step.partition.index)),
                    ("replicas", .array(step.from.map { JSON($0) })),
                    ("newReplicas", .array(step.to.map { JSON($0) })),
                    ("bytesToCopy", JSON(step.bytes * Int64(step.copies))),
                ])
            })
    }
}

extension ClusterLayout {
    /// The brokers that run, and all partitions with their sizes.
    ///
    /// - Throws: a failure while partitions move: nobody knows yet where they will be. With `needsAll`, also if the
    ///   brokers hold a topic that the user may not see.
    package static func present(by client: KafkaClient, needsAll: Bool = false) throws
        -> ClusterLayout
    {
        guard try client.reassignments().isEmpty else {
            throw Failure(
                "partitions are moving", advice: "`strom topic reassign` shows when they are done.")
        }
        return try before([], by: client, needsAll: needsAll)
    }

    /// The same while partitions move, as if these moves were cancelled.
    package static func before(_ moves: [Move], by client: KafkaClient, needsAll: Bool) throws
        -> ClusterLayout
    {
        var origins: [PartitionName: [Int32]] = [:]
        for move in moves {
            origins[move.name] = move.replicas.filter { !move.adding.contains($0) }
        }
        // A broker that has just died does not answer, and is fenced by the next attempt.
        let (running, directories) = try client.retrying { () throws(ClientError) in
            let running = try client.cluster().brokers.filter { !$0.isFenced }
            return (running, try client.logDirectories(of: running.map(\.brokerId)))
        }
        let sizes = directories.sizes
        let disks = Dictionary(grouping: directories, by: \.broker).mapValues { directories in
            directories.reduce(Int64(0)) { $0 + ($1.totalBytes ?? 0) }
        }
        let knowsDisks = running.allSatisfy { disks[$0.brokerId, default: 0] > 0 }
        let partitions = try client.metadata(of: nil).topics.flatMap { topic in
            topic.partitions.map { partition in
                let name = PartitionName(topic.name ?? "", partition.partitionIndex)
                return Partition(
                    TopicPartition(
                        topic: name.topic, partition: PartitionIndex(rawValue: name.index)),
                    on: origins[name] ?? partition.replicaNodes, bytes: sizes[name, default: 0])
            }
        }
        let unlisted =
            needsAll ? Set(sizes.keys.map(\.topic)).subtracting(partitions.map(\.name.topic)) : []
        if !unlisted.isEmpty,
            try client.metadata(of: Array(unlisted)).topics.contains(where: {
                $0.errorCode == ErrorCode.topicAuthorizationFailed.rawValue
            })
        {
            throw Failure.hiddenTopics
        }
        let modes = try client.nodeModes()
        return ClusterLayout(
            brokers: running.map { broker in
                var entry = Broker(
                    id: broker.brokerId, rack: broker.rack,
                    capacity: knowsDisks ? disks[broker.brokerId, default: 1] : 1)
                entry.mode = modes[broker.brokerId] ?? .active
                let free = directories.filter { $0.broker == broker.brokerId }.compactMap(
                    \.usableBytes)
                if !free.isEmpty { entry.room = free.reduce(0, +) / 10 * 9 }
                return entry
            }, partitions: partitions.sorted { $0.name < $1.name })
    }
}

extension ClusterLayout {
    /// The layout with partitions on the brokers that were named for them.
    package func moving(_ targets: [PartitionName: [Int32]?]) -> ClusterLayout {
        var next = self
        for (index, partition) in partitions.enumerated() {
            if let replicas = targets[PartitionName(partition.name)] ?? nil {
                next.place(index, on: replicas)
            }
        }
        return next
    }

    /// Takes all replicas from brokers; fails if one is unknown, or a partition has nowhere to go.
    package mutating func drain(_ brokers: [Int32], by client: KafkaClient) throws {
        // A broker that was unregistered too early can still be named by partitions.
        let known = Set(try client.cluster().brokers.map(\.brokerId))
            .union(partitions.flatMap(\.replicas))
        if let broker = brokers.first(where: { !known.contains($0) }) {
            throw Failure(
                "there is no broker \(broker)", advice: "`strom cluster status` shows the brokers.")
        }
        let stuck = vacate(brokers)
        if let first = stuck.first(where: { !$0.growsWithCluster }) ?? stuck.first {
            let names = brokers.map { "\($0)" }.joined(separator: " and ")
            throw Failure(
                "\(Count.of(stuck.count, "partition")) cannot leave broker \(names), because every other "
                    + "broker that runs has a replica already; the first is \(first.topic):\(first.partition)",
                advice: first.growsWithCluster
                    ? "Add or start a broker. Only `strom cluster decommission` gives this topic fewer replicas."
                    : "Add or start a broker, or use `strom topic reassign TOPIC --replicas COUNT` to have "
                        + "fewer replicas.")
        }
    }

    /// The brokers of partitions that are to have so many replicas.
    ///
    /// - Throws: a failure if there are fewer brokers.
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
