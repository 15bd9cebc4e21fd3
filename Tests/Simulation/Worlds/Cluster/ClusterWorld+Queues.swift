internal import ClusterBroker
internal import ClusterController
internal import ClusterCoordination
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// A share group that reads what producers and transactions have committed.
struct QueueClients {
    static let group = "queue"
    static let deadLetters = "dlq.queue"

    let topics: [SharedTopic]
    let coordinators: SharedTopic
    let checker: QueueChecker
    var consumers: [SimulatedShareConsumer] = []
    /// How many consumers there were.
    var count = 0
    /// Other groups, which have subscribed right after a change of their settings.
    var hastyGroups: [String] = []
    /// Those of them whose setting a broker lacked while it had lost its controller.
    var unconfirmedGroups: Set<String> = []
}

/// Share consumers that come, pause and crash (SH1 to SH4).
extension ClusterWorld {
    func changeQueue() throws {
        guard hasQueues else { return }
        if queue == nil { try beginQueue() }
        guard let queue else { return }
        if queue.consumers.count < 2 || queue.consumers.count < 6 && random.happens(0.5) {
            note("share-\(queue.count) joins")
            self.queue?.consumers.append(
                SimulatedShareConsumer("share-\(queue.count)", of: queue, on: stage))
            self.queue?.count += 1
        } else if random.happens(0.2) {
            let consumer = random.pick(queue.consumers)
            note("\(consumer.name) crashes")
            consumer.end(isNoticed: random.happens(0.5))
            self.queue?.consumers.removeAll { $0 === consumer }
        }
    }

    /// The group's settings come before its dead-letter topic, and consumers when each node has that.
    private func beginQueue() throws {
        guard let clients, let transactions else { return }
        let group = ConfigResource(.group, QueueClients.group)
        guard images.contains(where: { !$0.overrides(of: group).isEmpty }) else {
            return try configure(group)
        }
        guard images.allSatisfy({ $0.topics[QueueClients.deadLetters] != nil }) else {
            return try create(
                NewTopic(
                    name: QueueClients.deadLetters, partitionCount: 1,
                    replicationFactor: SharedTopic.copies,
                    configs: [("errors.deadletterqueue.group.enable", "true")]))
        }
        queue = QueueClients(
            topics: [clients.topic, transactions.topics.records],
            coordinators: transactions.topics[TopicName.consumerOffsets],
            checker: QueueChecker(reportingTo: checkers.records))
    }

    private func configure(_ group: ConfigResource) throws {
        let active = nodes.first { $0.missed == nil && $0.broker?.controller.isActive == true }
        guard let active, let life = active.life else { return }
        let settings: [(name: String, value: String?)] = [
            ("share.auto.offset.reset", "earliest"), ("share.isolation.level", "read_committed"),
            ("errors.deadletterqueue.topic.name", QueueClients.deadLetters),
            ("strom.share.retry.backoff.ms", random.pick(["0", "100"])),
        ]
        _ = try? life.broker.controller.alterConfigs(
            [ResourceChange(group, settings)], now: life.wallTime)
        try follow(active, life)
    }

    /// Checks that the group comes to the end of its partitions, and what became of the records.
    func settleQueue() throws {
        guard hasQueues, let clients, let transactions else { return }
        try wait("the share group does not begin") {
            try changeQueue()
            return queue?.consumers.isEmpty == false
        }
        guard let queue else { return }
        for consumer in queue.consumers { consumer.isDiligent = true }
        let lags = Lock<[Int64]>([])
        try wait("the share group keeps the lags \(lags.withLock { $0 })", breaking: "SH3") {
            askForOffsets(of: QueueClients.group, at: queue.coordinators) { found in
                lags.withLock { $0 = found?.map(\.lag) ?? [] }
            }
            return lags.withLock { $0 == [0, 0, 0, 0] }
        }
        for consumer in queue.consumers { consumer.end(isNoticed: true) }
        try checkHastyGroups(of: queue)
        let committed = zip(queue.topics, [clients.readers[0], transactions.reader]).flatMap {
            topic, reader in
            zip(topic.partitions, reader.records).flatMap { partition, records in
                records.map {
                    QueueChecker.RecordID(
                        partition: TopicPartition(topic.name, partition), offset: $0.offset)
                }
            }
        }
        try wait("the dead letters cannot be read") { (try? deadLetters()) != nil }
        let letters = try deadLetters()
        try queue.checker.check(committed: committed, letters: letters)
        note(
            "\(committed.count) records in \(queue.checker.deliveries) deliveries, \(letters.count) dead letters"
        )
    }

    /// `done` gets nil if no coordinator answers.
    func askForOffsets(
        of groupID: String, at coordinators: SharedTopic,
        _ done:
            @escaping @Sendable ([DescribeShareGroupOffsetsResponse.Groups.Topics.Partitions]?) ->
            Void
    ) {
        var group = DescribeShareGroupOffsetsRequest.Groups()
        group.groupId = groupID
        group.topics = nil
        var request = DescribeShareGroupOffsetsRequest()
        request.groups = [group]
        stage.findLeader(of: 0, of: coordinators) { [stage, request] route in
            stage.request(request, to: route?.address) {
                done($0?.groups.first { $0.errorCode == 0 }?.topics.flatMap(\.partitions))
            }
        }
    }

    /// The delivery count of each record that has a dead letter.
    private func deadLetters() throws -> [QueueChecker.RecordID: Int16] {
        var letters: [QueueChecker.RecordID: Int16] = [:]
        _ = try leader(of: TopicPartition(QueueClients.deadLetters, 0))?.replay {
            slice, start throws(LoadFailure) in
            try slice.replay(from: start) { batch throws(LoadFailure) in
                try batch.replay { record in
                    var values: [String] = []
                    record.forEachHeader {
                        values.append(String(decoding: $0.value?.array ?? [], as: UTF8.self))
                    }
                    let partition = TopicPartition(values[0], Int32(values[1]) ?? -1)
                    letters[.init(partition: partition, offset: Int64(values[2]) ?? -1)] = Int16(
                        values[4])
                    return true
                }
            }
        }
        return letters
    }
}
