internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import Configuration
internal import KafkaMessages
internal import KafkaProtocol
internal import LakeService
internal import LogEngine
internal import ServiceMessages
internal import SimulationCore
internal import Syscalls

/// The upsert table of a compacted topic, and its histories.
extension ClusterWorld {
    static let tableIndexFolder: String = "lake-keys"

    /// With the first an update mostly moves its row, and with the second a rescaling does.
    private static let upsertPartitionings: [String] = [
        "bucket(3, __value)", "__partition, bucket(2, __key)", "truncate(16, __offset)", "none",
    ]

    func upsertConfigs(isPartitioned: Bool) -> [(name: String, value: String?)] {
        guard lake != nil else { return [] }
        return lakeConfigs.filter { $0.name != "strom.lake" } + [
            ("strom.lake", "iceberg"), ("strom.lake.history", "changelog,binlog"),
            ("strom.lake.delete.lag.ms", "3000"),
        ] + (isPartitioned ? [(TopicSettings.partitioningName, Self.upsertPartitionings[0])] : [])
    }

    /// Sometimes changes the partitioning, so that rounds delete rows in the files of earlier specs.
    func changePartitioning(of topic: String) throws {
        guard random.happens(0.15) else { return }
        let terms: String = random.pick(Self.upsertPartitionings)
        note("the table of \(topic) is partitioned by \(terms)")
        let change: ResourceChange = ResourceChange(
            .topic(topic), [ConfigChange(TopicSettings.partitioningName, .set, terms)])
        try atController { controller, now in
            _ = try? controller.incrementalAlterConfigs([change], now: now)
        }
    }

    /// Checks the three tables against each partition's newest committed records, once nothing more is written.
    func settleUpserts(
        of topic: SharedTopic, rows: [[String: (offset: Offset, value: String)]],
        wasPartitioned: Bool, home: (([UInt8]) -> Int32)? = nil
    ) throws {
        guard let lake, let life = random.pick(nodes).life else { return }
        let flush = Lock<(isAsked: Bool, isDone: Bool)>((false, false))
        try wait("the table of \(topic.name) does not get all records", breaking: "LK2") {
            guard !flush.withLock({ $0.isAsked }) else { return flush.withLock { $0.isDone } }
            flush.withLock { $0.isAsked = true }
            life.askLake(.flush, topic.name) { response in
                let isDone = response.errorCode == 0
                flush.withLock { $0 = (isDone, isDone) }
            }
            return false
        }
        guard let table = newestImage?.lakeTables[topic: topic.id] else {
            return try hold("LK2", false, "\(topic.name) has no table")
        }
        let stored = try StoredUpserts(
            table, in: lake, under: store == nil ? "" : "lake/", home: home)
        note("\(stored.sizes), version \(table.pointer.version)")
        try hold(
            "LK1", stored.hasPartitions || !wasPartitioned, "\(topic.name) has no partitions")
        for (index, newest) in rows.enumerated() {
            let losses = electionLosses.isEmpty ? nil : electionLosses[index]
            let problem = stored.problem(in: Int32(index), against: newest, after: losses)
            try hold("LK1", problem == nil, "the table of \(topic.name)-\(index): \(problem ?? "")")
        }
    }
}
