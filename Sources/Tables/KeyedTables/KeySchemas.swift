package import Fields
package import SchemaClient
package import SchemaFormats

/// The schemas of a topic's keys; the registry is contacted only when a key needs a schema.
package final class KeySchemas: SchemaSupplier {
    private let connect: () throws -> PartSchemas
    private let hasNone: Bool
    private var connected: PartSchemas?

    /// With `hasNone`, the registry is never asked, even for a numeric key whose bytes look like a schema id.
    package init(hasNone: Bool = false, connect: @escaping () throws -> PartSchemas) {
        self.hasNone = hasNone
        self.connect = connect
    }

    private func schemas() throws -> PartSchemas {
        let schemas: PartSchemas = try connected ?? connect()
        connected = schemas
        return schemas
    }

    package func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) throws -> SchemaLookup {
        hasNone
            ? .missing(reason: "the keys have no schema")
            : try schemas().schema(identifier, mustBelong: mustBelong)
    }

    package func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) throws -> Bool
    {
        try schemas().belongsToTopic(identifier, recordName: recordName)
    }

    package func lineage(of identifier: SchemaIdentifier, recordName: String?) throws -> Lineage? {
        try schemas().lineage(of: identifier, recordName: recordName)
    }
}

extension KeySchemas {
    /// Returns a serializer for keys in the given encoding; nil for keys that are raw bytes.
    package func writer(of form: KeyForm, escapesText: Bool) throws -> KeyWriter? {
        guard let identifier = unsafe SchemaIdentifier(atFrontOf: form.frame.span.bytes) else {
            return form.isJSON ? KeyWriter(form, nil, message: [], escapesText: escapesText) : nil
        }
        let schema: CompiledSchema = try schemas().schema(identifier)
        let message: [Int] = try SchemaFrame.read(form.frame, identifier, schema.type).frame.message
        return KeyWriter(form, schema, message: message, escapesText: escapesText)
    }
}
