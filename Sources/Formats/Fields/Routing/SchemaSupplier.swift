package import SchemaCore
package import SchemaFormats

/// The result of looking up a record's schema in the registry.
///
/// An unreachable registry gives no result: the record waits.
package enum SchemaLookup: Sendable {
    /// The id is for the column `__schema_id`.
    case found(any Schema, id: Int32?)
    /// The registry has no such schema, or it cannot be parsed.
    case missing(reason: String)
}

/// Tells a ``SchemaRouter`` about the schemas of a topic's keys or values.
///
/// What it throws passes through to the router's caller, and it is asked again for the next record.
package protocol SchemaSupplier: AnyObject {
    /// Looks a schema up; one that is missing is asked for again with each of its records.
    ///
    /// With `mustBelong`, a schema is missing unless some subject name strategy would make it the topic's.
    func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) throws -> SchemaLookup

    /// Whether the schema is a version of a subject that the topic's subject name strategy gives.
    func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) throws -> Bool

    /// The versions of the schema's subject; nil if they are not known.
    func lineage(of identifier: SchemaIdentifier, recordName: String?) throws -> Lineage?

    /// Returns a schema of any subject for bytes that may well be a number; nil if it is unknown or too dear to ask for.
    func foreignSchema(_ identifier: SchemaIdentifier) throws -> SchemaLookup?
}

extension SchemaSupplier {
    package func foreignSchema(_ identifier: SchemaIdentifier) throws -> SchemaLookup? { nil }
}
