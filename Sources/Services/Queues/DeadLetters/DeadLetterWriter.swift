import ClusterBroker
import ClusterGroups
import ClusterMetadata
import ClusterReplication
import ClusterShares
import Configuration
import KafkaProtocol
import LogEngine
import Scheduling
import ServiceToolkit
import Syscalls
import Telemetry

/// Writes rejected and exhausted records to the dead-letter topics of their groups, at least once (KIP-1191).
///
/// A record is archived only when its letter is committed. Until then it stays in flight.
final class DeadLetterWriter: Sendable {
    private struct State {
        /// The partitions that have a task.
        var active: Set<SharePartitionKey> = []
        /// The runner of the tasks, created for the first dead letter.
        var runner: ServiceRunner?
    }

    private let state = Lock(State())
    private let queue: WorkQueue
    /// Each batch under way holds up to a page, so this bounds the memory for any number of partitions.
    private let batches = Semaphore(permits: 4)

    /// How much of a log is read for one batch of letters.
    static let pageBytes = 1 << 20

    init(_ execution: Execution) {
        queue = WorkQueue(name: "strom-dlq", .background(threads: 1), execution: execution)
    }

    func stop() {
        cancelTasks()
        queue.stop()
    }

    func cancelTasks() { state.withLock { $0.runner }?.cancelTasks() }

    /// Has the due letters of a partition written, until a batch fails.
    func add(_ partition: SharePartition, on broker: BrokerCore) {
        let (runner, isNew) = state.withLock { state in
            let runner = state.runner ?? ServiceRunner(on: broker, queue: queue)
            state.runner = runner
            return (runner, state.active.insert(partition.key).inserted)
        }
        guard isNew else { return }
        runner.startHere { [self] in
            while try await batches.withPermit({ try await writeBatch(of: partition, runner) }) {}
            state.withLock { _ = $0.active.remove(partition.key) }
        }
    }

    /// Writes some letters, and returns whether more are due.
    private func writeBatch(of partition: SharePartition, _ runner: ServiceRunner) async throws
        -> Bool
    {
        let due = partition.withLock { $0.state.failure == nil ? $0.state.deadLetters : [] }
            .sorted { $0.firstOffset < $1.firstOffset }
        let result: Result<Int64, DeadLetterError>
        do {
            result = try await runner.result { try send(due, of: partition, on: runner.broker, $0) }
        } catch let error as DeadLetterError {
            result = .failure(error)
        }
        let now = runner.now
        defer { partition.proceed(now: now) }
        return partition.withLock { shared in
            shared.state.endDeadLetters(due, with: result, now: now)
            return shared.state.wantsDeadLetters(now: now)
        }
    }

    /// Unless it throws, `done` gets the offset before which the letters are committed.
    private func send(
        _ due: [StateBatch], of partition: SharePartition, on broker: BrokerCore,
        _ done: @escaping @Sendable (Result<Int64, DeadLetterError>) -> Void
    ) throws(DeadLetterError) {
        let key = partition.key
        let source = partition.replica.partition
        let settings = ShareGroupSettings(
            of: key.groupID, in: broker.image, broker.configuration)
        // A group that reads its own dead letters would write them again and again.
        guard !due.isEmpty, let name = settings.deadLetterTopic, name != source.topic else {
            return done(.success(.max))
        }
        guard let commits = partition.broker?.commits else { return }
        let shares: ShareConfiguration = broker.configuration.shares
        // Kafka stores a name without the prefix too.
        if shares.createsDeadLetterTopics, broker.image.topics[name] == nil,
            name.hasPrefix(shares.deadLetterPrefix)
        {
            return broker.createDeadLetterTopic(name) { refusal in
                // The next attempt finds the topic.
                let reason: String =
                    refusal.map { "it cannot be created (\($0))" } ?? "it is being created"
                done(.failure(DeadLetterError(reason)))
            }
        }
        let topic = try DeadLetterTopic(name, for: key.partition, on: broker)
        // After INVALID_TIMESTAMP the letters are sent without timestamps, so that a wrong clock does not stop the
        // group.
        let isClockWrong = partition.withLock { $0.state.letterFailure?.fault.isOfClock == true }
        var letters = DeadLetterBatch(
            for: due,
            .init(
                groupID: key.groupID, source: source, deliveryLimit: settings.deliveryCountLimit,
                copiesRecords: settings.copiesDeadLetters, maxBytes: topic.maxBytes,
                time: isClockWrong ? .none : broker.wallTime))
        try fill(&letters, from: partition)
        let reached = letters.end
        let count = letters.builder.recordCount
        let byteCount = letters.builder.byteCount
        guard reached > due[0].firstOffset else {
            throw DeadLetterError("its max.message.bytes is too small")
        }
        broker.memory.enter(byteCount, in: .shares)
        topic.write(letters, commits) { [memory = broker.memory] fault in
            memory.enter(-byteCount, in: .shares)
            if fault == nil { partition.context.meter.deadLetters.add(count) }
            done(fault.map { .failure($0) } ?? .success(reached))
        }
    }

    private func fill(_ letters: inout DeadLetterBatch, from partition: SharePartition)
        throws(DeadLetterError)
    {
        var request = ReadRequest()
        request.currentLeaderEpoch = partition.leaderEpoch
        request.maxBytes = Self.pageBytes
        let result = partition.replica.read(at: Offset(rawValue: letters.end), request)
        guard result.logStartOffset.rawValue <= letters.end else {
            letters.addWithoutRecords(upTo: result.logStartOffset.rawValue)
            return
        }
        guard let bytes = try? CommittedPage(result).bytes, !bytes.isEmpty else {
            throw DeadLetterError(
                "offset \(letters.end) of \(partition.replica.partition) cannot be read")
        }
        let memory = partition.context.memory
        var entered = 0
        defer { memory.enter(-entered, in: .shares) }
        unsafe letters.add(from: bytes.span.bytes) { byteCount in
            memory.enter(byteCount - entered, in: .shares)
            entered = byteCount
        }
    }
}
