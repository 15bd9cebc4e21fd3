import Configuration
import Fields
package import KafkaClient
import KafkaProtocol
import KeyedTables
package import LakeColumns
package import SchemaClient
import SchemaCore
import SchemaFormats

/// Tries a new schema for plain JSON on some of a table's records, all of which it would decode from then on.
package enum SampleCheck {
    private static let maxRecords: Int = 10_000

    /// Gives a ``RecordCheck`` one schema as the newest version of its subject.
    private final class NewestVersion: TableSupplier {
        private let schema: any Schema
        /// They tell which fields have been longs.
        private let earlier: [SubjectVersion]

        init(_ schema: any Schema, after earlier: [SubjectVersion]) {
            (self.schema, self.earlier) = (schema, earlier)
        }

        func versions() -> [SubjectVersion] { earlier + [(schema, 1, 0)] }

        func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) -> SchemaLookup {
            .found(schema, id: 1)
        }

        func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) -> Bool { true }

        func lineage(of identifier: SchemaIdentifier, recordName: String?) -> Lineage? { nil }
    }

    /// Throws if a record that the old schema decodes would be bad; the members with `masked` paths are not looked at.
    package static func run(
        on topic: TopicLeaders, from old: TableSchema, to new: TableSchema,
        after earlier: [SubjectVersion], mapping: Int, masked: [[String]], _ catalog: SchemaCatalog
    ) throws {
        let paths: [[String]] = masked.filter { $0[0] == RecordPart.value.rawValue }
        let checks: [RecordCheck] = try [old, new].map { schema in
            // A dropped member may have any type.
            var open: TableSchema = schema
            for (position, field) in schema.fields.enumerated()
            where paths.contains(where: {
                $0.count == 1 || $0[1] == "*" || $0[1] == field.name.prefix { $0 != "." }
            }) {
                open.setDropped(true, at: position)
            }
            let supplier: NewestVersion = NewestVersion(
                try catalog.compile(open.registered(), named: "table \(topic.name)").schema,
                after: earlier)
            return try RecordCheck(
                TableColumns(mapping: mapping), modes: ColumnModes(key: .bytes, value: .latest),
                isKeyed: false
            ) { _ in supplier }
        }
        try topic.sample(maxRecords) { partition, offset, record in
            guard let (_, problem) = try checks[1].problem(of: record),
                try checks[0].problem(of: record) == nil
            else { return }
            throw TableWriteError(
                .conflict,
                "the record at offset \(offset) of partition \(partition) would become unreadable: \(problem)",
                advice: "Choose a type that it fits, or add a column with another name.")
        }
    }
}
