import Administration
import ClusterController
import ClusterMetadata
import Commands
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import ServiceMessages
import Syscalls

/// Opens copied topics for producers, and waits until their leaders take writes.
///
/// The leaders abort the copied transactions and forget the copied producers by themselves (decision 26).
struct MirrorOpener {
    /// A topic of the new cluster that has a mark.
    struct Copy {
        let name: String
        let partitions: [PartitionName]
        let mark: MirrorMark
    }

    private let target: KafkaClient
    private let timeoutMs: Int64
    /// Whether the other cluster may have had more than the copies have.
    private let isForced: Bool

    init(_ target: KafkaClient, timeoutMs: Int64, isForced: Bool) {
        self.isForced = isForced
        self.target = target
        self.timeoutMs = timeoutMs
    }

    /// Opens the copies, each together with its further `settings`.
    ///
    /// `confirm` sees the transactional producers first, and prevents all changes by throwing.
    ///
    /// - Returns: how many copied transactions were open, and are aborted.
    func open(
        _ copies: [Copy], with settings: [String: [(key: String, value: String?)]],
        onlyChecking: Bool, confirm: ([ActiveProducer]) throws -> Void
    ) throws -> Int {
        let closed: [Copy] = copies.filter(\.mark.isClosed)
        let copied: [ActiveProducer] = try producers(in: closed.flatMap(\.partitions))
        try confirm(copied)
        let openCount: Int = copied.count { $0.transactionStart != nil }
        guard !onlyChecking else { return openCount }
        try noteForks(of: closed)
        try reserveProducerIDs(above: copied)
        for copy in closed {
            // In one change, so that no record gets in unchecked.
            let changes = (settings[copy.name] ?? []) + copy.mark.opening(isForced: isForced)
            try MirrorSide.new.needing("ALTER_CONFIGS on topic \(copy.name)") {
                () throws(ClientError) in try target.change(.topic(copy.name), changes)
            }
        }
        try awaitLeaders(of: copies)
        try resumeTables(among: copies)
        try target.reset(MirrorMark.flag, ofTopics: copies.map(\.name))
        try target.reset(MirrorMark.id, ofTopics: copies.map(\.name))
        return openCount
    }

    /// Stores where the copies end, so that their originals can later become copies in their turn.
    private func noteForks(of copies: [Copy]) throws {
        let level: Int16 = try target.features().level(of: SupportedFeature.clusterVersion)
        guard level >= ClusterClosure.clusterLevel else { return }
        let partitions: [PartitionName] = copies.flatMap(\.partitions)
        let stable = try target.allOffsets(.end, of: partitions, isolation: .readCommitted)
        let ends = try target.allOffsets(.end, of: partitions)
        let forks: [SwitchedCluster.Topic] = copies.map { copy in
            let sorted: [PartitionName] = copy.partitions.sorted()
            return SwitchedCluster.Topic(
                name: copy.name, originalId: copy.mark.original,
                ends: sorted.map { ends[$0]?.rawValue ?? 0 },
                stableEnds: sorted.map { stable[$0]?.rawValue ?? 0 })
        }
        do throws(ClientError) {
            for batch in forks.batches {
                let request: ControlSwitchRequest = .init(
                    action: SwitchAction.noteForks.rawValue, topics: batch)
                _ = try target.control(request, name: "the new cluster")
            }
        } catch {
            guard case .refused(.clusterAuthorizationFailed, _, _) = error else { throw error }
            Notice.print(
                "the user lacks CLUSTER_ACTION, so the old cluster cannot be reused as a standby later"
            )
        }
    }

    /// The transactional producers, and of each partition the one with the largest id.
    private func producers(in partitions: [PartitionName]) throws(ClientError) -> [ActiveProducer] {
        var found: [ActiveProducer] = []
        for partition in partitions {
            let all = try MirrorSide.new.needing("READ on topic \(partition.topic)") {
                () throws(ClientError) in
                try target.producers(topic: partition.topic, partition: partition.index)
            }
            found += all.filter {
                $0.transactionStart != nil || $0.coordinatorEpoch >= 0 || $0 == all.last
            }
        }
        return found
    }

    /// Makes new producers get ids that no copied record has, and if it is forced, that the other cluster cannot have given.
    private func reserveProducerIDs(above copied: [ActiveProducer]) throws(ClientError) {
        let unused: [Int64] =
            isForced ? [MetadataImage(clusterID: "").unusedProducerID(now: .now())] : []
        guard let largest = (copied.map(\.id.rawValue) + unused).max() else { return }
        let name: String = TransactionConfiguration.firstProducerID
        try MirrorSide.new.needing("ALTER_CONFIGS on the cluster") { () throws(ClientError) in
            let present = try target.configs(of: .allBrokers, keys: [name]).first?.value
            guard largest >= (present.flatMap { Int64($0) } ?? 0) else { return }
            try target.change(.allBrokers, [(name, "\(largest + 1)")])
        }
    }

    /// Lets merged tables go on, whose inputs have counted a loss at a forced opening.
    private func resumeTables(among copies: [Copy]) throws {
        guard isForced else { return }
        let topics = try target.topicsByName()
        let opened: Set<String> = Set(copies.map(\.name))
        for copy in copies {
            guard let topic = topics[copy.name], topic.isMerged, opened.contains(topic.writtenName)
            else { continue }
            let wait: Wait = target.wait()
            while try target.control(.resume, topic: copy.name).partitions.contains(
                where: \.isStopped)
            {
                try wait.pause(
                    for: "the merged table \(copy.name)", advice: "Run this command again.")
            }
        }
    }

    private func awaitLeaders(of copies: [Copy]) throws {
        let deadline: Instant = Instant.now().advanced(byMilliseconds: timeoutMs)
        while let closed = try firstClosed(among: copies) {
            guard Instant.now() < deadline else {
                throw Failure(
                    "the topics are opened, but \(closed) does not take records yet",
                    advice: "`strom cluster status` names brokers that are down or behind. "
                        + "Then run this command again.")
            }
            Thread.sleep(milliseconds: 50)
        }
    }

    /// Asks all brokers once; one that does not answer counts only by the partitions that lack a leader.
    private func firstClosed(among copies: [Copy]) throws(ClientError) -> String? {
        let brokers: [Int32] = try target.metadata(of: []).brokers.map(\.nodeId)
        var opening: MirrorOpening = MirrorOpening(of: copies.flatMap(\.partitions))
        let request: DescribeProducersRequest = opening.request
        for broker in brokers {
            let response: DescribeProducersResponse? = try? target.using(.broker(broker)) {
                connection throws(ClientError) in try connection.ask(request)
            }
            if let response { opening.note(response) }
        }
        return opening.firstClosed.map { "partition \($0)" }
    }
}
