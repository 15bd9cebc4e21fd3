import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Telemetry
import Testing

@testable import ClusterMetadata
@testable import ClusterPeers
@testable import ClusterReplication

/// A partition on several brokers.
///
/// The test is the controller, the clock and the network.
final class CopiedPartition {
    private(set) var copies: [Int32: Copy] = [:]
    private(set) var image: PartitionImage
    var configuration = TopicConfiguration()

    /// Brokers 1 to `count`, none of which leads yet.
    init(copies count: Int32 = 2, _ configure: (inout TopicConfiguration) -> Void = { _ in }) {
        configure(&configuration)
        let ids = Array(1...count)
        image = PartitionImage(
            replicas: ids, isr: ids, leader: -1, leaderEpoch: LeaderEpoch(rawValue: 0),
            partitionEpoch: 0, directories: [])
        for id in ids { copies[id] = Copy(id, configuration) }
    }

    subscript(id: Int32) -> Copy {
        guard let copy = copies[id] else { preconditionFailure("there is no broker \(id)") }
        return copy
    }

    // MARK: The controller

    /// Begins the next epoch with this leader; only `isr` and `live` learn of it.
    func elect(_ leader: Int32, isr: [Int32]? = nil, live: [Int32]? = nil) {
        image.leader = leader
        image.isr = isr ?? image.replicas
        image.leaderEpoch = LeaderEpoch(rawValue: image.leaderEpoch.rawValue + 1)
        image.partitionEpoch += 1
        for id in live ?? image.replicas { tell(id) }
    }

    /// Lets a broker lead alone, whatever it lacks.
    func electUncleanly(_ leader: Int32) {
        image.leaderRecoveryState = PartitionImage.isRecovering
        image.uncleanEpoch = LeaderEpoch(rawValue: image.leaderEpoch.rawValue + 1)
        elect(leader, isr: [leader], live: [leader])
    }

    /// Tells a broker what the controller has decided.
    func tell(_ id: Int32) {
        let copy = self[id]
        copy.replica.applyPartitionChange(image, on: id, configuration)
        copy.fetchers.follow(copy.replica, image)
        copy.fetchers.begin()
    }

    // MARK: Records

    @discardableResult
    func append(_ values: String..., to id: Int32) throws -> AppendedBatch {
        try BrokerWorld.append(values, to: self[id].replica, at: Copy.now, acks: 1)
    }

    /// Appends one record of a transaction.
    @discardableResult
    func transact(
        as producer: ProducerID, epoch: Int16 = 0, sequence: Int32 = 0, to id: Int32,
        acks: Int16 = -1
    ) throws -> AppendedBatch {
        let replica = self[id].replica
        var batch = RecordBatchBuilder()
        batch.header.attributes.isTransactional = true
        batch.header.producerID = producer
        batch.header.producerEpoch = ProducerEpoch(rawValue: epoch)
        batch.header.baseSequence = sequence
        batch.append(timestamp: Copy.now.rawValue, key: [1], value: [2], headers: [])
        var transaction = TransactionalAppend()
        if case .verify(let given) = try replica.transactionCheck(
            producerID: producer, epoch: ProducerEpoch(rawValue: epoch), baseSequence: sequence,
            now: Copy.now)
        {
            transaction.verificationGuard = given
        }
        var buffer = ByteBuffer()
        let header = batch.finish(into: &buffer)
        var bytes = buffer.mutableBytes
        return try replica.append(
            &bytes, batchAt: 0..<header.byteCount, header: header, requiredAcks: acks,
            now: Copy.now, transaction: transaction)
    }

    /// The values in the log of each broker, committed or not.
    func values() throws -> [[String]] {
        try image.replicas.map { try BrokerWorld.allValues(in: self[$0].replica) }
    }

    // MARK: Time

    /// Lets these brokers fetch, sync and truncate until nothing changes any more.
    func settle(_ live: [Int32]? = nil) {
        for _ in 0..<20 { turn(live ?? image.replicas) }
    }

    private func turn(_ live: [Int32]) {
        for id in live {
            let copy = self[id]
            copy.network.advance()
            copy.syncs.runRound()
            copy.truncate()
            for (request, answer) in copy.network.takeRequests() {
                let isReachable = live.contains(image.leader)
                answer(isReachable ? response(to: request, by: id) : nil)
            }
        }
    }

    /// What the leader's gateway answers.
    private func response(to request: FetchRequest, by follower: Int32) -> FetchResponse {
        var response = FetchResponse()
        guard let asked = request.topics.first?.partitions.first else { return response }
        let leader = self[image.leader].replica
        var read = ReadRequest()
        read.replicaID = follower
        read.currentLeaderEpoch = LeaderEpoch(rawValue: asked.currentLeaderEpoch)
        read.lastFetchedEpoch = LeaderEpoch(rawValue: asked.lastFetchedEpoch)
        let offset = Offset(rawValue: asked.fetchOffset)
        _ = leader.note(
            fetchBy: follower, brokerEpoch: request.replicaState.replicaEpoch, at: offset, read,
            now: self[follower].network.now)
        var topic = FetchResponse.Responses()
        topic.topicId = Copy.topicID
        topic.partitions = [FetchResponse.Responses.Partitions(leader.read(at: offset, read))]
        response.responses = [topic]
        return response
    }
}

extension FetchResponse.Responses.Partitions {
    fileprivate init(_ result: ReadResult) {
        self.init()
        switch result.error {
        case nil: break
        case .log(.outOfRange): errorCode = ErrorCode.offsetOutOfRange.rawValue
        default: errorCode = ErrorCode.notLeaderOrFollower.rawValue
        }
        highWatermark = result.highWatermark.rawValue
        logStartOffset = result.logStartOffset.rawValue
        purge.endOffset = result.purge.end.rawValue
        purge.digest = result.purge.digest
        if let end = result.divergingEpoch {
            divergingEpoch.epoch = end.epoch.rawValue
            divergingEpoch.endOffset = end.endOffset.rawValue
        }
        if let slice = result.slice {
            let bytes = try? slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
            records = .bytes(bytes ?? [])
        }
    }
}

// MARK: - One broker

extension CopiedPartition {
    /// A broker's copy of the partition, with what fetches it.
    final class Copy {
        static let topicID = Uuid(high: 3, low: 4)
        static let now = Timestamp(rawValue: 1_700_000_000_000)
        private static let partition = TopicPartition(
            topic: "t", partition: PartitionIndex(rawValue: 0))

        let disk: SimulatedDisk
        let syncs: SyncQueue
        let network = FetchNetwork()
        let fetchers: ReplicaFetchers
        private(set) var replica: Replica
        /// What was removed below the high watermark.
        private(set) var lost: [Range<Offset>] = []
        /// Runs before each truncation, when the checkpoints are lowered.
        var beforeTruncation: (() -> Void)?
        /// Why truncations have failed.
        private(set) var failures: [LogError] = []
        /// What the checkpoints on the disk say, if a truncation has not ended.
        private var lowered: Replica.CheckpointRow?

        init(_ id: Int32, _ configuration: TopicConfiguration) {
            disk = SimulatedDisk(seed: UInt64(id))
            syncs = SyncQueue(disk: disk)
            var broker = BrokerConfiguration()
            broker.nodeID = id
            let network = network
            fetchers = ReplicaFetchers(
                broker,
                network: { _, timer in
                    network.whenTimeIsUp(timer)
                    return network
                }, clock: { network.now },
                faults: ReplicaFaultLog(to: Logs.silent))
            fetchers.follow(.ofThreeBrokers)
            replica = Self.open(disk, syncs, configuration, .none)
        }

        private static func open(
            _ disk: SimulatedDisk, _ syncs: SyncQueue, _ configuration: TopicConfiguration,
            _ history: LogHistory
        ) -> Replica {
            Replica(
                opening: partition, of: topicID, configuration: configuration,
                files: OpenFiles(on: disk), syncs: syncs, history: history, now: now)
        }

        /// Ends without a word, and starts again with what the last checkpoint says.
        func crash(_ kind: CrashKind) {
            let row = lowered ?? replica.checkpoint()
            lowered = nil
            disk.crash(kind)
            disk.restart()
            fetchers.forget(PartitionKey(replica))
            let history = LogHistory(
                isClean: false, recoveryPoint: row?.recoveryPoint ?? .zero,
                highWatermark: row?.highWatermark ?? .zero, logStart: .zero, cleanedTo: nil)
            replica = Self.open(disk, syncs, replica.configuration, history)
        }

        /// Goes on with an empty replica.
        func replaceDisk() throws {
            replica.endService()
            try disk.removeTree("\(Self.partition)")
            replica = Self.open(disk, syncs, replica.configuration, .none)
        }

        fileprivate func truncate() {
            for each in fetchers.context.takeTruncations() {
                each.replica.prepareTruncation(at: each.divergence, from: each.position)
                lowered = each.replica.checkpointRow
                beforeTruncation?()
                do throws(LogError) {
                    let range = try each.replica.truncate(
                        at: each.divergence, from: each.position, now: Self.now)
                    if let range { lost.append(range) }
                    lowered = nil
                    each.done()
                } catch {
                    failures.append(error)
                    if beforeTruncation == nil { Issue.record(error) }
                }
            }
        }
    }
}

extension MetadataImage {
    fileprivate static var ofThreeBrokers: MetadataImage {
        var image = MetadataImage(clusterID: "c")
        for id in 1...3 as ClosedRange<Int32> {
            image.brokers[id] = BrokerImage(
                id: id, incarnation: .zero, epoch: Int64(id),
                endpoints: [Endpoint(name: "PLAINTEXT", host: "h", port: 1, securityProtocol: 0)],
                rack: nil, directories: [], features: [], isFenced: false,
                isInControlledShutdown: false)
        }
        return image
    }
}

/// Keeps the requests of a follower until the test answers them, and its clock.
final class FetchNetwork: PeerNetwork {
    typealias Answer = @Sendable (FetchResponse?) -> Void

    private struct State {
        var requests: [(FetchRequest, Answer)] = []
        var now = Instant(nanoseconds: 0)
        var wakeTime: Instant?
        var timer: @Sendable () -> Void = {}
    }

    private let state = Lock(State())

    var now: Instant { state.withLock { $0.now } }

    /// Lets a tenth of a second pass.
    func advance() {
        let timer = state.withLock { state in
            state.now = state.now.advanced(byMilliseconds: 100)
            guard let time = state.wakeTime, time <= state.now else { return {} }
            state.wakeTime = nil
            return state.timer
        }
        timer()
    }

    func takeRequests() -> [(FetchRequest, Answer)] {
        state.withLock { state in
            defer { state.requests = [] }
            return state.requests
        }
    }

    func send<Request: RequestMessage>(
        _ request: Request, over line: ConnectionKey, to addresses: [PeerAddress], timeoutMs: Int64,
        minimumVersion: Int16,
        _ completion: @escaping @Sendable (Result<PeerReply<Request.Response>, PeerFailure>) -> Void
    ) {
        guard let fetch = request as? FetchRequest else { return }
        let answer: Answer = { response in
            guard let response = response as? Request.Response else {
                return completion(.failure(.refused))
            }
            completion(.success(PeerReply(response)))
        }
        state.withLock { $0.requests.append((fetch, answer)) }
    }

    /// When the timer is called next.
    var wakeTime: Instant? { state.withLock { $0.wakeTime } }

    func whenTimeIsUp(_ timer: @escaping @Sendable () -> Void) {
        state.withLock { $0.timer = timer }
    }

    func wake(at time: Instant?) {
        state.withLock { $0.wakeTime = [$0.wakeTime, time].compactMap(\.self).min() }
    }

    func close(_ key: ConnectionKey) {}

    func stop() {}
}
