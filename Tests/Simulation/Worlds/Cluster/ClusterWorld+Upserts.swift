internal import ClusterBroker
internal import ClusterMetadata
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

    var upsertConfigs: [(name: String, value: String?)] {
        guard lake != nil else { return [] }
        return lakeConfigs.filter { $0.name != "strom.lake" } + [
            ("strom.lake", "iceberg"), ("strom.lake.history", "changelog,binlog"),
            ("strom.lake.delete.lag.ms", "3000"),
        ]
    }

    /// Checks the three tables against each partition's newest committed records, once nothing more is written.
    func settleUpserts(
        of topic: SharedTopic, rows: [[String: (offset: Offset, value: String)]],
        home: (([UInt8]) -> Int32)? = nil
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
        for (index, newest) in rows.enumerated() {
            let losses = electionLosses.isEmpty ? nil : electionLosses[index]
            let problem = stored.problem(in: Int32(index), against: newest, after: losses)
            try hold("LK1", problem == nil, "the table of \(topic.name)-\(index): \(problem ?? "")")
        }
    }
}
