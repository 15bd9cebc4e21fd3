import Encoding

/// Answers the requests for lists, with what the principal may read.
struct Listing {
    private let state: RegistryState
    private let call: Call

    /// The limits of one response to `/schemas`, which bound its memory.
    private static let (maxSchemas, maxBytes) = (1000, 32 << 20)

    init(_ call: Call, _ state: RegistryState) {
        self.state = state
        self.call = call
    }

    func subjects() -> RegistryResponse {
        if call.has("configuredOnly") {
            let scopes = Set(state.settings.configs.keys).union(state.settings.modes.keys)
            return call.answer(
                listing: scopes.sorted().filter(call.mayRead).map { .string($0.description) })
        }
        let found = subjects(usualPrefix: ":*:").filter {
            includes(deleted: state.table.latest(of: $0) == nil) && call.mayRead($0)
        }
        return call.answer(listing: found.map { .string($0.description) })
    }

    func versions() throws(RegistryResponse) -> RegistryResponse {
        let versions = state.table.versions(of: call.subject)
        guard versions.contains(where: { call.shows($0) || call.has("deletedOnly") }) else {
            throw .noSubject(call.subject)
        }
        let numbers: [Int] =
            call.has("deletedAsNegative")
            ? versions.map { $0.isDeleted ? -$0.number : $0.number }
            : versions.filter { includes(deleted: $0.isDeleted) }.map(\.number)
        return call.answer(listing: numbers.map { JSON($0) })
    }

    func schemas() throws(RegistryResponse) -> RegistryResponse {
        var found: [Version] = []
        for subject in subjects(usualPrefix: "") where call.mayRead(subject) {
            let versions = state.table.versions(of: subject).filter(call.shows)
            found += versions.suffix(call.has("latestOnly") ? 1 : versions.count)
        }
        var body = [UInt8(ascii: "[")]
        for version in found[call.page(of: found.count, maxCount: Self.maxSchemas)] {
            if body.count > 1 { body.append(UInt8(ascii: ",")) }
            body += Presentation.body(of: version)
            guard body.count < Self.maxBytes else {
                throw RegistryResponse(
                    error: 42209,
                    "The list has more than \(Self.maxBytes) bytes; set a lower limit")
            }
        }
        return RegistryResponse(status: 200, body: body + [UInt8(ascii: "]")])
    }

    /// A context is shown to those who may read the cluster or one of its subjects.
    func contexts() -> RegistryResponse {
        let prefix = call["contextPrefix"] ?? ""
        let found = state.contexts.filter { context in
            guard context.contextName.utf8.starts(with: prefix.utf8) else { return false }
            return context == .defaultContext || call.mayRead(context)
                || state.table.subjects(in: context).contains(where: call.mayRead)
        }
        return call.answer(listing: found.map { .string($0.contextName) })
    }

    /// The ids of the schemas that refer to a version.
    func referrers(of version: Version) -> RegistryResponse {
        let found = state.table.referrers(of: version.key).filter {
            call.shows($0) && call.mayRead($0.subject)
        }
        return call.answer(listing: Set(found.map(\.id)).sorted().map { JSON($0) })
    }

    /// Lists the subjects that use a version's schema id; `withNumbers` adds the newest such version of each.
    func holders(like version: Version, withNumbers: Bool) -> [JSON] {
        var newest: [Subject: Int] = [:]
        for key in state.table.holders(of: version.id, in: version.subject.context) {
            guard let holder = state.table[key], call.shows(holder) else { continue }
            newest[key.subject] = max(newest[key.subject] ?? key.number, key.number)
        }
        return newest.keys.sorted().filter(call.mayRead).map { subject in
            let name = JSON.string(subject.description)
            return withNumbers
                ? .object([("subject", name), ("version", JSON(newest[subject] ?? 0))]) : name
        }
    }

    /// The ids of a GUID in all contexts.
    func ids(_ found: [(context: Subject, id: Int32)]) -> RegistryResponse {
        let readable = found.filter { context, id in
            state.table.holders(of: id, in: context).contains { call.mayRead($0.subject) }
        }
        let answer = call.answer(
            listing: readable.map {
                .object([("context", .string($0.contextName)), ("id", JSON($1))])
            })
        return found.isEmpty ? answer.asMiss : answer
    }

    private func includes(deleted: Bool) -> Bool {
        call.has("deletedOnly") ? deleted : !deleted || call.has("deleted")
    }

    /// Those that begin with `subjectPrefix`, in which `:*:` stands for any context; in the order of their names.
    private func subjects(usualPrefix: String) -> [Subject] {
        let text = call["subjectPrefix"] ?? (call.route.context == nil ? usualPrefix : "")
        let isWild = text.utf8.starts(with: ":*:".utf8)
        let prefix = Subject(text, in: call.route.context ?? .defaultContext)
        let start = isWild ? Array(text.utf8.dropFirst(3)) : Array(prefix.name.utf8)
        return state.subjects(under: isWild ? .global : prefix.context)
            .filter { $0.name.utf8.starts(with: start) }.sorted()
    }
}
