import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages

// Who leads when a broker comes or goes. Each of these changes as many partitions as fit in one batch, and
// says whether there is more to do; after a crash in the middle the next controller does the rest.

/// What an election asks of a topic's settings, several times for each partition: a copy of all would be slow.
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
    /// - Returns: whether there was more than fits, with room kept for `reserved` records.
    mutating func withdraw(_ broker: Int32, reserving reserved: Int = 0) -> Bool {
        changePartitions(elections(without: broker), reserving: reserved) { partition, election in
            guard partition.isr.contains(broker) || partition.leader == broker else { return nil }
            return election.result(without: broker, in: partition)
        }
    }

    /// As ``withdraw(_:reserving:)`` for a broker that has started anew.
    ///
    /// It stays a candidate, whose log is compared with the others', unless its directory is a backup. After a crash
    /// it may lack records of topics that do not wait for disks. If a directory is missing, the broker says which
    /// replicas have lost their records (``Controller/assignReplicas(_:now:)``).
    mutating func withdraw(restarted broker: Registration, hasCrashed: Bool) -> Bool {
        let (id, backups) = (broker.id, BackupDirectories(of: broker, in: image))
        return changePartitions(elections(without: id, hasCrashed: hasCrashed)) {
            partition, election in
            let isShared = partition.replicas.count > 1
            if isShared, partition.replicas.contains(id), backups.hold(partition, on: id) {
                let kept = partition.disqualifying(id)
                guard kept != partition else { return nil }
                let wanted = kept.candidates.isEmpty ? partition.withoutRecords(of: id) : kept
                return election.result(of: wanted, from: wanted)
            }
            guard
                partition.isr.contains(id) || partition.leader == id
                    || partition.eligibleLeaderReplicas.contains(id)
            else { return nil }
            // A report could not tell that a log which does not wait for disks was closed in order.
            guard isShared, election.keepsHistory, hasCrashed || election.waitsForDisks() else {
                return election.result(without: id, in: partition)
            }
            let wanted = partition.afterRestart(of: id)
            return election.result(of: wanted, from: wanted)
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
        changePartitions(elections()) { partition, election in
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
        image.topics.all.contains { topic in topic.partitions.contains { $0.leader == broker } }
    }

    /// How the partitions of a topic get their leaders; `absent` leads none, and may have crashed.
    func elections(
        without absent: Int32? = nil, hasCrashed: Bool = false
    ) -> (TopicImage) -> LeaderElection {
        let (image, keepsEligibleLeaders) = (image, keepsEligibleLeaders)
        let keepsHistory = image.clusterVersion >= 1
        // Apache Kafka never waits for disks.
        let isOfKafka = absent.flatMap { image.brokers[$0] }?.isOfKafka == true
        let configurations = TopicConfigurations(
            image, on: configuration.nodeID, given: configuration)
        let usable = image.brokers.compactMap { $0 != absent && $1.isUsable ? $0 : nil }
        let demoted = image.demotedNodes
        return { topic in
            var known: ElectionSettings?
            let configuration = {
                let resolved = known ?? ElectionSettings(configurations.unthrottled(topic))
                known = resolved
                return resolved
            }
            var election = LeaderElection(
                canLead: { usable.contains($0) },
                hasDirectory: { image.hasDirectory(of: $1, on: $0) },
                allowsUnclean: { configuration().allowsUnclean })
            election.demoted = demoted
            election.keepsHistory = keepsHistory
            election.waitsForDisks = { configuration().durability == .sync }
            if keepsEligibleLeaders {
                election.leastInSync = { $0.leastInSync(configuration().minInsyncReplicas) }
            }
            if hasCrashed {
                election.hasDoubts = {
                    $0 == absent && (isOfKafka || configuration().durability == .async)
                }
            }
            return election
        }
    }

    /// Brings partitions to what `change` makes of them; nil leaves one as it is.
    private mutating func changePartitions(
        _ elections: (TopicImage) -> LeaderElection, reserving reserved: Int = 0,
        _ change: (PartitionImage, LeaderElection) -> PartitionImage?
    ) -> Bool {
        for topic in image.topics.all.sorted(by: { $0.id < $1.id }) {
            let election = elections(topic)
            for (index, partition) in topic.partitions.enumerated() {
                guard let next = change(partition, election),
                    let record = PartitionChangeRecord(
                        from: partition, to: next, of: Int32(index), topic: topic.id)
                else { continue }
                guard room > reserved else { return true }
                add(.partitionChange(record))
            }
        }
        return false
    }
}
