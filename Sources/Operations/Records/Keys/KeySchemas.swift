import Encoding
package import Fields
package import SchemaClient
import SchemaCore
package import SchemaFormats

/// The schemas of a topic's keys; it turns to the registry only when a key needs one.
package final class KeySchemas: SchemaSupplier {
    private let connect: () throws -> PartSchemas
    private let hasNone: Bool
    private var connected: PartSchemas?

    /// With `hasNone`, a number that looks like a frame needs no registry either.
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
    /// Prepares the writing of keys in a form; nil for keys that are only bytes.
    package func writer(of form: KeyForm, escapesText: Bool) throws -> KeyWriter? {
        guard let identifier = unsafe SchemaIdentifier(atFrontOf: form.frame.span.bytes) else {
            return form.isJSON ? KeyWriter(form, nil, message: [], escapesText: escapesText) : nil
        }
        let schema: CompiledSchema = try schemas().schema(identifier)
        let message: [Int] = try SchemaFrame.read(form.frame, identifier, schema.type).frame.message
        return KeyWriter(form, schema, message: message, escapesText: escapesText)
    }
}
