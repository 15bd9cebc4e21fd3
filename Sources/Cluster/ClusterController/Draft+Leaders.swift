import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages

// The elections that follow when a broker comes or goes. Each function changes as many partitions as fit into one
// batch, and returns whether there is more to do. After a crash the next controller does the rest.

/// The topic settings that an election reads several times per partition; copying all settings would be slow.
private struct ElectionSettings {
    let allowsUnclean: Bool
    let durability: Durability
    let minInsyncReplicas: Int

    init(_ topic: TopicConfiguration) {
        allowsUnclean = topic.uncleanLeaderElectionEnable
        durability = topic.durability
        minInsyncReplicas = topic.minInsyncReplicas
    }
}

extension Draft {
    /// Takes a broker from the in-sync replicas, and from the lead, of all its partitions.
    ///
    /// - Returns: whether changes remain for another batch; space for `reserved` records stays free in this one.
    mutating func withdraw(_ broker: Int32, reserving reserved: Int = 0) -> Bool {
        changePartitions(elections(without: broker), reserving: reserved) { partition, election in
            guard partition.isr.contains(broker) || partition.leader == broker else { return nil }
            return election.result(without: broker, in: partition)
        }
    }

    /// As ``withdraw(_:reserving:)`` for a broker that has restarted.
    ///
    /// The broker stays a candidate, whose log is compared with the other candidates' logs, unless its directory is a
    /// backup or its log was truncated. After a crash it may lack records of topics with `async` durability. If a
    /// directory is missing, the broker reports which replicas are lost (``Controller/assignReplicas(_:now:)``).
    ///
    /// A partition's only replica leads even if it lacks records. The loss is counted, and the partition recovers as
    /// after an unclean election.
    mutating func withdraw(restarted broker: Registration, hasCrashed: Bool) -> Bool {
        let id = broker.id
        let backups = BackupDirectories(of: broker, in: image)
        let losses = image.usesOwnRecords ? broker.losses : LossReport()
        return changeEachPartition(elections(without: id, hasCrashed: hasCrashed)) {
            key, partition, election in
            guard partition.replicas.contains(id) else { return nil }
            let lacksRecords = backups.hold(partition, on: id) || losses.shortened.contains(key)
            if lacksRecords, partition.replicas.count > 1 {
                let kept = partition.disqualifying(id)
                guard kept != partition else { return nil }
                let wanted = kept.candidates.isEmpty ? partition.withoutRecords(of: id) : kept
                return election.result(of: wanted, from: wanted)
            }
            var next = election.result(ofRestart: id, hasCrashed: hasCrashed, in: partition)
            guard election.keepsHistory, lacksRecords || losses.doubtful.contains(key),
                !next.hasLeader, partition.candidates == [id]
            else { return next }
            if lacksRecords { next.leaderRecoveryState = PartitionImage.isRecovering }
            // Count a loss only once: a registration can be retried, and a restore has counted one for every partition.
            let isCounted = !partition.hasLeader && partition.uncleanEpoch == partition.leaderEpoch
            return isCounted || losses.isRestored ? next : election.afterLoss(next)
        }
    }

    /// As ``withdraw(_:reserving:)`` for the replicas in some of a broker's data directories.
    mutating func withdraw(
        _ broker: Int32, from directories: Set<Uuid>, reserving reserved: Int
    ) -> Bool {
        changePartitions(elections(), reserving: reserved) { partition, election in
            guard partition.isr.contains(broker) || partition.leader == broker,
                directories.contains(partition.directory(on: broker))
            else { return nil }
            var election = election
            election.canLead = { [canLead = election.canLead] in $0 != broker && canLead($0) }
            return election.result(of: partition.withoutInSync(broker), from: partition)
        }
    }

    /// Finds leaders for the partitions that have none.
    ///
    /// - Returns: whether there was more than fits.
    mutating func electMissingLeaders() -> Bool {
        if arrangeDiskless() { return true }
        return changePartitions(elections()) { partition, election in
            partition.hasLeader ? nil : election.result(of: partition, from: partition)
        }
    }

    /// Gives partitions back to their first replicas, where these are in sync.
    ///
    /// - Returns: whether there was more than fits.
    mutating func electPreferredLeaders() -> Bool {
        changePartitions(elections()) { partition, election in
            guard partition.hasLeader, partition.leader != partition.replicas.first else {
                return nil
            }
            var election = election
            election.prefersFirst = true
            return election.result(of: partition, from: partition)
        }
    }

    /// Gives the partitions that demoted brokers lead to other replicas in sync.
    ///
    /// - Returns: whether there was more than fits.
    mutating func replaceDemotedLeaders() -> Bool {
        changePartitions(elections()) { partition, election in
            guard election.demoted.contains(partition.leader) else { return nil }
            var election = election
            election.prefersFirst = true
            return election.result(of: partition, from: partition)
        }
    }

    /// Whether a broker leads a partition.
    func leadsSomething(_ broker: Int32) -> Bool {
        image.topics.all.contains { topic in topic.allPartitions.contains { $0.leader == broker } }
    }

    /// Returns a function that builds a topic's election rules; the broker `absent` cannot be elected.
    func elections(
        without absent: Int32? = nil, hasCrashed: Bool = false
    ) -> (TopicImage) -> LeaderElection {
        let image = image
        let keepsEligibleLeaders = keepsEligibleLeaders
        let keepsHistory = image.usesOwnRecords
        // Apache Kafka never waits for disks.
        let isOfKafka = absent.flatMap { image.brokers[$0] }?.isOfKafka == true
        var layers: BrokerLayers = brokerLayers
        // A broker that does not wait for its disk can lose records in a crash, whatever this node's file says.
        if image.registeredValues(of: RegisteredSettings.durability).contains(where: {
            $0.lowercased() == "async"
        }) {
            layers.given[RegisteredSettings.durability] = "async"
        }
        let configurations: TopicConfigurations = TopicConfigurations(image, layers: layers)
        let usable = image.brokers.compactMap { $0 != absent && $1.isUsable ? $0 : nil }
        let demoted = image.demotedNodes
        let heldOut: [Int32] = image.brokers.compactMap { $1.heldOut == nil ? nil : $0 }
        var unindexed: [Uuid: [Int32]] = [:]
        for broker in image.brokers.values {
            for topic in disks[broker]?.unindexedTopics ?? [] {
                unindexed[topic, default: []].append(broker.id)
            }
        }
        var known: [Uuid: ElectionSettings] = [:]
        return { topic in
            let configuration = {
                let resolved =
                    known[topic.id] ?? ElectionSettings(configurations.unthrottled(topic))
                known[topic.id] = resolved
                return resolved
            }
            var election = LeaderElection(
                canLead: { usable.contains($0) },
                hasDirectory: { image.hasDirectory(of: $1, on: $0) },
                allowsUnclean: { configuration().allowsUnclean })
            election.demoted = demoted
            election.reluctant = heldOut + (unindexed[topic.id] ?? [])
            election.floor = { $0.inSyncFloor(configuration().minInsyncReplicas) }
            election.keepsHistory = keepsHistory
            election.waitsForDisks = { configuration().durability == .sync }
            if keepsEligibleLeaders {
                election.minInSync = { $0.minInSync(configuration().minInsyncReplicas) }
            }
            if hasCrashed {
                election.hasDoubts = {
                    $0 == absent && (isOfKafka || configuration().durability == .async)
                }
            }
            return election
        }
    }

    /// Applies `change` to every partition, where nil means no change; returns true if the batch filled up first.
    private mutating func changePartitions(
        _ elections: (TopicImage) -> LeaderElection, reserving reserved: Int = 0,
        _ change: (PartitionImage, LeaderElection) -> PartitionImage?
    ) -> Bool {
        changeEachPartition(elections, reserving: reserved) { change($1, $2) }
    }

    /// Applies a change that depends on which partition it is to every partition; returns true if the batch filled up first.
    mutating func changeEachPartition(
        _ elections: (TopicImage) -> LeaderElection, reserving reserved: Int = 0,
        _ change: (PartitionKey, PartitionImage, LeaderElection) -> PartitionImage?
    ) -> Bool {
        for topic in image.topics.all.sorted(by: { $0.id < $1.id }) where topic.backing.hasElections
        {
            let election = elections(topic)
            for (index, partition) in topic.allPartitions.enumerated() {
                let key = PartitionKey(topic: topic.id, partition: Int32(index))
                guard let next = change(key, partition, election),
                    let record = PartitionChangeRecord(
                        from: partition, to: next, of: key.partition, topic: topic.id)
                else { continue }
                guard room > reserved else { return true }
                add(.partitionChange(record))
            }
        }
        return false
    }
}
