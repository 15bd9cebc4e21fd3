internal import ClusterBroker
internal import ClusterMetadata
internal import ClusterPeers
internal import ClusterReplication
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// A client of one partition that keeps its one connection to the first leader, and writes the numbers from 0 on.
///
/// It gives up at its first error. All of it runs in the world's one thread.
final class DirectClient: @unchecked Sendable {
    enum Work: Equatable {
        case writes(acks: Int16, isIdempotent: Bool = false)
        case reads
    }

    let name: String
    let work: Work
    let topic: SharedTopic
    let partition: Int32
    /// How many numbers it has sent.
    private(set) var count: Int = 0
    private(set) var acknowledged: [Int] = []
    /// The refusals and hints that it has got.
    private(set) var nudgeCount: Int = 0
    /// The leader that its first refusal has named.
    private(set) var namedLeader: Int32?
    private let id: Int64
    private let stage: ClusterStage
    private let connection: SimulatedConnection
    private var error: ErrorCode?
    private var inFlight: Int = 0
    private var isStopping: Bool = false

    /// A batch is known by its timestamp, which is older than any clock's time, and too young to expire.
    private var firstTimestamp: Int64 { 1_700_000_000_000 - 43_200_000 + id * 100_000 }

    /// `software` is a name and a version, with a space between them.
    init(
        _ id: Int, _ work: Work, of topic: SharedTopic, _ partition: Int32, software: String,
        at address: PeerAddress, on stage: ClusterStage
    ) {
        self.id = Int64(id)
        self.work = work
        self.topic = topic
        self.partition = partition
        self.stage = stage
        name = "\(software), which \(work) in \(topic.name)-\(partition),"
        connection = SimulatedConnection(to: address, on: stage)
        let words: [String] = software.split(separator: " ").map(String.init)
        let versions: ApiVersionsRequest = .init(
            clientSoftwareName: words[0], clientSoftwareVersion: words[1])
        connection.send(EncodedRequest(versions) { _ in }, timeoutMs: 60_000) { _ in }
    }

    /// Why it has given up; nil if it has not.
    var failure: String? { error.map { "\($0)" } ?? (connection.isOpen ? nil : "disconnected") }

    var isDone: Bool { failure != nil || inFlight == 0 }

    /// Sends nothing new.
    func stop() { isStopping = true }

    func close() { connection.close() }

    /// Sends a request now and then, with up to five in flight.
    func proceed() {
        guard failure == nil, !isStopping || !isDone else { return }
        if case .writes(let acks, let isIdempotent) = work {
            if inFlight < 5, !isStopping {
                count += 1
                write(count - 1, acks: acks, isIdempotent: isIdempotent)
            }
        } else if inFlight == 0 {
            read()
        }
        stage.later(within: 20_000..<250_000) { [self] in proceed() }
    }

    /// Its numbers in a replica, in the order of the log.
    func numbers(in process: SimulatedProcess) throws(Breach) -> [Int] {
        let log: [RecordBatchHeader] =
            try process.broker.replica(of: topic.id, partition)?
            .batchHeaders(in: process.broker.image, nil) ?? []
        return log.map { Int($0.maxTimestamp - firstTimestamp) }
            .filter((0..<count).contains)
    }

    private func write(_ number: Int, acks: Int16, isIdempotent: Bool) {
        var builder: RecordBatchBuilder = RecordBatchBuilder()
        if isIdempotent {
            builder.header.producerID = ProducerID(rawValue: id)
            builder.header.producerEpoch = ProducerEpoch(rawValue: 0)
            builder.header.baseSequence = Int32(number)
        }
        builder.append(timestamp: firstTimestamp + Int64(number), key: nil, value: [0])
        var produce: ProduceRequest = ProduceRequest(
            builder.finish(), to: TopicPartition(topic.name, partition), topicID: topic.id)
        produce.acks = acks
        produce.timeoutMs = 30_000
        let request: EncodedRequest<ProduceResponse> = EncodedRequest(produce) { $0.response }
        guard acks != 0 else { return connection.post(request, witness: .init()) }
        inFlight += 1
        let witness: SimulatedConnection.Witness<ProduceResponse> = .init(answered: {
            [self] response, process in
            guard ProduceAnswer(response).error == .notLeaderOrFollower,
                process.broker.replica(of: topic.id, partition)?.leaderEpoch.rawValue == 0,
                process.ledReplica(of: topic.id, partition) != nil,
                process.broker.doubt.successors.isEmpty,
                (try? numbers(in: process))?.contains(number) == true
            else { return }
            process.checkers.report("PA8", "\(name) is refused \(number), which is stored")
        })
        connection.send(request, timeoutMs: 60_000, witness: witness) { [self] result in
            inFlight -= 1
            guard let response = try? result.get() else { return }
            take(response, to: number)
        }
    }

    private func take(_ response: ProduceResponse, to number: Int) {
        if response.nodeEndpoints.contains(where: { $0.port == 0 }) { nudgeCount += 1 }
        switch ProduceAnswer(response).error {
        case .none: acknowledged.append(number)
        case let other where error == nil:
            error = other
            namedLeader = response.responses.first?.partitionResponses.first?.currentLeader.leaderId
        default: break
        }
    }

    private func read() {
        let asked: FetchRequest.Topics = .init(
            topicId: topic.id, partitions: [.init(partition: partition, partitionMaxBytes: 1)])
        let request: EncodedRequest<Int16?> = EncodedRequest(FetchRequest(topics: [asked])) {
            $0.response.responses.first?.partitions.first?.errorCode
        }
        inFlight += 1
        connection.send(request, timeoutMs: 60_000) { [self] result in
            inFlight -= 1
            if (try? result.get()) == ErrorCode.notLeaderOrFollower.rawValue { nudgeCount += 1 }
        }
    }
}
