import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import KeyValueStores
import ObjectStorage
import Parquet
import ServiceMessages
import ServiceToolkit
import Syscalls
import Telemetry

/// What the parts of a broker's lake share: the threads, the store, the limits on memory and the way to other brokers.
///
/// Between rounds a table holds no rows and no metadata. So three semaphores bound the memory for any number of tables.
final class Lake: Sendable {
    let context: LakeContext
    let store: LakeStore
    /// Limits the work that holds a table's metadata.
    ///
    /// Its holder may wait for one of the ``jobs``, here or on another broker, but never the other way round.
    let rounds: Semaphore
    /// Limits the work that holds rows.
    let jobs: Semaphore
    /// Allows one verification at a time, because each holds the offsets or keys of rows.
    let verifications = Semaphore(permits: 1)
    let awaited = AwaitedBrokers()
    /// Counts the syncs that have begun, also those for a flush.
    let begunSyncs: Lock<Int> = Lock(0)
    let indexes: IndexStores
    /// The store for readers that only want to prune.
    let impatientStore: LakeStore
    let fileOffsets: FileOffsets = FileOffsets()
    /// Nil if the store is a folder.
    let cache: ObjectCache?
    /// How many bytes of rows a job may hold.
    ///
    /// The jobs share a quarter of the broker's memory. Rows get a quarter of each share, because buffers have spare room
    /// and pages of the log need some too.
    let rowBytes: Int
    /// The time that decides the age of rows and snapshots; a jump of the wall clock does not move it.
    let trustedTime = Lock(Timestamp(rawValue: 0))

    /// How long a broker may take for a request that needs no disk.
    static let quickTimeoutMs: Int32 = 5000
    /// How long a leader may take to write its files, until it has been late once.
    static let firstWriteTimeoutMs: Int32 = 120_000

    init(
        _ context: LakeContext, _ store: LakeStore, keys: any KeyValueStore.Type,
        cacheMemory: ServiceAccount?
    ) {
        self.context = context
        self.store = store
        impatientStore = store.impatient()
        let broker = context.runner.broker
        // There is one more job than threads, so that a long job leaves room for short ones.
        let jobCount = context.threadCount + 1
        rounds = Semaphore(permits: 2 * jobCount)
        jobs = Semaphore(permits: jobCount)
        rowBytes = min(broker.memory.ceiling / 4 / jobCount / 4, RowGroup.fullByteCount)
        indexes = IndexStores(keys, storeBytes: rowBytes, context)
        cache = cacheMemory.map {
            ObjectCache(store.objects, maxBytes: broker.memory.ceiling / 16, HeldMemory(in: $0)) {
                context.runner.now
            }
        }
    }

    /// The store for commits and their jobs.
    var objects: any ObjectStore { cache ?? store.objects }

    /// Has the objects of a topic's table read again, as after a failure: an operator may replace a damaged one.
    func forgetObjects(of topic: Uuid) {
        guard let cache, let table = broker.image.lakeTables[topic: topic],
            let prefix = try? store.prefix(of: table)
        else { return }
        cache.forget(folder: prefix)
    }

    var runner: ServiceRunner { context.runner }
    var broker: BrokerCore { runner.broker }
    var now: Instant { runner.now }

    /// Returns why a table's job may not run now; nil if it may.
    func obstacle(to job: TableJob) -> LakeError? {
        let image: MetadataImage = broker.image
        guard !broker.jobs.mayRun(job, in: image) else { return nil }
        return broker.jobs.pause(of: job, in: image).map(LakeError.permanent)
            ?? .transient("broker \(broker.nodeID) has just crashed in the work on this table")
    }

    /// Ends the tasks; the next round repeats what they were doing.
    func stop() {
        // A call to the store may hang, and a service has only a second or two to stop.
        runner.stop(waitingMs: 400)
        indexes.stop()
    }

    // MARK: Asking

    /// Sends requests at once, each to its broker, and returns the responses in the same order.
    ///
    /// A negative node stands for a partition without a leader.
    func ask(_ requests: [(node: Int32, request: AskLakeRequest)]) async throws -> [AskLakeResponse]
    {
        guard !requests.isEmpty else { return [] }
        return try await runner.result { done in
            let responses = Lock([AskLakeResponse?](repeating: nil, count: requests.count))
            for (index, (node, request)) in requests.enumerated() {
                send(request, to: node) { response in
                    let all = responses.withLock { responses in
                        precondition(responses[index] == nil, "a request was answered twice")
                        responses[index] = response
                        return responses.compactMap(\.self)
                    }
                    if all.count == requests.count { done(all) }
                }
            }
        }
    }

    private func send(_ request: AskLakeRequest, to node: Int32, _ done: @escaping Reply) {
        guard node >= 0 else { return done(AskLakeResponse(.transient("it has no leader"))) }
        guard node != broker.nodeID else { return answerAsLeader(request, done) }
        let reply = awaited.expect(node, in: broker.image, done)
        // The extra second lets the other broker's own time-out arrive first.
        broker.askBroker(
            node, request, over: .lake(LakeConnection(for: request).number),
            timeoutMs: Int64(request.timeoutMs) + 1000
        ) {
            reply(AskLakeResponse($0, from: node))
        }
    }

    /// What a leader has answered about its share of the partitions.
    struct LeaderAnswer: Sendable {
        let node: Int32
        let partitions: [PartitionRequest]
        let response: AskLakeResponse

        /// One report for each partition, even if the leader has failed.
        var reports: [PartitionReport] {
            guard let fault else { return response.partitions }
            return partitions.map { PartitionReport(of: $0, fault) }
        }

        var fault: LakeError? {
            guard response.fault?.code != .requestTimedOut else {
                return LakeError(.requestTimedOut, "broker \(node) has not done its part in time")
            }
            let fits = response.partitions.map(\.index) == partitions.map(\.index)
            return response.fault
                ?? (fits ? nil : .permanent("broker \(node) names other partitions"))
        }
    }

    /// Asks the leader of each partition about it, and returns the answers by ascending node.
    func askLeaders(
        _ request: AskLakeRequest, about partitions: [PartitionRequest], of topic: TopicImage
    ) async throws -> [LeaderAnswer] {
        let shares = Dictionary(grouping: partitions) { topic.anyPartition($0.index)?.leader ?? -1 }
        let requests = shares.sorted { $0.key < $1.key }.map { node, share in
            var request = request
            request.topicId = topic.id
            request.partitions = share
            return (node: node, request: request)
        }
        return zip(requests, try await ask(requests)).map {
            LeaderAnswer(node: $0.node, partitions: $0.request.partitions, response: $1)
        }
    }

    /// Returns for each partition, by index, where its log begins, where the table resumes, and where the log ends.
    func listOffsets(of topic: TopicImage, from pointer: LakeTable.Pointer?) async throws
        -> [PartitionReport]
    {
        let partitions = (0..<Int32(topic.partitions.count)).map {
            PartitionRequest($0, of: topic, from: pointer?.position($0) ?? LakeTable.Position())
        }
        let request = AskLakeRequest(.listOffsets, timeoutMs: Self.quickTimeoutMs)
        let answers = try await askLeaders(request, about: partitions, of: topic)
        return answers.flatMap(\.reports).sorted { $0.index < $1.index }
    }

    /// Throws if most of the other brokers that answer have a time that is earlier than `time` by more than `skewMs`.
    func checkClock(_ time: Timestamp, allowingMs skewMs: Int64) async throws {
        let request = AskLakeRequest(.listOffsets, timeoutMs: Self.quickTimeoutMs)
        let others: [Int32] = broker.image.liveBrokers.map(\.id).filter { $0 != broker.nodeID }
        let clocks: [Int64] = try await ask(others.map { ($0, request) }).map(\.clockMs).filter {
            $0 > 0
        }
        guard 2 * clocks.count(where: { time.rawValue - $0 > skewMs }) > clocks.count else {
            return
        }
        throw LakeError.permanent(
            "the clock of broker \(broker.nodeID) is far ahead of the others, and Hudi's instants "
                + "could never go back; correct it")
    }

    // MARK: Answering

    /// Answers the request of a broker, on any thread; `listOffsets` is answered at once.
    func answerAsLeader(_ request: AskLakeRequest, _ done: @escaping Reply) {
        let operation: LakeOperation? = LakeOperation(rawValue: request.question)
        let job: TableJob? = broker.image.topics[request.topicId].map { TableJob(.lake, of: $0) }
        // The status of a paused table needs its offsets.
        if operation != .listOffsets, let fault = job.flatMap(obstacle) {
            return done(AskLakeResponse(fault))
        }
        switch operation {
        case .write, .upsert:
            runner.startHere(as: job) { [self] in done(try await WriteJob.run(request, in: self)) }
        case .offsets, .values, .keys, .sample:
            let start = now
            runner.start(as: job) { [self] in
                done(try await OffsetListing(request, in: self).run(since: start))
            }
        default:
            var response: AskLakeResponse = .init(clockMs: broker.wallTime.rawValue)
            response.partitions = request.partitions.map { asked in
                do throws(LakeError) {
                    return try CommittedRecords(resuming: asked, of: request.topicId, on: broker)
                        .bounds
                } catch {
                    return PartitionReport(of: asked, error)
                }
            }
            done(response)
        }
    }
}

/// A partition in a request to its leader: the table's position, and the offset at which to stop.
typealias PartitionRequest = AskLakeRequest.Partitions
/// What a leader reports about a partition.
typealias PartitionReport = AskLakeResponse.Partitions
/// A callback that gets a response, once.
typealias Reply = @Sendable (AskLakeResponse) -> Void

extension PartitionRequest {
    init(_ index: Int32, of topic: TopicImage, from position: LakeTable.Position, to end: Int64 = 0)
    {
        self.init()
        self.index = index
        endOffset = end
        leaderEpoch = topic.anyPartition(index)?.leaderEpoch.rawValue ?? 0
        nextOffset = position.nextOffset.rawValue
        lastEpoch = position.lastEpoch.rawValue
        epochEnds = position.epochEnds
    }
}
