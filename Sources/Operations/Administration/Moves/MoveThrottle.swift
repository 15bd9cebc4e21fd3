import Configuration
import Encoding
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The settings that limit the rate of moves (KIP-73): topics list replicas, and brokers have rates.
///
/// Entries of other partitions stay as they are, and so do the rates for all brokers.
package struct MoveThrottle {
    private let client: KafkaClient

    static let rates = ["leader", "follower"].map { "\($0).replication.throttled.rate" }
    /// The setting that limits the moves between the data directories of a broker.
    package static let directoryRate = "replica.alter.log.dirs.io.max.bytes.per.second"
    /// The size of the list of throttled replicas that one round adds to a topic.
    ///
    /// A setting's value holds 32,767 bytes, or four such lists, which leaves room for those of interrupted commands.
    private static let bytesPerRound: Int = 8000

    package init(client: KafkaClient) {
        self.client = client
    }

    /// Divides moves into rounds whose replicas fit into the lists of their topics.
    package func rounds(of targets: [PartitionName: [Int32]?]) throws -> [[PartitionName: [Int32]?]]
    {
        var rounds = [targets]
        for topic in try client.metadata(of: nil).topics {
            var bytes = 0
            for partition in topic.partitions {
                let name = PartitionName(topic.name ?? "", partition.partitionIndex)
                guard let target = targets[name] ?? nil else { continue }
                let round = min(bytes / Self.bytesPerRound, rounds.count)
                if round == rounds.count { rounds.append([:]) }
                rounds[0].removeValue(forKey: name)
                rounds[round][name] = target
                for broker in Set(partition.replicaNodes + target) {
                    bytes += "\(name.index):\(broker),".utf8.count
                }
            }
        }
        return rounds
    }

    /// The rates that ``limit(_:to:)`` would replace.
    ///
    /// A broker that the lists name for one of these partitions, or for one that moves, has the rate of an interrupted
    /// or a running command. That rate must end with its moves, so it is left out.
    package func earlierRates(for targets: [PartitionName: [Int32]?]) throws -> EarlierRates {
        var brokers: Set<Int32> = []
        for topic in try client.metadata(of: nil).topics {
            for partition in topic.partitions {
                let name: PartitionName = PartitionName(topic.name ?? "", partition.partitionIndex)
                if let target = targets[name] ?? nil {
                    brokers.formUnion(partition.replicaNodes + target)
                }
            }
        }
        let moving: Set<PartitionName> = Set(try client.moves().map(\.name))
        for (partition, broker) in try listedReplicas()
        where targets[partition] != nil || moving.contains(partition) {
            brokers.remove(broker)
        }
        var earlier: EarlierRates = EarlierRates()
        for broker in try running(of: brokers) {
            for rate in try client.configs(of: .broker(broker), keys: Self.rates)
            where rate.isSet(for: .broker(broker)) {
                earlier.values[broker, default: [:]][rate.name] = rate.value
            }
        }
        return earlier
    }

    /// Limits the old and the new replicas of partitions; those in sync are never slowed down.
    ///
    /// - Returns: their brokers.
    package func limit(_ targets: [PartitionName: [Int32]?], to rate: Int64) throws -> Set<Int32> {
        var brokers: Set<Int32> = []
        for topic in try client.metadata(of: nil).topics {
            guard let name = topic.name else { continue }
            var entries: Set<String> = []
            for partition in topic.partitions {
                guard let target = targets[PartitionName(name, partition.partitionIndex)] ?? nil
                else { continue }
                let replicas = (partition.replicaNodes + target).filter { $0 >= 0 }
                brokers.formUnion(replicas)
                entries.formUnion(replicas.map { "\(partition.partitionIndex):\($0)" })
            }
            if !entries.isEmpty { try changeLists(of: name) { $0.union(entries) } }
        }
        try set(Self.rates, of: brokers, to: "\(rate)")
        return brokers
    }

    /// Takes partitions that do not move from the lists, and ends the rates that no other move needs.
    ///
    /// The rates are those of `limited` and of the brokers that the lists have named for these partitions. They are
    /// removed, unless `earlier` has others.
    package func release(
        _ partitions: some Sequence<PartitionName>, limited: Set<Int32> = [],
        restoring earlier: EarlierRates = EarlierRates()
    ) throws {
        let moves = try client.reassignments()
        let moving = moves.flatMap { topic in
            topic.partitions.map { PartitionName(topic.name, $0.partitionIndex) }
        }
        let idle = Set(partitions).subtracting(moving)
        var brokers = limited
        for topic in Set(idle.map(\.topic)) {
            try changeLists(of: topic) { entries in
                entries.filter { entry in
                    let numbers = entry.split(separator: ":").compactMap { Int32($0) }
                    guard numbers.count == 2, idle.contains(PartitionName(topic, numbers[0]))
                    else { return true }
                    brokers.insert(numbers[1])
                    return false
                }
            }
        }
        for topic in moves where try lists(of: topic.name).contains(where: { !$0.entries.isEmpty })
        {
            brokers.subtract(topic.partitions.flatMap(\.replicas))
        }
        for broker in try running(of: brokers) {
            try client.change(
                .broker(broker), Self.rates.map { (key: $0, value: earlier.values[broker]?[$0]) })
        }
    }

    /// Releases the partitions whose lists name one of these brokers.
    package func release(partitionsOf brokers: [Int32]) throws {
        try release(listedReplicas().filter { brokers.contains($0.broker) }.map(\.partition))
    }

    /// The replicas that the lists of all topics name one by one.
    package func listedReplicas() throws -> [(partition: PartitionName, broker: Int32)] {
        var replicas: [(partition: PartitionName, broker: Int32)] = []
        for topic in try listingTopics() {
            for entry in try lists(of: topic).flatMap(\.entries) {
                let numbers = entry.split(separator: ":").compactMap { Int32($0) }
                guard numbers.count == 2 else { continue }
                replicas.append((PartitionName(topic, numbers[0]), numbers[1]))
            }
        }
        return replicas
    }

    /// Limits the moves between the data directories of brokers.
    package func limitDirectories(of brokers: Set<Int32>, to rate: Int64) throws {
        try set([Self.directoryRate], of: brokers, to: "\(rate)")
    }

    /// Removes all rates of the running brokers.
    ///
    /// A controller does not list the brokers, so when connected to one, `named` supplies them.
    ///
    /// - Returns: the brokers whose rates were removed.
    package func clearRates(including named: [Int32]) throws -> [Int32] {
        let listed = try client.cluster().brokers.filter { !$0.isFenced }.map(\.brokerId)
        let changes = (Self.rates + [Self.directoryRate]).map { (key: $0, value: String?.none) }
        var cleared: [Int32] = []
        for node in Set(try client.isAtControllers() ? listed + named : listed).sorted() {
            do throws(ClientError) {
                try client.change(.broker(node), changes)
                cleared.append(node)
            } catch {
                // A controller need not be a broker.
                guard case .refused(.brokerIdNotRegistered, _, _) = error else { throw error }
            }
        }
        return cleared
    }

    /// Removes the lists of topics.
    package func clearLists(of topics: [String]) throws {
        for topic in topics {
            do throws(ClientError) {
                try client.change(
                    .topic(topic), ThrottledReplicas.settingNames.map { (key: $0, value: nil) })
            } catch {
                guard case .noSuchTopic = error else { throw error }
            }
        }
    }

    /// The topics that list replicas, as far as the client may read their settings.
    package func listingTopics() throws -> [String] {
        let names = try client.metadata(of: nil).topics.compactMap(\.name)
        let lists = try client.configs(ThrottledReplicas.settingNames, ofTopics: names)
        return names.filter { name in lists[name]?.contains { $0.isSet(for: .topic(name)) } ?? false
        }
    }

    /// The lists of a topic; none if it was deleted.
    private func lists(of topic: String) throws -> [(key: String, entries: Set<String>)] {
        do throws(ClientError) {
            return try client.configs(of: .topic(topic), keys: ThrottledReplicas.settingNames).map {
                list in
                let entries = (list.value ?? "").split { $0 == "," || $0 == " " }
                return (list.name, Set(entries.map { String($0) }))
            }
        } catch {
            guard case .noSuchTopic = error else { throw error }
            return []
        }
    }

    private func changeLists(of topic: String, _ change: (Set<String>) -> Set<String>) throws {
        var changes: [(key: String, value: String?)] = []
        for (key, entries) in try lists(of: topic) where entries != ["*"] {
            let next = change(entries)
            guard next != entries else { continue }
            let text = next.sorted().joined(separator: ",")
            guard text.utf8.count <= Int(Int16.max) else {
                throw Failure(
                    "so many partitions of topic \(topic) cannot be throttled at once",
                    advice:
                        "Cancel its moves with `\(commandLine("topic reassign", topic, options: " --cancel"))`. "
                        + "Strom's commands with --throttle then move them in rounds.")
            }
            changes.append((key, next.isEmpty ? nil : text))
        }
        if !changes.isEmpty { try client.change(.topic(topic), changes) }
    }

    private func set(_ rates: [String], of brokers: Set<Int32>, to rate: String) throws {
        for broker in try running(of: brokers) {
            try client.change(.broker(broker), rates.map { (key: $0, value: rate) })
        }
    }

    /// Only brokers that run can be asked and changed.
    private func running(of brokers: Set<Int32>) throws -> [Int32] {
        try client.cluster().brokers.filter { !$0.isFenced }.map(\.brokerId).filter(
            brokers.contains)
    }
}
