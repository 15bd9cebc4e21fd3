package import SchemaFormats

/// What a reader of records asks of a registry: of any over REST, or of the broker's own.
///
/// A version that is soft-deleted still has records, so it counts.
package protocol SchemaDirectory {
    /// The schema with an id or a GUID; `subject` tells in which context to look first.
    func schema(_ identifier: SchemaIdentifier, near subject: String?) throws(RegistryError)
        -> RegisteredSchema

    /// A version of a subject, or the latest for nil.
    func schema(of subject: String, version: Int?, deleted: Bool) throws(RegistryError)
        -> RegisteredSchema

    /// The names of the subjects that begin with a prefix.
    func subjects(prefix: String?, deleted: Bool) throws(RegistryError) -> [String]

    /// The subjects of which a schema is a version.
    func subjects(having schema: RegisteredSchema) throws(RegistryError) -> [String]

    /// The versions of a subject, the oldest first; a name without a context stands for that subject in each context.
    func history(of subject: String) throws(RegistryError) -> [RegisteredSchema]

    /// An id above which the registry has none; nil if it does not tell.
    func highestID() throws(RegistryError) -> Int32?
}
