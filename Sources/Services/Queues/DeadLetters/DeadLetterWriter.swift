import Bytes
import ClusterBroker
import ClusterGroups
import ClusterReplication
import ClusterShares
import Configuration
import KafkaProtocol
import LogEngine
import Scheduling
import Syscalls
import Telemetry

/// Writes rejected and exhausted records to the dead-letter topics of their groups, at least once (KIP-1191).
///
/// A record is archived only when its letter is committed. Until then it stays in flight.
final class DeadLetterWriter: Sendable {
    private struct State {
        /// The partitions that wait for their turn or have it.
        var enlisted: Set<SharePartitionKey> = []
        var line: [SharePartition] = []
    }

    private let state = Lock(State())
    private let queue: WorkQueue

    /// So much of a log is read for a batch of letters.
    static let pageBytes = 1 << 20
    /// So many batches are under way at most.
    private static let mostBatches = 4

    init(_ execution: Execution) {
        queue = WorkQueue(name: "strom-dlq", .background(threads: 1), execution: execution)
    }

    func stop() {
        state.withLock { $0.line = [] }
        queue.stop()
    }

    /// Has the due letters of a partition written, until a batch fails.
    func add(_ partition: SharePartition, on broker: BrokerCore) {
        state.withLock {
            if $0.enlisted.insert(partition.key).inserted { $0.line.append(partition) }
        }
        beginNext(on: broker)
    }

    private func beginNext(on broker: BrokerCore) {
        let next = state.withLock { state in
            state.line.isEmpty || state.enlisted.count - state.line.count >= Self.mostBatches
                ? nil : state.line.removeFirst()
        }
        guard let next else { return }
        queue.add { [self] in
            let due = next.withLock { $0.state.failure == nil ? $0.state.deadLetters : [] }.sorted {
                $0.firstOffset < $1.firstOffset
            }
            do throws(DeadLetterFault) {
                try write(due, of: next, on: broker)
            } catch {
                end(due, of: next, with: .failure(error), on: broker)
            }
        }
    }

    private func write(_ due: [StateBatch], of partition: SharePartition, on broker: BrokerCore)
        throws(DeadLetterFault)
    {
        let (key, source) = (partition.key, partition.replica.partition)
        let settings = ShareGroupSettings(
            of: key.groupID, in: broker.image, broker.configuration.shares)
        // A group that reads its own dead letters would write them again and again.
        guard !due.isEmpty, let name = settings.deadLetterTopic, name != source.topic else {
            return end(due, of: partition, with: .success(.max), on: broker)
        }
        guard let commits = partition.broker?.commits else { return }
        let topic = try DeadLetterTopic(name, for: key.partition, on: broker)
        // A wrong clock costs the letters their timestamps, and does not stop the group.
        let isClockWrong = partition.withLock { $0.state.letterTrouble?.fault.isOfClock == true }
        var letters = DeadLetterBatch(
            for: due,
            .init(
                groupID: key.groupID, source: source, deliveryLimit: settings.deliveryCountLimit,
                copiesRecords: settings.copiesDeadLetters, maxBytes: topic.maxBytes,
                time: isClockWrong ? .none : broker.wallTime))
        try fill(&letters, from: partition)
        let (reached, count, byteCount) = (
            letters.end, letters.builder.recordCount, letters.builder.byteCount
        )
        guard reached > due[0].firstOffset else {
            throw DeadLetterFault("its max.message.bytes is too small")
        }
        broker.memory.enter(byteCount, in: .shares)
        topic.write(letters, commits) { [self] fault in
            broker.memory.enter(-byteCount, in: .shares)
            if fault == nil { partition.surroundings.meter.deadLetters.add(count) }
            end(
                due, of: partition, with: fault.map { .failure($0) } ?? .success(reached),
                on: broker)
        }
    }

    private func fill(_ letters: inout DeadLetterBatch, from partition: SharePartition)
        throws(DeadLetterFault)
    {
        var request = ReadRequest()
        (request.currentLeaderEpoch, request.maxBytes) = (partition.leaderEpoch, Self.pageBytes)
        let result = partition.replica.read(at: Offset(rawValue: letters.end), request)
        guard result.logStartOffset.rawValue <= letters.end else {
            letters.addWithoutRecords(upTo: result.logStartOffset.rawValue)
            return
        }
        guard let slice = result.slice,
            let bytes = try? slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        else {
            throw DeadLetterFault(
                "offset \(letters.end) of \(partition.replica.partition) cannot be read")
        }
        let memory = partition.surroundings.memory
        var entered = 0
        defer { memory.enter(-entered, in: .shares) }
        unsafe letters.add(from: bytes.span.bytes) { byteCount in
            memory.enter(byteCount - entered, in: .shares)
            entered = byteCount
        }
    }

    /// Ends a partition's turn; a success has the offset before which the letters are written.
    private func end(
        _ due: [StateBatch], of partition: SharePartition,
        with result: Result<Int64, DeadLetterFault>, on broker: BrokerCore
    ) {
        let now = broker.clock()
        let hasMore = partition.withLock { shared in
            shared.state.endDeadLetters(due, with: result, now: now)
            return shared.state.wantsDeadLetters(now: now)
        }
        partition.proceed(now: now)
        state.withLock { state in
            if hasMore {
                state.line.append(partition)
            } else {
                state.enlisted.remove(partition.key)
            }
        }
        beginNext(on: broker)
    }
}
