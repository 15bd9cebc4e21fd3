import Fields
package import SchemaFormats

/// Tells which Avro schema has decoded the key of a stored row, since no column says so.
///
/// A key names its schema unless it was stored in the mode `latest`, whose choice is then made again.
package struct KeyVersions {
    private let used: [SchemaIdentifier]
    private let choice: VersionChoice

    /// Throws what the supplier throws.
    package init(of table: TableColumns, _ supplier: any TableSupplier) throws {
        used = table.usedSchemas.filter { $0.use.part == .key }.compactMap(\.use.identifier)
        choice = VersionChoice(supplier) { _ in nil }
        guard !used.isEmpty else { return }
        // A version may have been deleted since.
        let versions: [SubjectVersion] = try used.compactMap {
            guard case .found(let schema, let id?) = try supplier.schema($0, mustBelong: false)
            else { return nil }
            return (schema, id, .max)
        }
        try choice.load(adding: versions)
    }

    /// Returns the schema of a stored key, given the value of its schema header and the record's timestamp in milliseconds.
    package func schema(of key: [UInt8], header: [UInt8]?, at timestamp: Int64) -> SchemaIdentifier?
    {
        if let named = try? SchemaFrame.identifier(of: key, header: header), used.contains(named) {
            return named
        }
        return unsafe choice.id(of: key.span.bytes, at: timestamp).map(SchemaIdentifier.id)
    }
}
