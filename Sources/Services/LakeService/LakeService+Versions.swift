package import ClusterBroker
package import ClusterMetadata
import Configuration
import Fields
import KeyedTables
import LakeColumns
package import SchemaFormats
package import SchemaRegistry
import SchemaService
import ServiceToolkit

/// Objects to a version of a schema after which the numbers of a field could not lie in one column of a lake table.
extension LakeService: VersionCheck {
    /// The registry waits for the whole check only a little longer.
    private static let flushMs: Int32 = 2000

    package func check(
        newestVersionOf part: RecordPart, of topic: TopicImage, in registry: RecordSchemas,
        on broker: BrokerCore, _ done: @escaping @Sendable (String?) -> Void
    ) {
        /// Returns the columns with those of the newest version, if that splits a field; without stored ones, if any version does.
        @Sendable func split(_ stored: TableColumns?) throws -> TableColumns? {
            var columns: TableColumns = stored ?? TableColumns(mapping: 2)
            let supplier: SubjectSupplier = SubjectSupplier()
            supplier.use(registry, for: part, of: topic, mapping: columns.mapping, on: broker)
            // A version that is not the table's schema still gives its types to the one that a writer then registers.
            supplier.lastVersion = nil
            let uses: [SchemaUse] = try supplier.versions().map { SchemaUse(part, .id($0.id)) }
            let before: [SplitField] = columns.splitFields
            let widens: Bool = topic.definition.rows.formats.allSatisfy { $0 == "iceberg" }
            for use in stored == nil ? uses[...] : uses.suffix(1) {
                try columns.evolve(for: use, by: supplier, widens: widens)
            }
            return columns.splitFields == before ? nil : columns
        }
        // Most subjects change no type, and need not wait for the store.
        guard (try? split(nil)) != nil, let lake = try? lake(on: broker) else { return done(nil) }
        @Sendable func judge() {
            // If the table cannot be read now, its committer finds the obstacle later, and raises an alert.
            guard let table = broker.image.lakeTables[topic: topic.id],
                let (folder, metadata) = try? lake.impatientStore.load(table),
                let stored = try? TableColumns(of: metadata), let columns = try? split(stored),
                let join = try? ColumnJoin(columns, of: metadata, in: folder)
            else { return done(nil) }
            let obstacle: ColumnJoin.Obstacle? = join.obstacles.first {
                $0.ids.contains { $0 > stored.lastFieldID }
            }
            done(
                obstacle.map {
                    "The lake table \(table.topicName) could not keep each field in one column with this schema: \($0.reason). "
                        + "Keep the field's type, and add a field with another name for the new values."
                })
        }
        // The newest rows count too.
        flush(topic.name, on: broker, withinMs: Self.flushMs) { _ in lake.runner.start { judge() } }
    }
}
