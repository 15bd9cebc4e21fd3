package import Configuration
package import SchemaFormats
import Syscalls

/// The schemas of a topic's keys or values: which belong to the topic, and which are versions of each other.
///
/// Binary keys can look like a million different ids. So only the first few unknown ids are asked for one by one. After
/// that, the topic's versions and the registry's highest id decide. A schema is registered before its records are
/// written, so these two hold for all records that were fetched before them; see ``expire()``.
package final class PartSchemas {
    /// The subject of the default strategy, which belongs to the topic under any strategy.
    package let subject: String
    /// Whether a user has said that the records have schemas, so that those of any subject count.
    package var ownsAll: Bool = false
    /// The number with which a created table has begun in ``subject``.
    package var firstVersion: Int = 1
    /// What precedes the name of a record in its subject; nil for the default strategy.
    private let recordPrefix: String?
    private let topic: String
    private let catalog: SchemaCatalog
    private var missed: Set<SchemaIdentifier> = []
    /// The subjects of the schemas that were asked about.
    private var holders: [SchemaIdentifier: [String]] = [:]
    private var histories: [String: History] = [:]
    private var highestID: Int32?
    /// For each subject that has given a lineage, the ids of its versions at that time.
    private var lineages: [String: [Int32?]] = [:]
    private var nextCheck: Instant?

    private struct History {
        let versions: [RegisteredSchema]
        /// For each id and GUID, its subject with the context.
        var subjects: [SchemaIdentifier: String] = [:]
        var compiled: [CompiledSchema]?
        var isFresh: Bool = true
    }

    /// A topic with a few lost schemas has fewer unknown ids than this.
    private static let maxMisses: Int = 16
    /// Some dozen versions of a usual size fit; more are better kept once, in the broker's ``SchemaCache``.
    private static let maxIdleBytes: Int = 1 << 20

    package init(
        _ part: RecordPart, of topic: String, _ strategy: SchemaValidation.Strategy = .topicName,
        _ catalog: SchemaCatalog
    ) {
        subject = part.subject(of: topic)
        recordPrefix = strategy == .topicName ? nil : strategy == .recordName ? "" : topic + "-"
        self.topic = topic
        self.catalog = catalog
    }

    /// Notes that newer records have been fetched, so that the next unknown id makes it ask the registry again.
    package func expire() {
        for name in histories.keys { histories[name]?.isFresh = false }
        if highestID != .max { highestID = nil }
    }

    /// Prepares for a wait in a cache, and returns about how much memory it then keeps alive.
    ///
    /// If it has many schemas, it lets go of all, and fetches them again when they are asked for.
    package func shrink() -> Int {
        let byteCount: Int = histories.values.reduce(catalog.byteCount) { sum, history in
            history.compiled?.reduce(sum) { $0 + $1.byteCount }
                ?? history.versions.reduce(sum) { $0 + 256 + $1.text.utf8.count }
        }
        guard byteCount > Self.maxIdleBytes else { return byteCount }
        catalog.removeAll()
        histories = [:]
        holders = [:]
        return 0
    }

    /// Whether a lineage that it has given is outdated; a registry that fails leaves them as they are.
    ///
    /// It asks once a second, or so rarely that asking takes a fiftieth of the time.
    package func hasNewLineages() -> Bool {
        guard !lineages.isEmpty else { return false }
        let start = Instant.now()
        let due = nextCheck ?? start.advanced(byMilliseconds: 1000)
        nextCheck = due
        guard due < start else { return false }
        let isOutdated = try? lineages.contains { try history(of: $0).versions.map(\.id) != $1 }
        let tookMs = Instant.now().milliseconds(since: start)
        nextCheck = start.advanced(byMilliseconds: max(1000, 50 * tookMs))
        if isOutdated == true { lineages = [:] }
        return isOutdated == true
    }

    /// The schema that a record names, which may be of any subject.
    package func schema(_ identifier: SchemaIdentifier) throws(RegistryError) -> CompiledSchema {
        if missed.count == Self.maxMisses, case .id(let id) = identifier {
            if try id > highest(), try find(identifier, in: subject) == nil {
                throw .unknown(identifier)
            }
        }
        do throws(RegistryError) {
            return try catalog.schema(identifier, near: subject)
        } catch {
            if error.isUnusable, missed.count < Self.maxMisses { missed.insert(identifier) }
            throw error
        }
    }

    /// The schema of an id that may be part of a plain number; nil if there is no such schema, or the user may not read it.
    package func schema(guessing identifier: SchemaIdentifier) throws(RegistryError)
        -> CompiledSchema?
    {
        if case .id(let id) = identifier, try id > highest() { return nil }
        // Without a highest id, each plain number would cost a request.
        if !missed.isEmpty, try highest() == .max { return nil }
        return try readable(identifier)
    }

    /// The latest version of ``subject``.
    package func latest() throws(RegistryError) -> CompiledSchema {
        try catalog.schema(of: subject, version: nil)
    }

    /// Whether a schema is a version of one of the topic's subjects.
    package func owns(_ identifier: SchemaIdentifier) throws(RegistryError) -> Bool {
        ownsAll ? true : try ownSubject(of: identifier) != nil
    }

    /// Whether a schema belongs to the topic by any naming strategy, because producers choose theirs without telling the topic.
    package func mayOwn(_ identifier: SchemaIdentifier) throws(RegistryError) -> Bool {
        if try owns(identifier) { return true }
        // Without a highest id, each plain number would cost a request.
        if case .id(let id) = identifier, try !(id..<Int32.max).contains(highest()) { return false }
        guard let schema = try readable(identifier) else { return false }
        return try subjects(having: identifier).contains {
            isNamed($0, after: schema, behind: "")
                || isNamed($0, after: schema, behind: topic + "-")
        }
    }

    /// The versions of a schema's subject, the oldest first; of several subjects, the topic's is chosen.
    package func lineage(of identifier: SchemaIdentifier) throws(RegistryError) -> [CompiledSchema]
    {
        let schema = try schema(identifier)
        var name = try ownSubject(of: identifier)
        if name == nil { name = try subjects(having: identifier).first }
        // The schema may be newer than the versions that are known.
        if let name, histories[name]?.subjects[identifier] == nil {
            histories[name]?.isFresh = false
        }
        guard let name, let qualified = try find(identifier, in: name) else { return [schema] }
        if lineages[name] == nil { lineages[name] = try history(of: name).versions.map(\.id) }
        return try compiled(name).filter { $0.registered.subject == qualified }
    }

    /// The versions of the topic's subjects, the oldest first.
    ///
    /// No name ties the subjects of `RecordNameStrategy` to a topic, so they are not among them.
    package func versions() throws(RegistryError) -> [CompiledSchema] {
        var all = try compiled(subject).filter(isCurrent)
        guard let recordPrefix, !recordPrefix.isEmpty else { return all }
        for name in try catalog.directory.subjects(prefix: recordPrefix, deleted: true) {
            all += try compiled(name).filter { isNamed(name, after: $0, behind: recordPrefix) }
        }
        return all
    }

    /// Whether a version is not one of an earlier table with the topic's name.
    ///
    /// The number alone does not tell, because numbers begin again after a permanent deletion.
    package func isCurrent(_ version: CompiledSchema) -> Bool {
        let own: RegisteredSchema = version.registered
        return !own.isDeleted || own.subject != subject || own.version ?? 1 >= firstVersion
    }

    /// The registry's highest id; `Int32.max` if it does not tell.
    private func highest() throws(RegistryError) -> Int32 {
        if highestID == nil { highestID = try catalog.directory.highestID() ?? .max }
        return highestID ?? .max
    }

    private func ownSubject(of identifier: SchemaIdentifier) throws(RegistryError) -> String? {
        // Many registries name the subject together with the schema, which saves the requests for its versions.
        if histories[subject] == nil, try readable(identifier)?.registered.subject == subject {
            return subject
        }
        if try find(identifier, in: subject) != nil { return subject }
        guard let recordPrefix, let schema = try readable(identifier) else { return nil }
        return try subjects(having: identifier).first {
            isNamed($0, after: schema, behind: recordPrefix)
        }
    }

    /// Whether a subject is a prefix and the name of a record of the schema.
    private func isNamed(_ subject: String, after schema: CompiledSchema, behind prefix: String)
        -> Bool
    {
        let name =
            subject.hasPrefix(":.")
            ? subject.dropFirst().drop { $0 != ":" }.dropFirst() : subject[...]
        guard name.hasPrefix(prefix) else { return false }
        let record = String(name.dropFirst(prefix.count))
        return record == schema.recordName || schema.position(ofMessage: "." + record) != nil
    }

    private func readable(_ identifier: SchemaIdentifier) throws(RegistryError) -> CompiledSchema? {
        do throws(RegistryError) { return try schema(identifier) } catch {
            if case .refused(_, 403, _, _) = error { return nil }
            guard error.isUnusable else { throw error }
            return nil
        }
    }

    private func subjects(having identifier: SchemaIdentifier) throws(RegistryError) -> [String] {
        if let known = holders[identifier] { return known }
        let schema = try schema(identifier)
        var names = try catalog.directory.subjects(having: schema.registered).sorted()
        // REST does not tell the subjects of a GUID.
        if names.isEmpty, let record = schema.recordName {
            let guess = (recordPrefix ?? "") + record
            if try find(identifier, in: guess) != nil { names = [guess] }
        }
        holders[identifier] = names
        return names
    }

    /// The subject with its context, if the schema is one of its versions.
    private func find(_ identifier: SchemaIdentifier, in name: String) throws(RegistryError)
        -> String?
    {
        if let known = histories[name]?.subjects[identifier] { return known }
        return try history(of: name).subjects[identifier]
    }

    private func history(of name: String) throws(RegistryError) -> History {
        if let known = histories[name], known.isFresh { return known }
        var history = History(versions: try catalog.directory.history(of: name))
        for version in history.versions.reversed() {
            if let id = version.id { history.subjects[.id(id)] = version.subject }
            if let guid = version.guid { history.subjects[guid] = version.subject }
        }
        if let old = histories[name], old.versions == history.versions {
            history.compiled = old.compiled
        }
        histories[name] = history
        return history
    }

    /// The versions of a subject that can be parsed.
    private func compiled(_ name: String) throws(RegistryError) -> [CompiledSchema] {
        let history = try history(of: name)
        if let known = history.compiled { return known }
        var all: [CompiledSchema] = []
        for version in history.versions {
            do throws(RegistryError) {
                all.append(try catalog.compile(version, named: "subject \(name)"))
            } catch {
                guard error.isUnusable else { throw error }
            }
        }
        histories[name]?.compiled = all
        return all
    }
}
