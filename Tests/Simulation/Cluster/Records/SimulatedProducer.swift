internal import Cluster
internal import KafkaProtocol
internal import LogEngine
internal import Syscalls

/// An idempotent producer, as clients are written (KIP-98).
///
/// It sends the batches of a partition in their order, and some before the first is acknowledged. When something
/// goes wrong, it looks for the leader and sends all again that were not acknowledged.
final class SimulatedProducer: Sendable {
    private let number: Int
    private let topic: SharedTopic
    private let checkers: RecordCheckers
    private let stage: ClusterStage
    private let lines: Lock<[Line]>

    /// What a producer knows of a partition.
    private struct Line {
        var route: PartitionRoute?
        /// Rises when all are sent again, over a new connection.
        var attempt = 0
        /// When the last message of the connection arrives; no other overtakes it.
        var lastArrival: Int64 = 0
        var isBroken = false
        /// What was sent and not acknowledged, oldest first.
        var open: [ProducedBatch] = []
        /// Those of them whose answer has come before that of an older one.
        var early: [ProducedBatch] = []
        var nextNumber = 0
        var isStopping = false
        /// It sends nothing more, whatever was not acknowledged.
        var isOver = false
        /// The leader knows the producer; before, it would take a later batch for the first.
        var isKnown = false

        /// The leader recognizes only the newest five batches, so none is sent that is further from the oldest.
        mutating func acknowledge(_ batch: ProducedBatch) {
            guard open.contains(batch) else { return }
            isKnown = true
            early.append(batch)
            while let first = open.first, early.contains(first) {
                open.removeFirst()
                early.removeAll { $0 == first }
            }
        }
    }

    private static let mostOpen = 5
    private static let patience: Int64 = 1_500_000

    init(
        _ number: Int, of topic: SharedTopic, checkers: RecordCheckers, on stage: ClusterStage
    ) {
        self.number = number
        self.topic = topic
        self.checkers = checkers
        self.stage = stage
        lines = Lock(topic.partitions.map { _ in Line() })
    }

    /// Begins to write.
    func begin() {
        for partition in topic.partitions {
            findLeader(of: partition)
            makeBatches(for: partition)
        }
    }

    /// Makes no more batches.
    func stop() {
        lines.withLock { lines in
            for index in lines.indices { lines[index].isStopping = true }
        }
    }

    /// Sends nothing more.
    func end() {
        lines.withLock { lines in
            for index in lines.indices {
                (lines[index].isStopping, lines[index].isOver) = (true, true)
                lines[index].open = []
            }
        }
    }

    /// Whether all batches were acknowledged.
    var isDone: Bool { lines.withLock { $0.allSatisfy(\.open.isEmpty) } }

    private func makeBatches(for partition: Int32) {
        let (count, pause) = stage.state.withLock { state in
            (state.random.number(in: 1..<4), Int64(state.random.number(in: 5_000..<250_000)))
        }
        let batch = lines.withLock { lines -> ProducedBatch? in
            let line = lines[Int(partition)]
            guard !line.isStopping, line.open.count < (line.isKnown ? Self.mostOpen : 1) else {
                return nil
            }
            let batch = ProducedBatch(
                producer: number, numbers: line.nextNumber..<line.nextNumber + count)
            lines[Int(partition)].nextNumber += count
            lines[Int(partition)].open.append(batch)
            return batch
        }
        if let batch { send(batch, to: partition) }
        guard !lines.withLock({ $0[Int(partition)].isStopping }) else { return }
        stage.add(.atClient { [self] in makeBatches(for: partition) }, after: pause)
    }

    // MARK: Sending

    private func send(_ batch: ProducedBatch, to partition: Int32) {
        let delay = stage.clientDelay()
        let now = stage.now
        let sending = lines.withLock { lines -> (PartitionRoute, attempt: Int, delay: Int64?)? in
            var line = lines[Int(partition)]
            guard let route = line.route else { return nil }
            // When a message is lost, so is all that follows on the connection.
            line.isBroken = line.isBroken || delay == nil
            line.lastArrival = max(line.lastArrival + 1, now + (delay ?? 0))
            lines[Int(partition)] = line
            return (route, line.attempt, line.isBroken ? nil : line.lastArrival - now)
        }
        guard let (route, attempt, delay) = sending else { return }
        stage.add(
            .atClient { [self] in giveUp(batch, to: partition, attempt) }, after: Self.patience)
        guard let delay else { return }
        let (topic, stage) = (topic, stage)
        let arrival = ClusterStage.Event(node: route.node, life: nil) { [self] life in
            life.produce(batch, to: partition, of: topic) { outcome in
                stage.reply { self.take(outcome, of: batch, to: partition, attempt) }
            }
        } otherwise: { [self] in
            stage.reply { self.sendAgain(to: partition, after: attempt) }
        }
        stage.add(arrival, after: delay)
    }

    private func giveUp(_ batch: ProducedBatch, to partition: Int32, _ attempt: Int) {
        let isAwaited = lines.withLock { lines in
            let line = lines[Int(partition)]
            return line.open.contains(batch) && !line.early.contains(batch)
        }
        guard isAwaited else { return }
        sendAgain(to: partition, after: attempt)
    }

    private func take(
        _ outcome: ClusterLife.ProduceOutcome, of batch: ProducedBatch, to partition: Int32,
        _ attempt: Int
    ) {
        switch outcome {
        case .acknowledged:
            lines.withLock { $0[Int(partition)].acknowledge(batch) }
        case .refused(.log(.producer(let error))):
            let (line, isFirst) = lines.withLock { lines in
                (lines[Int(partition)], lines[Int(partition)].open.first == batch)
            }
            // The leader has all that was acknowledged, so the next batch fits.
            if isFirst, line.attempt == attempt {
                checkers.report(
                    "ID1", "\(batch) is refused by partition \(partition): \(error)")
            }
        case .refused, .timedOut: sendAgain(to: partition, after: attempt)
        }
    }

    private func sendAgain(to partition: Int32, after attempt: Int) {
        let isNews = lines.withLock { lines in
            guard lines[Int(partition)].attempt == attempt else { return false }
            lines[Int(partition)].attempt += 1
            // A new batch must not come before those that are sent again.
            lines[Int(partition)].isBroken = true
            return true
        }
        if isNews { findLeader(of: partition, after: 50_000) }
    }

    private func findLeader(of partition: Int32, after pause: Int64 = 0) {
        guard !lines.withLock({ $0[Int(partition)].isOver }) else { return }
        stage.findLeader(of: partition, of: topic, after: pause) { [self] route in
            let open = lines.withLock { lines -> [ProducedBatch] in
                // What an older leader says of itself is out of date.
                if let route, route.epoch >= lines[Int(partition)].route?.epoch ?? .none {
                    lines[Int(partition)].route = route
                }
                lines[Int(partition)].lastArrival = 0
                lines[Int(partition)].isBroken = false
                return lines[Int(partition)].open
            }
            guard lines.withLock({ $0[Int(partition)].route != nil }) else {
                return findLeader(of: partition, after: 50_000)
            }
            for batch in open { send(batch, to: partition) }
        }
    }
}
