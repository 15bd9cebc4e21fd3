package import Bytes
package import Configuration
package import KafkaProtocol
package import LogEngine

/// A topic and its partitions as the cluster knows them.
package struct TopicImage: Sendable, Equatable {
    package let name: String
    package let id: Uuid
    /// The partitions by number, with the hidden children of a rescaling that has not switched.
    ///
    /// Only code that stores, replicates or places partitions needs the hidden ones. All other code uses ``partitions``.
    package internal(set) var allPartitions: PartitionList = []
    /// Nil for a topic without any of Strom's features, so that most topics need no memory for it.
    private var parsed: Parsed?

    private final class Parsed: Sendable, Equatable {
        let definition: TopicDefinition

        init(_ definition: TopicDefinition) { self.definition = definition }

        static func == (left: Parsed, right: Parsed) -> Bool { left.definition == right.definition }
    }

    init(name: String, id: Uuid) {
        self.name = name
        self.id = id
    }

    /// What kind of topic it is.
    package internal(set) var definition: TopicDefinition {
        get { parsed?.definition ?? TopicDefinition() }
        set { parsed = newValue == TopicDefinition() ? nil : Parsed(newValue) }
    }

    /// Nil unless a rescaling was ever begun.
    package var scaling: TopicScaling? { parsed?.definition.state.scaling }

    /// The partitions that clients see.
    package var partitions: PartitionList {
        scaling?.attempt.map { allPartitions.limited(to: Int($0.children.lowerBound)) }
            ?? allPartitions
    }

    /// Whether a rescaling has switched.
    package var isRescaled: Bool { scaling?.steps.isEmpty == false }

    /// Says which records of a partition are no moved keys of a rescaling; nil if there can be none.
    package func keyFilter(of partition: Int32) -> PartitionKeyFilter? {
        scaling?.keyFilter(of: partition)
    }

    /// The offset below which a partition has copies of its parent's records; 0 unless it is a child that has switched.
    package func copiedEnd(of partition: Int32) -> Offset {
        Offset(rawValue: scaling?.origin(of: partition)?.copiedEnd ?? 0)
    }

    /// Whether the brokers have derived a partition's batch from another log, by merging or for a rescaling.
    package func isDerived(_ partition: Int32, at offset: Offset) -> Bool {
        parsed?.definition.isMerged == true || offset < copiedEnd(of: partition)
    }

    /// Whether it holds state of the broker's own; clients do not write to it (M-13).
    package var isInternal: Bool { TopicName.isInternal(name) }

    /// The partition with this number, if clients see it.
    package func partition(_ index: Int32) -> PartitionImage? {
        scaling?.attempt?.children.contains(index) == true ? nil : anyPartition(index)
    }

    /// The partition with this number, even if it is hidden.
    package func anyPartition(_ index: Int32) -> PartitionImage? {
        allPartitions.indices.contains(Int(index)) ? allPartitions[Int(index)] : nil
    }
}

/// A partition: who holds it, who leads it, in which epoch.
package struct PartitionImage: Sendable, Equatable {
    /// The brokers that hold it, the preferred leader first.
    package var replicas: [Int32]
    /// Those that have all that was acknowledged.
    package var isr: [Int32]
    package var removing: [Int32] = []
    package var adding: [Int32] = []
    /// -1 for none.
    package var leader: Int32
    /// Rises whenever the leader changes or restarts.
    package internal(set) var leaderEpoch: LeaderEpoch
    /// Rises with every change of the partition.
    package internal(set) var partitionEpoch: Int32
    /// 1 after an unclean election, until the new leader has recovered.
    package var leaderRecoveryState: Int8 = 0
    /// The data directory on each of ``replicas``.
    package var directories: [Uuid]
    package var eligibleLeaderReplicas: [Int32] = []
    package var lastKnownEligibleLeaders: [Int32] = []
    /// The replicas that the controller has removed from ``isr``, but that have not missed a commit yet.
    ///
    /// A leader commits nothing while there are any: it first confirms the smaller set, which empties the list.
    package var formerMembers: [Int32] = []
    /// The last epoch whose leader may have lacked committed records when it was elected.
    package var uncleanEpoch = LeaderEpoch.none
    /// How many events may have taken committed records from it; always 0 without ``MetadataImage/usesOwnRecords``.
    ///
    /// It rises before a leader serves the log that lacks them, and never within a leader's epoch. It says that there
    /// was a loss, and the leader epochs say where. A restored backup brings an older count back, so compare it with `!=`.
    package var lossCount: Int32 = 0
    /// The leader that was deposed because it lacks committed records of ``formerMembers``; -1 for none.
    package var disputedLeader: Int32 = -1
    /// Data directories that went missing with all committed records, while nobody could take over.
    package var missingDirectories: [Uuid] = []
    /// What the object store holds of it; nil for nothing.
    package var tier: TierPointer?
    /// Nil unless its topic is diskless.
    package var diskless: DisklessImage?
    /// The first epoch after the topic was a mirror; the batches of earlier epochs are another cluster's.
    package var openedEpoch: LeaderEpoch = LeaderEpoch.none
    /// Whether it is written with acks=1 or acks=0, so that a silent leader stays until its session ends.
    package var hasLeaderAcks: Bool = false

    package init(
        replicas: [Int32], isr: [Int32], removing: [Int32] = [], adding: [Int32] = [],
        leader: Int32, leaderEpoch: LeaderEpoch, partitionEpoch: Int32,
        leaderRecoveryState: Int8 = 0, directories: [Uuid], eligibleLeaderReplicas: [Int32] = [],
        lastKnownEligibleLeaders: [Int32] = [], formerMembers: [Int32] = [],
        uncleanEpoch: LeaderEpoch = LeaderEpoch.none, lossCount: Int32 = 0,
        disputedLeader: Int32 = -1, missingDirectories: [Uuid] = [], tier: TierPointer? = nil
    ) {
        self.replicas = replicas
        self.isr = isr
        self.removing = removing
        self.adding = adding
        self.leader = leader
        self.leaderEpoch = leaderEpoch
        self.partitionEpoch = partitionEpoch
        self.leaderRecoveryState = leaderRecoveryState
        self.directories = directories
        self.eligibleLeaderReplicas = eligibleLeaderReplicas
        self.lastKnownEligibleLeaders = lastKnownEligibleLeaders
        self.formerMembers = formerMembers
        self.uncleanEpoch = uncleanEpoch
        self.lossCount = lossCount
        self.disputedLeader = disputedLeader
        self.missingDirectories = missingDirectories
        self.tier = tier
    }

    /// How many replicas must be in sync for acks=all, where the topic asks for `configured`.
    ///
    /// Replicas that are still coming do not raise it: producers go on while a topic gets more of them.
    package func minInSync(_ configured: Int) -> Int {
        min(configured, max(1, replicas.count - adding.count))
    }

    /// How many members stay in the in-sync set however silent or slow they are: ``minInSync(_:)``, and a majority.
    package func inSyncFloor(_ configured: Int) -> Int {
        max(minInSync(configured), (replicas.count - adding.count) / 2 + 1)
    }

    /// ``leaderRecoveryState`` after an unclean election.
    package static let isRecovering: Int8 = 1

    /// Whether there is a broker that answers for it.
    package var hasLeader: Bool { leader >= 0 }

    /// Whether a broker holds it, but is not in ``isr``.
    ///
    /// A replica that a move adds does not count: nothing depends on it yet.
    package func isOutOfSync(_ broker: Int32) -> Bool {
        replicas.contains(broker) && !isr.contains(broker) && !adding.contains(broker)
    }
}
