import Configuration
import Fields
import Filtering
import KeyedTables
import LakeColumns
import RecordText
import SchemaClient
import SchemaFormats

/// The columns that could show something which `strom.api.masked.fields` hides; in doubt, a column is one of them.
///
/// A typed column has no place for a mask's stars, so it is refused as a whole.
struct MaskedColumns {
    private(set) var ids: Set<Int> = []

    init(of table: OpenTable) throws {
        let masks: [[String]] = table.masks
        guard !masks.isEmpty else { return }
        // The reason of an error may quote a value.
        ids.insert(RecordColumn.error.id)
        if MaskPaths(masks, of: .headers) != nil { ids.insert(RecordColumn.headers.id) }
        if MaskPaths(masks, of: .key) != nil {
            ids.formUnion([RecordColumn.key.id] + table.columns[.key].map(\.id))
        }
        guard let given = MaskPaths(masks, of: .value) else { return }
        ids.insert(RecordColumn.value.id)
        let paths: MaskPaths? = try Self.widened(given, for: table)
        let roots: [[String]] =
            table.columns.unwraps
            ? [["value"], ["value", "after"], ["value", "before"]] : [["value"]]
        for column in table.columns[.value] {
            // These two hold the whole value, or any member that the schema does not declare.
            let isOpen: Bool = column.kind == .extra || column.sourceNames.contains("value")
            if let paths, !isOpen, !roots.contains(where: { Self.hides(column, below: $0, paths) })
            {
                continue
            }
            ids.insert(column.id)
        }
    }

    /// Adds the other names that masked fields have had; nil if a new schema could give a record's fields any name.
    private static func widened(_ given: MaskPaths, for table: OpenTable) throws -> MaskPaths? {
        guard table.modes.value == .auto,
            table.configuration.validation.valueStrategy == .topicName
        else { return nil }
        let schemas = try table.supplier(of: .value).schemas.get()
        let ids: [Int32] = try schemas.versions().compactMap(\.registered.id)
        guard let lineages = try table.source.lineages(ofSchemas: ids, schemas) else { return nil }
        var paths: MaskPaths = given
        for versions in lineages { paths.learn(versions) }
        paths.learnEnvelope()
        return paths
    }

    private static func hides(_ column: Column, below outer: [String], _ paths: MaskPaths) -> Bool {
        let own: [[String]] = column.sourceNames.map {
            outer + $0.split(separator: ".").map(String.init)
        }
        // A column with so many keys remembers no further names, and one of those may be masked.
        return column.keys.count >= Evolution.maxKeys || own.contains(where: paths.mayHide)
            || column.parts.contains { hides($0, below: own.first ?? outer, paths) }
    }
}
