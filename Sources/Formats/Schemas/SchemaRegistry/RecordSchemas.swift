import Encoding
package import SchemaClient
package import SchemaFormats

/// A broker's own registry, as indexes and tables look schemas up in it, with all permissions.
///
/// It borrows the registry for each question. A copy would keep the registry's old tables alive after each change.
package struct RecordSchemas: SchemaDirectory, Sendable {
    /// Calls its argument with the registry, unless that lacks schemas because it is being read anew.
    package typealias Borrow = @Sendable ((Registry) -> Void) -> Void

    private let cache: SchemaCache
    let borrow: Borrow
    private var answers: RegistryAnswers?

    package init(_ cache: SchemaCache, borrow: @escaping Borrow) {
        self.cache = cache
        self.borrow = borrow
    }

    /// Returns the same registry, which notes all its answers.
    package func noting(in answers: RegistryAnswers) -> RecordSchemas {
        var noting: RecordSchemas = self
        noting.answers = answers
        return noting
    }

    /// The bytes of the texts of a subject's versions.
    package func textByteCount(of subject: String) -> Int {
        var byteCount: Int = 0
        borrow { registry in
            let versions: [Version] = registry.state.history(of: subject)
            byteCount = versions.reduce(0) { $0 + $1.schema.body.count }
        }
        return byteCount
    }

    /// A new catalog, for one job.
    package var catalog: SchemaCatalog { SchemaCatalog(self, cache: cache) }

    package func schema(_ identifier: SchemaIdentifier, near subject: String?)
        throws(RegistryError) -> RegisteredSchema
    {
        try one(
            "id \(identifier) \(subject ?? "")",
            or: "the registry has no schema with the \(identifier)"
        ) { state in
            for subject in subject.map(state.namesakes) ?? [] {
                let ids = state.table.ids(identifier, in: subject.context)
                let found = state.table.versions(of: subject).last { ids.contains($0.id) }
                if let found { return found }
            }
            let holders = state.contexts.flatMap { context in
                state.table.ids(identifier, in: context)
                    .compactMap { state.table.holders(of: $0, in: context).first }
            }
            return holders.first.flatMap { state.table[$0] }
        }
    }

    package func schema(of subject: String, version: Int?, deleted: Bool) throws(RegistryError)
        -> RegisteredSchema
    {
        guard let version, version != -1 else {
            return try one("latest \(subject)", or: "the subject \(subject) has no schema") {
                $0.namesakes(subject).compactMap($0.table.latest).first
            }
        }
        return try one(
            "version \(version) \(deleted) \(subject)",
            or: "the subject \(subject) has no version \(version)"
        ) { state in
            state.table[.init(subject: Subject(subject), number: version)]
                .flatMap { deleted || !$0.isDeleted ? $0 : nil }
        }
    }

    package func subjects(prefix: String?, deleted: Bool) throws(RegistryError) -> [String] {
        try read("subjects \(deleted) \(prefix ?? "")") { state in
            Set(state.table.subjects(in: .defaultContext)).filter {
                $0.description.hasPrefix(prefix ?? "")
                    && (deleted || state.table.latest(of: $0) != nil)
            }
        }.sorted().map(\.description)
    }

    package func subjects(having schema: RegisteredSchema) throws(RegistryError) -> [String] {
        let id: Int32 = schema.id ?? 0
        let context: Subject = Subject(schema.subject ?? "").context
        return try read("holders \(id) \(context)") { $0.table.holders(of: id, in: context) }
            .map(\.subject.description)
    }

    package func history(of subject: String) throws(RegistryError) -> [RegisteredSchema] {
        try read("history \(subject)") { $0.history(of: subject) }.compactMap(Self.registered)
    }

    package func highestID() throws(RegistryError) -> Int32? {
        try read("highest") { $0.highestIDs.values.max() ?? 0 }
    }

    private func one(
        _ question: String, or reason: String,
        _ find: @escaping @Sendable (RegistryState) -> Version?
    ) throws(RegistryError)
        -> RegisteredSchema
    {
        guard let found = try read(question, find).flatMap(Self.registered) else {
            throw .unusable(reason)
        }
        return found
    }

    /// `question` names all that `body` depends on besides the registry.
    private func read<Answer: Hashable & Sendable>(
        _ question: String, _ body: @escaping @Sendable (RegistryState) -> Answer
    ) throws(RegistryError) -> Answer {
        var answer: Answer?
        borrow { registry in
            let found: Answer = body(registry.state)
            answers?.note(found, to: question, in: registry.state, body)
            answer = .some(found)
        }
        guard let answer else {
            answers?.outdate()
            throw .unsent("the registry is reading _schemas anew")
        }
        return answer
    }

    private static func registered(_ version: Version) -> RegisteredSchema? {
        var schema = JSON(reading: Presentation.body(of: version)).flatMap { RegisteredSchema($0) }
        schema?.timestamp = version.isDeleted ? nil : version.timestamp
        return schema
    }
}

extension RegistryState {
    fileprivate func history(of name: String) -> [Version] {
        namesakes(name).flatMap(table.versions)
    }

    /// The subjects of a name in all contexts, the default one first, unless the name has a context.
    fileprivate func namesakes(_ name: String) -> [Subject] {
        (Subject(name).isQualified ? [.defaultContext] : contexts)
            .map { settings.resolvingAlias(Subject(name, in: $0)) }
    }
}

extension SchemaTable {
    /// The ids for which a record's identifier stands in a context.
    func ids(_ identifier: SchemaIdentifier, in context: Subject) -> [Int32] {
        switch identifier {
        case .id(let id): [id]
        case .guid(let guid): ids(of: guid, in: context)
        }
    }
}
