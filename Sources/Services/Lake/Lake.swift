import KeyStores
import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterPeers
import Configuration
import Iceberg
import KafkaMessages
import KafkaProtocol
import Parquet
import Syscalls
import Telemetry

/// What the parts of a broker's lake share: the threads, the store, the limits on memory and the way to other brokers.
///
/// Between rounds a table holds no rows and no metadata, so the turns bound the memory for any number of tables.
final class Lake: Sendable {
    let work: LakeWork
    let store: LakeStore
    /// For work that holds a table's metadata.
    ///
    /// It may wait for one of the ``jobs``, here or on another broker.
    let rounds: Turns
    /// For work that holds rows.
    let jobs: Turns
    /// For a ``Verification``, which holds the offsets of rows.
    let checks: Turns
    let awaited = AwaitedBrokers()
    let indexes: IndexStores
    /// How many bytes of rows a job may hold.
    ///
    /// Buffers have spare room, and pages of the log need some too.
    let rowBytes: Int
    /// The time by which the age of rows and snapshots is measured; a clock that jumps does not move it.
    let trustedTime = Lock(Timestamp(rawValue: 0))

    /// How long a leader may take for a question that needs no disk, and at first for an order.
    static let surveyMs: Int32 = 5000
    static let orderMs: Int32 = 120_000

    init(_ work: LakeWork, _ store: LakeStore, keys: any KeyStore.Type) {
        self.work = work
        self.store = store
        // One more than there are threads, so that a long job leaves room for short ones.
        let jobCount = work.broker.configuration.lake.threads + 1
        rounds = Turns(2 * jobCount, work)
        jobs = Turns(jobCount, work)
        checks = Turns(1, work)
        rowBytes = min(work.broker.memory.ceiling / 4 / jobCount / 4, RowGroup.fullByteCount)
        indexes = IndexStores(keys, storeBytes: rowBytes, work)
    }

    var broker: BrokerCore { work.broker }

    func stop() {
        work.stop()
        awaited.stop()
        indexes.stop()
        for turns in [rounds, jobs, checks] { turns.stop() }
    }

    // MARK: Asking

    /// Sends a request to another broker, which answers those of a connection in their order; `done` runs on the queue.
    func send(_ request: AskLakeRequest, to node: Int32, _ done: @escaping Reply) {
        let share: Int = request.table.utf8.reduce(0) { ($0 + Int($1)) % 4 }
        let line: Int
        switch LakeQuestion(rawValue: request.question) {
        case .survey, .consent: line = 0
        case .offsets, .values, .keys: line = 1
        case .write, .upsert:
            // An order behind a long one would time out, and close the connection of both.
            let isLong: Bool = request.timeoutMs > Self.orderMs
            line = isLong ? 7 + share : request.order.isUrgent ? 2 : 1
        default: line = 3 + share
        }
        let reply = awaited.expect(node, in: broker.image, work.continuing(done))
        broker.askBroker(
            node, request, over: .lake(line), timeoutMs: Int64(request.timeoutMs) + 1000
        ) {
            reply(AskLakeResponse($0, from: node))
        }
    }

    /// Asks all other live brokers at once; `done` gets the faults.
    func askOthers(_ request: AskLakeRequest, _ done: @escaping @Sendable ([LakeFault]) -> Void) {
        let nodes = broker.image.liveBrokers.map(\.id).filter { $0 != broker.nodeID }
        guard !nodes.isEmpty else { return done([]) }
        let answers = Lock<[LakeFault?]>([])
        for node in nodes {
            send(request, to: node) { response in
                let all = answers.withLock { answers in
                    answers.append(response.fault)
                    return answers
                }
                if all.count == nodes.count { done(all.compactMap { $0 }) }
            }
        }
    }

    /// What a leader has answered about its share of the partitions.
    struct LeaderAnswer: Sendable {
        let node: Int32
        let orders: [PartitionOrder]
        let response: AskLakeResponse

        /// One for each order, also if the leader has failed.
        var reports: [PartitionReport] {
            guard let fault else { return response.partitions }
            return orders.map { PartitionReport(of: $0, fault) }
        }

        var fault: LakeFault? {
            guard response.fault?.code != .requestTimedOut else {
                return LakeFault(.requestTimedOut, "broker \(node) has not done its part in time")
            }
            let fits = response.partitions.map(\.index) == orders.map(\.index)
            return response.fault
                ?? (fits ? nil : .lasting("broker \(node) names other partitions"))
        }
    }

    /// Asks the leader of each partition about it, all at once; `done` gets the answers by ascending node.
    func askLeaders(
        _ request: AskLakeRequest, about orders: [PartitionOrder], of topic: TopicImage,
        _ done: @escaping @Sendable ([LeaderAnswer]) -> Void
    ) {
        let shares = Dictionary(grouping: orders) { topic.partition($0.index)?.leader ?? -1 }
        guard !shares.isEmpty else { return done([]) }
        let answers = Lock<[LeaderAnswer]>([])
        for (node, share) in shares.sorted(by: { $0.key < $1.key }) {
            var request = request
            (request.topicId, request.partitions) = (topic.id, share)
            let take: Reply = { response in
                let all = answers.withLock { answers in
                    answers.append(LeaderAnswer(node: node, orders: share, response: response))
                    return answers.count == shares.count ? answers : nil
                }
                if let all { done(all.sorted { $0.node < $1.node }) }
            }
            if node < 0 {
                take(AskLakeResponse(.passing("it has no leader")))
            } else if node == broker.nodeID {
                answerAsLeader(request, take)
            } else {
                send(request, to: node, take)
            }
        }
    }

    /// Asks where each partition of a topic begins, goes on behind a pointer, and ends; the reports are by index.
    func survey(
        _ topic: TopicImage, from pointer: LakeTable.Pointer?,
        _ done: @escaping @Sendable ([PartitionReport]) -> Void
    ) {
        let orders = (0..<Int32(topic.partitions.count)).map {
            PartitionOrder($0, of: topic, from: pointer?.position($0) ?? LakeTable.Position())
        }
        askLeaders(AskLakeRequest(.survey, timeoutMs: Self.surveyMs), about: orders, of: topic) {
            done($0.flatMap(\.reports).sorted { $0.index < $1.index })
        }
    }

    // MARK: Answering

    /// Answers a question of brokers, on any thread; a survey is answered at once.
    func answerAsLeader(_ request: AskLakeRequest, _ done: @escaping Reply) {
        switch LakeQuestion(rawValue: request.question) {
        case .write, .upsert: WriteJob.begin(request, in: self, done)
        case .offsets, .values, .keys: OffsetListing(request, in: self, done).begin()
        default:
            var response = AskLakeResponse()
            response.partitions = request.partitions.map { order in
                do throws(LakeFault) {
                    return try CommittedRecords(behind: order, of: request.topicId, on: broker)
                        .survey
                } catch {
                    return PartitionReport(of: order, error)
                }
            }
            done(response)
        }
    }
}

extension PartitionOrder {
    init(_ index: Int32, of topic: TopicImage, from position: LakeTable.Position, to end: Int64 = 0)
    {
        self.init()
        (self.index, endOffset) = (index, end)
        leaderEpoch = topic.partition(index)?.leaderEpoch.rawValue ?? 0
        (nextOffset, lastEpoch) = (position.nextOffset.rawValue, position.lastEpoch.rawValue)
        epochEnds = position.epochEnds
    }
}
