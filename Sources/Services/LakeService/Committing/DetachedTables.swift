import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import KafkaProtocol
import Syscalls

/// The committers of the tables whose topics are gone or have no `strom.lake`; the first live broker has them all.
///
/// Such a table keeps its rows. But rows can be erased from it, and the deleted rows of an upsert table still leave the store.
final class DetachedTables: Sendable {
    private let committers = Lock<[Uuid: Committer]>([:])
    private let nextSearch = Lock<Instant?>(nil)
    /// The end of the last image that had no table for it.
    private let emptyEnd: Lock<Offset?> = Lock(nil)

    /// So often it looks through all tables, and so often each resting one looks for work.
    private static let searchMs: Int64 = 2000
    fileprivate static let intervalMs: Int64 = 60_000

    func committer(of table: LakeTable, in lake: Lake, _ counts: Lock<LakeCounts>) -> Committer {
        let topic: TopicImage = lake.broker.image.topic(of: table)
        return committers.withLock { committers in
            let committer =
                committers[table.id] ?? Committer(of: topic, in: lake, counts, isResting: true)
            committers[table.id] = committer
            return committer
        }
    }

    func proceed(in lake: Lake, _ counts: Lock<LakeCounts>) {
        let image = lake.broker.image
        let now = lake.now
        guard lake.broker.isServing, nextSearch.withLock({ $0 ?? now }) <= now else { return }
        nextSearch.withLock { $0 = now.advanced(byMilliseconds: Self.searchMs) }
        guard emptyEnd.withLock({ $0 }) != image.end || committers.withLock({ !$0.isEmpty })
        else { return }
        let tables =
            image.liveBrokers.first?.id == lake.broker.nodeID
            ? image.lakeTables.all.filter(image.isResting) : []
        if tables.isEmpty { emptyEnd.withLock { $0 = image.end } }
        for id in Set(committers.withLock { $0 }.keys).subtracting(tables.map(\.id)) {
            committers.withLock { $0.removeValue(forKey: id) }?.retire()
        }
        for table in tables {
            committer(of: table, in: lake, counts).proceed(everyMs: Self.intervalMs)
        }
    }
}

extension MetadataImage {
    /// The broker that commits an active table; -1 if none does.
    func committer(of table: LakeTable) -> Int32 {
        (isResting(table) ? liveBrokers.first?.id : topic(of: table).partition(0)?.leader) ?? -1
    }
}

extension LakeTableConfiguration {
    /// The settings that still count when an upsert table rests.
    fileprivate static let lastingNames: [String] = [
        "delete.lag.ms", "snapshot.retention.ms", "maintenance", "maintenance.expiry",
    ].map { "strom.lake." + $0 }

    /// The settings of a resting table; without `overrides` it is not maintained.
    static func resting(_ overrides: [String: String]?) -> LakeTableConfiguration {
        var values =
            overrides?.filter { lastingNames.contains($0.key) } ?? [
                "strom.lake.maintenance": "false"
            ]
        values[TopicSettings.lakeName] = "iceberg"
        values["strom.lake.maintenance.merge"] = "false"
        values["strom.lake.commit.interval.ms"] = String(DetachedTables.intervalMs)
        return LakeTableConfiguration(assuming: values)
    }
}

extension LedTable {
    var isResting: Bool { epoch == .none }
    var isEnded: Bool { topic.partitions.isEmpty }

    /// Stores the lasting settings in an upsert table, or takes them from there if its topic is gone.
    mutating func shareSettings(with metadata: inout TableMetadata) {
        let name: String = "strom.settings"
        if isEnded, let text = metadata.properties[name],
            let members = JSON(reading: Array(text.utf8))?.members
        {
            settings = .resting(Dictionary(members) { $1 }.compactMapValues(\.string))
        } else if shape.isUpsert, !isEnded {
            let members = LakeTableConfiguration.lastingNames.compactMap { name in
                overrides[name].map { (name, JSON.string($0)) }
            }
            metadata.properties[name] = JSON.object(members).text
        }
    }
}
