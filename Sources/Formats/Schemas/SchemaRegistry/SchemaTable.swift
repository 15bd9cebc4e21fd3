import Encoding
import SchemaClient

/// A version of a subject.
struct Version: Sendable {
    /// Names a version.
    struct Key: Hashable, Sendable {
        let subject: Subject
        let number: Int
    }

    let key: Key
    let id: Int32
    /// Whether it is soft-deleted.
    var isDeleted: Bool
    var schema: StoredSchema
    /// When it was registered or soft-deleted, in milliseconds since 1970.
    var timestamp: Int64?

    var subject: Subject { key.subject }
    var number: Int { key.number }
}

extension Version: Hashable {
    static func == (one: Version, other: Version) -> Bool {
        (one.key, one.id, one.isDeleted, one.timestamp, one.schema.body)
            == (other.key, other.id, other.isDeleted, other.timestamp, other.schema.body)
    }

    /// The GUID stands for the text, so that hashing a long history is quick.
    func hash(into hasher: inout Hasher) {
        hasher.combine(key)
        hasher.combine(id)
        hasher.combine(isDeleted)
        hasher.combine(timestamp)
        hasher.combine(schema.guid)
        hasher.combine(schema.body.count)
    }
}

extension Version.Key {
    /// The version that a schema of `subject` means by a reference.
    init(_ reference: SchemaReference, from subject: Subject) {
        self.init(
            subject: Subject(reference.subject, in: subject.context), number: reference.version)
    }
}

/// All versions, by subject, id, GUID and reference.
struct SchemaTable: Sendable {
    private struct Context: Sendable {
        /// Each in the order of its numbers.
        var subjects: [Subject: [Version]] = [:]
        var holders: [Int32: [Version.Key]] = [:]
        var ids: [UInt128: [Int32]] = [:]
    }

    /// Those that have a version.
    private var byContext: [Subject: Context] = [:]
    private var referrers: [Version.Key: Set<Version.Key>] = [:]
    /// The bytes that it holds, roughly.
    private(set) var memory: Int = 0
    /// How many versions have gone or got another schema, so that a reference may mean something else.
    private(set) var removals: Int = 0

    /// The contexts that have a version, in any order.
    var contexts: [Subject] { Array(byContext.keys) }

    /// The subjects of a context, in any order.
    func subjects(in context: Subject) -> [Subject] {
        byContext[context].map { Array($0.subjects.keys) } ?? []
    }

    /// The oldest first, with the soft-deleted ones.
    func versions(of subject: Subject) -> [Version] {
        byContext[subject.context]?.subjects[subject] ?? []
    }

    /// The newest version that is not soft-deleted.
    func latest(of subject: Subject) -> Version? { versions(of: subject).last { !$0.isDeleted } }

    subscript(key: Version.Key) -> Version? {
        let versions = versions(of: key.subject)
        let index = Self.place(of: key.number, in: versions)
        return index < versions.count && versions[index].number == key.number
            ? versions[index] : nil
    }

    /// The versions that have an id, in the order of their records.
    func holders(of id: Int32, in context: Subject) -> [Version.Key] {
        byContext[context]?.holders[id] ?? []
    }

    /// The schema of an id.
    func schema(_ id: Int32, in context: Subject) -> StoredSchema? {
        holders(of: id, in: context).first.flatMap { self[$0]?.schema }
    }

    /// More than one only after an import, or for one text in two languages.
    func ids(of guid: UInt128, in context: Subject) -> [Int32] {
        byContext[context]?.ids[guid] ?? []
    }

    /// The versions that refer to a version, in any order.
    func referrers(of key: Version.Key) -> [Version] {
        (referrers[key] ?? []).compactMap { self[$0] }
    }

    /// Adds or replaces a version.
    mutating func put(_ new: Version) {
        var version = new
        let context = version.subject.context
        if let old = self[version.key], old.id == new.id, old.schema.body == new.schema.body {
            let index = Self.place(of: old.number, in: versions(of: old.subject))
            byContext[context]?.subjects[old.subject]?[index].isDeleted = new.isDeleted
            return
        }
        remove(version.key)
        if let known = schema(version.id, in: context), known.body == version.schema.body {
            version.schema = known
        }
        memory += cost(of: version)
        let index = Self.place(of: version.number, in: versions(of: version.subject))
        byContext[context, default: Context()].subjects[version.subject, default: []]
            .insert(version, at: index)
        byContext[context]?.holders[version.id, default: []].append(version.key)
        if !ids(of: version.schema.guid, in: context).contains(version.id) {
            byContext[context]?.ids[version.schema.guid, default: []].append(version.id)
        }
        for reference in version.schema.references {
            referrers[Version.Key(reference, from: version.subject), default: []].insert(
                version.key)
        }
    }

    /// Forgets a version, and its id if no other version has it.
    mutating func remove(_ key: Version.Key) {
        guard let version = self[key],
            var context = byContext.removeValue(forKey: key.subject.context)
        else { return }
        let guid = version.schema.guid
        let index = Self.place(of: key.number, in: context.subjects[key.subject] ?? [])
        context.subjects[key.subject]?.remove(at: index)
        if context.subjects[key.subject]?.isEmpty == true { context.subjects[key.subject] = nil }
        if let place = context.holders[version.id]?.lastIndex(of: key) {
            context.holders[version.id]?.remove(at: place)
        }
        if context.holders[version.id]?.isEmpty == true {
            context.holders[version.id] = nil
            context.ids[guid]?.removeAll { $0 == version.id }
            if context.ids[guid]?.isEmpty == true { context.ids[guid] = nil }
        }
        if !context.subjects.isEmpty { byContext[key.subject.context] = context }
        for reference in version.schema.references {
            let target = Version.Key(reference, from: key.subject)
            referrers[target]?.remove(key)
            if referrers[target]?.isEmpty == true { referrers[target] = nil }
        }
        memory -= cost(of: version)
        removals += 1
    }

    /// Soft-deletes the versions up to a number.
    mutating func softDelete(_ subject: Subject, through number: Int) {
        let count = versions(of: subject).count { $0.number <= number }
        for index in 0..<count {
            byContext[subject.context]?.subjects[subject]?[index].isDeleted = true
        }
    }

    /// Of a version that the table does not have; a schema counts once for each id.
    private func cost(of version: Version) -> Int {
        let isShared = !holders(of: version.id, in: version.subject.context).isEmpty
        return 256 + version.subject.description.utf8.count + (isShared ? 0 : version.schema.memory)
    }

    /// The index of the first version whose number is not lower.
    private static func place(of number: Int, in versions: [Version]) -> Int {
        versions.partitionPoint { $0.number < number }
    }
}
