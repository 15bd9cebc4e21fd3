import Encoding
import SchemaCore

/// The state that results from applying the records of `_schemas` in order.
///
/// A record need not follow from earlier ones, because compaction may have removed those. But it is skipped
/// if it gives an id to a second schema, which happens when two registries take changes at once.
struct RegistryState: Sendable {
    private(set) var table = SchemaTable()
    private(set) var settings = Settings()
    /// The contexts that have a record of their own.
    private(set) var declaredContexts: Set<Subject> = []
    /// The highest id that each context has ever given.
    private(set) var highestIDs: [Subject: Int32] = [:]
    /// The highest id of each context according to its dedicated record, which outlives the versions.
    private(set) var recordedIDs: [Subject: Int32] = [:]
    /// The lower bound for new ids, which is stored as the highest id of the context `:.__GLOBAL:`.
    var floor = IDFloor()
    /// The spellings of keys in the topic, other than Confluent's.
    ///
    /// Compaction compares bytes, so each needs a tombstone.
    private(set) var spellings: [RecordKey: Set<[UInt8]>] = [:]
    /// The versions whose schemas are irregular, in the order of their records.
    private(set) var irregularVersions: [Version.Key] = []
    /// The versions whose last record was skipped because its id had another schema, with the value of that record.
    private(set) var rivals: [Version.Key: (id: Int32, value: [UInt8])] = [:]
    private var sizesOfSettings: [RecordKey: Int] = [:]
    private var otherBytes: Int = 0

    /// The bytes that it holds, roughly.
    var memory: Int {
        max(table.memory, 0) + otherBytes + 32 * irregularVersions.count + 256 * highestIDs.count
    }

    /// The default context first, and the others in the order of their names.
    var contexts: [Subject] { declaredContexts.union(table.contexts + [.defaultContext]).sorted() }

    /// The highest id that a context may have given.
    func highestID(in context: Subject) -> Int32 {
        max(highestIDs[context] ?? 0, floor.id(above: highestIDs))
    }

    /// The subjects of a context, of all contexts for `:.__GLOBAL:`, or else the subject itself; in any order.
    func subjects(under scope: Subject) -> [Subject] {
        guard scope.isContext else { return [scope] }
        return (scope == .global ? table.contexts : [scope]).flatMap { table.subjects(in: $0) }
    }

    /// Applies a record, and says why if it was skipped.
    mutating func apply(_ record: RegistryRecord, at offset: Int64) -> String? {
        guard let json = JSON(reading: record.key) else { return "its key is not JSON" }
        do {
            guard let key = try RecordKey(json) else { return nil }
            guard let bytes = record.value, !bytes.isEmpty else {
                if spellings[key]?.remove(record.key) != nil {
                    otherBytes -= 128 + record.key.count
                }
                if spellings[key]?.isEmpty == true { spellings[key] = nil }
                remove(key)
                return nil
            }
            // Redpanda's records carry their expected offset. Of two racing writers, the one whose
            // record has that offset wins.
            if let guess = json["seq"]?.integer, guess != offset {
                return "its seq is \(guess), which is not its offset"
            }
            guard let value = JSON(reading: bytes), value.members != nil else {
                return "its value is not a JSON object"
            }
            if record.key != key.bytes, spellings[key, default: []].insert(record.key).inserted {
                otherBytes += 128 + record.key.count
            }
            try put(value, size: bytes.count, for: key, at: record.timestamp)
            return nil
        } catch {
            return error.message
        }
    }

    private mutating func put(_ value: JSON, size: Int, for key: RecordKey, at time: Int64?)
        throws(RegistryResponse)
    {
        switch key {
        case .schema(let key): try put(value, as: key, at: time)
        case .config(let subject):
            settings.configs[subject] = try Config.empty.replacing(value.members ?? [])
            account(512 + 4 * size, for: key)
        case .mode(let subject):
            guard let mode = value["mode"]?.string.flatMap({ Mode(rawValue: $0) }) else {
                throw .malformed("mode")
            }
            settings.modes[subject] = mode
            account(128 + size, for: key)
        case .deleteSubject(let subject):
            // Redpanda names no version.
            let number = Int(value["version"]?.int32 ?? 0)
            table.softDelete(subject, through: number > 0 ? number : .max)
        case .clearSubject(let scope):
            for subject in subjects(under: scope) {
                for version in table.versions(of: subject).reversed() where version.isDeleted {
                    table.remove(version.key)
                }
            }
        case .context(let context):
            declaredContexts.insert(context)
            account(128 + size, for: key)
        case .highestID(let context):
            guard let id = value["maxId"]?.int32 else { throw .malformed("maxId") }
            if context == .global { return floor.read(value, id: id) }
            recordedIDs[context] = id
            highestIDs[context] = max(highestIDs[context] ?? 0, id)
        }
    }

    private mutating func put(_ value: JSON, as key: Version.Key, at time: Int64?)
        throws(RegistryResponse)
    {
        guard let id = value["id"]?.int32 else { throw .malformed("id") }
        // The id has been given, even if the rest cannot be read.
        highestIDs[key.subject.context] = max(highestIDs[key.subject.context] ?? 0, id)
        guard value["schema"]?.string != nil else { throw .malformed("schema") }
        let schema = try StoredSchema(record: value)
        let version = Version(
            key: key, id: id, isDeleted: value["deleted"]?.boolean ?? false, schema: schema,
            timestamp: time)
        // A version does not stand in its own way, because compaction leaves only its last record.
        let other = table.holders(of: id, in: key.subject.context).first { $0 != key }
        if let holder = other.flatMap({ table[$0] }), !readAlike(holder, version) {
            let bytes = Array(value.text(escaping: .minimal).utf8)
            rivals[key] = (id, bytes)
            account(256 + bytes.count, for: .schema(key))
            throw RegistryResponse(
                error: 42205,
                "version \(key.number) of \(key.subject) has the id \(id), which stands for another schema in \(holder.subject); records that were written with it are read wrongly"
            )
        }
        if rivals.removeValue(forKey: key) != nil { account(nil, for: .schema(key)) }
        table.put(version)
        if schema.isIrregular { irregularVersions.append(key) }
    }

    /// Whether two versions differ at most in spelling, metadata and rules.
    private func readAlike(_ one: Version, _ other: Version) -> Bool {
        guard one.schema.body != other.schema.body else { return true }
        let sides = [one, other].map { version in
            let definition = version.schema.definition
            let parsed = try? ParsedSchemas.parse(definition, of: version.subject, in: table)
            // Compaction can put a version before those that it refers to, and then it cannot be parsed yet.
            let text =
                parsed?.schema.identity(normalized: true)
                ?? definition.text.filter { !$0.isWhitespace }
            return (
                definition.type, text,
                Set(definition.references.map { Version.Key($0, from: version.subject) })
            )
        }
        return sides[0] == sides[1]
    }

    private mutating func remove(_ key: RecordKey) {
        switch key {
        case .schema(let key):
            table.remove(key)
            rivals[key] = nil
        case .config(let subject): settings.configs[subject] = nil
        case .mode(let subject): settings.modes[subject] = nil
        case .context(let context): declaredContexts.remove(context)
        case .highestID(let context): recordedIDs[context] = nil
        case .deleteSubject, .clearSubject: break
        }
        account(nil, for: key)
    }

    private mutating func account(_ size: Int?, for key: RecordKey) {
        otherBytes += (size ?? 0) - (sizesOfSettings[key] ?? 0)
        sizesOfSettings[key] = size
    }
}
