import Bytes
import ClusterMetadata
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// A checkpoint that waits for its records.
///
/// A pipeline writes its output, and then commits its input. If the offset were copied first, a failover would skip input
/// whose output is missing. So the time is taken first, then the positions of the groups, and then the ends of all
/// partitions. The checkpoint is complete when the last stable offset of every copy has reached its end (MI4). That
/// includes the markers of transactions that were acknowledged, but not yet written out, when the ends were read.
///
/// A transaction may stay open for hours, but then it was not committed in time. So after a while, once the old cluster
/// has written out the commits that it had decided, the ends are read again, and the copies need only reach those.
struct PendingCheckpoint {
    let time: Timestamp
    let positions: MirroredGroups.Positions
    /// Whether everything else was compared with the old cluster; otherwise only the positions are written.
    let isWhole: Bool
    /// The topics that the old cluster had.
    let originals: Set<String>
    /// The copies that have reached their ends, once ``firstLate(from:to:_:)`` has returned nil.
    private(set) var completed: Set<String> = []
    private let topics: [MirrorOverview.Topic]
    /// The lowest ends that were seen; an end falls if the original loses records, and is unknown without a leader.
    private var ends: [PartitionName: Offset] = [:]
    private var lastRead: Instant?
    /// Since when only open transactions keep the copies from their ends.
    private var heldSince: Instant?
    private var passesOpenTransactions: Bool = false

    /// How long the markers of a commit may take, if the old cluster does not list its transaction.
    private static let markerMs: Int64 = 2000
    private static let rereadMs: Int64 = 5000

    init(
        at time: Timestamp, _ positions: MirroredGroups.Positions, isWhole: Bool,
        topics: [MirrorOverview.Topic], originals: Set<String>
    ) {
        self.time = time
        self.positions = positions
        self.isWhole = isWhole
        self.topics = topics
        self.originals = originals
    }

    /// The first partition whose copy has not reached its end; one whose copying has stopped is not waited for.
    mutating func firstLate(
        from source: KafkaClient, to target: KafkaClient, _ overview: MirrorOverview
    ) throws(ClientError) -> PartitionName? {
        let ids: Set<Uuid> = Set(overview.topics.map(\.topicId))
        var partitions: [PartitionName] = []
        completed = []
        for topic in topics where ids.contains(topic.topicId) {
            let running: [PartitionName] = (0..<topic.partitionCount)
                .map { PartitionName(topic.name, $0) }.filter { !overview.hasStopped($0) }
            partitions += running
            if running.count == topic.partitionCount { completed.insert(topic.name) }
        }
        if lastRead.map({ Instant.now().milliseconds(since: $0) >= Self.rereadMs }) ?? true {
            try readEnds(of: partitions, in: source)
        }
        let late: PartitionName? = partitions.first { partition in
            guard let end = ends[partition], let place = overview[partition] else { return true }
            return !place.isCurrent || place.next < end
        }
        guard late == nil, !passesOpenTransactions else { return late }
        let stable: [PartitionName: FoundOffset] = try target.offsets(
            .end, of: partitions, isolation: .readCommitted)
        let held: [PartitionName] = partitions.filter {
            stable[$0]?.offset ?? .zero < ends[$0] ?? .zero
        }
        let since: Instant = heldSince ?? .now()
        heldSince = since
        if !held.isEmpty, Instant.now().milliseconds(since: since) >= Self.markerMs,
            try source.awaitCommits()
        {
            passesOpenTransactions = true
            for partition in held { ends[partition] = nil }
            lastRead = nil
        }
        return held.first
    }

    private mutating func readEnds(of partitions: [PartitionName], in source: KafkaClient)
        throws(ClientError)
    {
        lastRead = .now()
        let found: [PartitionName: FoundOffset] = try BrokerPoll(source, topics: nil)
            .offsets(.end, of: partitions)
        ends.merge(found.mapValues(\.offset), uniquingKeysWith: min)
    }
}

extension KafkaClient {
    /// Waits up to two seconds for the markers of the transactions that are being committed; false if some are missing.
    ///
    /// Kafka before 3.0 lists none, and no cluster lists those that the user may not describe.
    func awaitCommits() throws(ClientError) -> Bool {
        guard try hasCoordinators(in: TopicName.transactionState) else { return false }
        var filter: TransactionFilter = TransactionFilter()
        filter.states = [.prepareCommit]
        let deadline: Instant = Instant.now().advanced(byMilliseconds: 2000)
        repeat {
            do {
                filter.producerIDs = try transactions(filter).map(\.producerID)
            } catch {
                guard error.isLasting else { throw error }
                return true
            }
            if filter.producerIDs.isEmpty { return true }
            Thread.sleep(milliseconds: 20)
        } while Instant.now() < deadline
        return false
    }

    /// False if a partition of the coordinators' topic is known to have no leader.
    func hasCoordinators(in topic: String) throws(ClientError) -> Bool {
        try metadata(of: [topic]).topics.flatMap(\.partitions).allSatisfy { $0.leaderId >= 0 }
    }
}
