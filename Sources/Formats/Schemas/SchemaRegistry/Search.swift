import Encoding
import SchemaFormats

/// Finds the version that a request means.
///
/// A subject without a context is sought in the default context first, and then in the others.
struct Search {
    private let state: RegistryState
    private let call: Call

    init(_ call: Call, _ state: RegistryState) {
        self.state = state
        self.call = call
    }

    /// The subject or the context in the parameter `subject`.
    var hint: Subject {
        let named = Subject(call["subject"] ?? "", in: call.route.context ?? .defaultContext)
        return state.settings.resolvingAlias(named)
    }

    /// A version that has the id in the path, and that the principal may read.
    func holderOfID() throws(RegistryResponse) -> Version {
        guard let id = call.route.argument.flatMap({ Int32($0) }) else { throw .noRoute }
        let hint = hint
        func holder(under subject: Subject) -> Version? {
            state.table.versions(of: subject).last { $0.id == id }
        }
        if !hint.isContext {
            if let found = holder(under: hint), call.mayRead(hint) { return found }
            for other in namesakes(of: hint) {
                if let found = holder(under: other) { return found }
            }
        }
        let holders = state.table.holders(of: id, in: hint.context)
        guard !holders.isEmpty else { throw .noSchema(String(id)) }
        return try readable(among: holders)
    }

    /// The ids of the GUID in the path, each with its context.
    func idsOfGUID() -> [(context: Subject, id: Int32)] {
        guard case .guid(let guid) = SchemaIdentifier(guid: call.route.argument ?? "") else {
            return []
        }
        let found: [(context: Subject, id: Int32)] = state.table.contexts.compactMap { context in
            state.table.ids(of: guid, in: context).last.map { (context, $0) }
        }
        return found.sorted { $0.context < $1.context }
    }

    /// A version that has the GUID in the path, and that the principal may read.
    func holderOfGUID() throws(RegistryResponse) -> Version {
        var failure = RegistryResponse.noSchema(call.route.argument)
        for (context, id) in idsOfGUID() {
            do {
                return try readable(among: state.table.holders(of: id, in: context))
            } catch {
                failure = error
            }
        }
        throw failure
    }

    /// The version in the path.
    func version(evenIfDeleted: Bool = false) throws(RegistryResponse) -> Version {
        let number = try call.number()
        func version(of subject: Subject) -> Version? {
            guard number != -1 else { return state.table.latest(of: subject) }
            let found = state.table[.init(subject: subject, number: number)]
            return found.flatMap { evenIfDeleted || call.shows($0) ? $0 : nil }
        }
        if let found = version(of: call.subject) { return found }
        for other in namesakes(of: call.subject) {
            if let found = version(of: other) { return found }
        }
        throw missing(.noVersion(number), evenIfDeleted: evenIfDeleted)
    }

    /// The newest version whose metadata has each `key` with its `value`.
    func versionWithMetadata() throws(RegistryResponse) -> Version {
        let wanted = zip(call.values(of: "key"), call.values(of: "value"))
        let found = state.table.versions(of: call.subject).last { version in
            guard call.shows(version), let properties = version.schema.properties else {
                return false
            }
            return wanted.allSatisfy { properties[$0]?.string == $1 }
        }
        guard let found else { throw missing(.noSchema()) }
        return found
    }

    /// The version that has the schema in the body.
    func lookUp(_ parsed: inout ParsedSchemas) throws(RegistryResponse) -> Version {
        let definition = try Definition(call.body())
        func match(under subject: Subject) throws(RegistryResponse) -> Version? {
            let versions = state.table.versions(of: subject).filter(call.shows)
            var candidate = try Candidate(definition, for: subject, call, state)
            if let found = try candidate.match(among: versions, &parsed) { return found }
            return candidate.inherit() ? try candidate.match(among: versions, &parsed) : nil
        }
        guard !definition.isBlank else { throw missing(.noSchema()) }
        if let found = try match(under: call.subject) { return found }
        for other in namesakes(of: call.subject) {
            if let found = try? match(under: other) { return found }
        }
        throw missing(.noSchema())
    }

    /// Says whether the schema in the body may follow the version in the path, or else the subject's versions.
    func checkCompatibility(_ parsed: inout ParsedSchemas) throws(RegistryResponse)
        -> RegistryResponse
    {
        let definition = try Definition(call.body())
        var versions = state.table.versions(of: call.subject).filter { !$0.isDeleted }
        if call.route.argument != nil {
            let number = try call.number()
            versions = number == -1 ? versions.suffix(1) : versions.filter { $0.number == number }
            guard number == -1 || !versions.isEmpty else { throw .noVersion(number) }
        }
        var reasons: [String]
        do {
            var candidate = try Candidate(definition, for: call.subject, call, state)
            try candidate.checkReferences()
            reasons = try candidate.incompatibilities(after: versions, &parsed)
        } catch {
            guard error.status == 422, call.has("verbose") else { throw error }
            reasons = [error.message]
        }
        var members: [(String, JSON)] = [("is_compatible", .bool(reasons.isEmpty))]
        if call.has("verbose") { members.append(("messages", .array(reasons.map(JSON.string)))) }
        // A lagging broker would compare with too few versions.
        return RegistryResponse(.object(members)).asMiss
    }

    private func readable(among holders: [Version.Key]) throws(RegistryResponse) -> Version {
        guard let key = holders.first(where: { call.mayRead($0.subject) }),
            let found = state.table[key]
        else {
            throw RegistryResponse(
                error: 40301, "User is denied operation DESCRIBE on each topic that has this schema"
            )
        }
        return found
    }

    /// The subjects of this name in other contexts that the principal may read.
    private func namesakes(of subject: Subject) -> [Subject] {
        guard !subject.isQualified else { return [] }
        return state.table.contexts.filter(\.isQualified)
            .map { Subject(subject.description, in: $0) }
            .filter { !state.table.versions(of: $0).isEmpty && call.mayRead($0) }.sorted()
    }

    /// The error, unless the whole subject is missing.
    private func missing(_ error: RegistryResponse, evenIfDeleted: Bool = false) -> RegistryResponse
    {
        let exists = state.table.versions(of: call.subject).contains {
            evenIfDeleted || call.shows($0)
        }
        return exists ? error : .noSubject(call.subject)
    }
}
