internal import ClusterBroker
internal import ClusterController
internal import ClusterCoordination
internal import ClusterGroups
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// The clients that write transactions, and read what is committed.
struct TransactionClients {
    static let ids = ["pay", "ship"]

    let topics: TransactionTopics
    let checkers: TransactionCheckers
    let reader: SimulatedReader
    var producers: [SimulatedTransactor] = []
}

/// Transactional producers of a topic of their own; each may be a zombie.
extension ClusterWorld {
    /// Creates the topics, and starts their clients when they are there; later lets others take over.
    func continueTransactions() throws {
        guard hasTransactions else { return }
        if transactions == nil {
            guard let topics = images.lazy.compactMap(TransactionTopics.init).first else {
                return try createTransactionTopics()
            }
            beginTransactions(in: topics)
        }
        replaceProducers()
        try takeProducerIDs()
    }

    private func createTransactionTopics() throws {
        let topic = NewTopic(
            name: TransactionTopics.name, partitionCount: 2, replicationFactor: SharedTopic.copies,
            configs: lakeConfigs)
        try create(topic, and: TopicName.transactionState)
    }

    private func beginTransactions(in topics: TransactionTopics) {
        let checkers = TransactionCheckers(reportingTo: checkers.records)
        transactions = TransactionClients(
            topics: topics, checkers: checkers, reader: committedReader(of: topics, checkers))
        SimulatedOffsetReader(
            of: TransactionClients.ids, in: topics, checkers: checkers, on: stage
        ).ask()
        note("transactions begin")
    }

    /// Begins to read committed records from the first one on.
    private func committedReader(
        of topics: TransactionTopics, _ checkers: TransactionCheckers?
    ) -> SimulatedReader {
        let reader = SimulatedReader(
            0, of: topics.records, isolation: .readCommitted, checkers: self.checkers.records,
            on: stage
        ) { records, partition, end in
            checkers?.seen(records, in: topics.partitions[Int(partition)], before: end)
        }
        reader.begin()
        return reader
    }

    /// Makes another producer begin with each transactional id whose producer is dead, and
    /// sometimes with one whose producer lives.
    private func replaceProducers() {
        for id in TransactionClients.ids {
            let newest = transactions?.producers.last { $0.transactionalID == id }
            guard newest?.isDead != false || random.happens(0.05) else { continue }
            guard let clients = transactions else { return }
            let producer = SimulatedTransactor(
                clients.producers.count, id, &random, to: clients.topics,
                checkers: clients.checkers, on: stage)
            transactions?.producers.append(producer)
            producer.ask()
        }
    }

    /// ID1: no two producers get the same id.
    private func takeProducerIDs() throws {
        guard let life = random.pick(nodes).life, life.broker.isServing else { return }
        for _ in 0..<200 {
            guard let id = life.broker.producerIDs.nextProducerID(now: life.wallTime) else {
                return
            }
            try hold(
                "ID1", producerIDs.insert(id.rawValue).inserted,
                "node \(life.node + 1) gives the producer id \(id.rawValue) a second time")
        }
    }

    var transactionDirectories: [String] {
        guard let transactions else { return [] }
        return transactions.topics.partitions.map(\.description)
            + [0, 1].map { "\(TopicName.transactionState)-\($0)" }
    }

    // MARK: The end

    /// Ends all transactions, and checks what became of them.
    func settleTransactions() throws {
        guard hasTransactions else { return }
        try wait("transactions do not begin") {
            try? self.continueTransactions()
            return self.transactions != nil
        }
        guard let clients = transactions else { return }
        for producer in clients.producers { producer.stop() }
        try wait(
            "a transactional producer waits: \(clients.producers.compactMap(\.call)), \(coordinators)"
        ) { clients.producers.allSatisfy(\.isDone) }
        try wait("a transaction does not end", breaking: "TX4") {
            (clients.topics.partitions + [clients.topics.offsetsPartition]).allSatisfy {
                self.isStable($0)
            }
        }
        try wait("a reader does not get all committed records") { self.hasReadAll(clients.reader) }
        try clients.checkers.checkWhole()
        for partition in clients.topics.partitions {
            guard let replica = leader(of: partition) else { continue }
            try clients.checkers.checkMarkers(in: replica)
        }
        for id in TransactionClients.ids { try checkOffset(of: id, clients) }
        let other = committedReader(of: clients.topics, nil)
        try wait("a new reader does not get all committed records") { self.hasReadAll(other) }
        try hold("TX2", other.records == clients.reader.records, "a new reader sees other records")
        let outcomes = clients.checkers.outcomes
        note("\(outcomes.committed) of \(outcomes.all) transactions are committed")
    }

    /// Who coordinates transactions, in a line.
    private var coordinators: String {
        let topic = images.first?.topics[TopicName.transactionState]
        return (topic?.allPartitions ?? []).map { partition in
            "leader \(partition.leader), in sync \(partition.isr) of \(partition.replicas)"
        }.joined(separator: "; ")
    }

    /// The replica of a partition that leads it.
    func leader(of partition: TopicPartition) -> Replica? {
        for life in nodes.compactMap(\.life) {
            guard let topic = life.broker.image.topics[partition.topic] else { continue }
            let replica = life.ledReplica(of: topic.id, partition.partition.rawValue)
            if let replica { return replica }
        }
        return nil
    }

    private func isStable(_ partition: TopicPartition) -> Bool {
        guard let status = leader(of: partition)?.status else { return false }
        return status.lastStableOffset == status.endOffset
    }

    private func hasReadAll(_ reader: SimulatedReader) -> Bool {
        guard let partitions = transactions?.topics.partitions else { return false }
        return partitions.allSatisfy {
            reader.position(in: $0.partition.rawValue) == leader(of: $0)?.status.endOffset
        }
    }

    private func checkOffset(of group: String, _ clients: TransactionClients) throws {
        for life in nodes.compactMap(\.life) {
            guard let groups = try? life.broker.groups.partition(of: group, in: life.broker.image)
            else { continue }
            let found = try groups.committed(
                by: group, memberID: nil, memberEpoch: -1, requiresStable: true,
                of: [SharedTopic.source])
            return try clients.checkers.checkLast(found.value[0].offset, of: group)
        }
        throw Breach("RF1", "nobody coordinates \(group)")
    }
}
