import Avro
import ClusterBroker
import Configuration
import Fields
import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats
import SchemaRegistry
import SchemaService
import Security
import Syscalls

/// Supplies the schemas of one topic's records, and notices when the registry gives them another meaning.
///
/// The local copy of the registry may lag. A schema that is taken for missing and then arrives costs reindexing. So a
/// record with an unknown schema waits for an answer that was asked for after the record became stable. Keys do not wait
/// for a registry that fails, because a plain number can look like a frame.
final class TopicSchemas {
    /// Serves a reader of keys or of values.
    final class Supplier: SchemaSupplier {
        private let part: RecordPart
        private let owner: TopicSchemas

        init(_ part: RecordPart, _ owner: TopicSchemas) {
            self.part = part
            self.owner = owner
        }

        func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) throws -> SchemaLookup {
            try owner.schema(identifier, of: part, mustBelong: mustBelong)
        }

        func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) throws -> Bool {
            try owner.schemas(of: part).owns(identifier)
        }

        func lineage(of identifier: SchemaIdentifier, recordName: String?) throws -> Lineage? {
            try owner.schemas(of: part).lineage(of: identifier, recordName: recordName)
        }
    }

    private struct MustAsk: Error {}

    private struct Answers {
        var registry: RecordSchemas?
        /// For each run, the offset that was stable when the registry was last asked.
        var ends: [Int32: Offset] = [:]
        var isAsked: Bool = false
        var problem: String?
    }

    /// The paths of the indexed fields in keys and in values.
    let paths: [RecordPart?: [[PathStep]]]
    var used: UsedSchemas
    /// The record that is being read.
    var position: (run: Int32, offset: Offset) = (0, .zero)
    /// Whether a key with a frame may have several encodings: under two schemas, in a format other than Avro, or in a map.
    private(set) var hasLooseKeys: Bool = false
    private let topic: String
    private let answers: Lock<Answers> = Lock(Answers())
    /// The answers when the step began, and the schemas that it has read since.
    private var known: Answers = Answers()
    private var parts: [RecordPart: PartSchemas] = [:]
    private var validation: SchemaValidation?
    /// What the fingerprints were made from, and the last revision at which that was all of it.
    private var basis: (answers: RegistryAnswers, revision: Int?) = (RegistryAnswers(at: 0), nil)
    /// For each run, the offset that the next question will cover.
    private var unasked: [Int32: Offset] = [:]
    /// What the fields of each schema inherit, and a hash of the ids of the versions that say so.
    private var inheritances: [UsedSchemas.Use: (versions: Int, facts: [String])] = [:]

    /// Binary data can name any number of missing schemas, and only so many are noted one by one.
    private static let maxMissing: Int = 64

    init(of topic: String, _ checkpoint: IndexCheckpoint) {
        self.topic = topic
        used = checkpoint.schemas
        paths = Dictionary(grouping: checkpoint.fields) { RecordPart(rawValue: $0.path[0]) }
            .mapValues {
                fields in
                fields.map { $0.path.dropFirst().map { .member(Array($0.utf8)) } }
            }
    }

    /// Why the last question has failed.
    var problem: String? { known.problem }

    /// Whether the next step has nothing to ask or to compare, as long as the registry keeps its revision.
    func isSettled(on broker: BrokerCore) -> Bool {
        used.fingerprints.isEmpty
            || known.registry != nil && known.problem == nil
                && used.revision == broker.service(RegistryService.self)?.revision
    }

    /// Returns the parts of indexed records whose meaning has changed since the last step.
    func beginStep(
        _ settings: SchemaValidation?, on broker: BrokerCore, _ wake: @escaping @Sendable () -> Void
    ) -> Set<RecordPart> {
        known = answers.withLock { $0 }
        guard let settings else { return [] }
        if settings != validation { used.revision = nil }
        validation = settings
        guard !used.fingerprints.isEmpty else { return [] }
        if known.registry == nil || known.problem != nil { ask(for: [:], on: broker, wake) }
        let revision = broker.service(RegistryService.self)?.revision
        guard let revision, revision != used.revision else { return [] }
        if used.revision != nil, used.revision == basis.revision, let registry = known.registry,
            basis.answers.hold(at: revision, in: registry)
        {
            (used.revision, basis.revision) = (revision, revision)
            return []
        }
        basis = (RegistryAnswers(at: revision), nil)
        parts = [:]
        guard let fingerprints = try? used.fingerprints.keys.map({ ($0, try fingerprint(of: $0)) })
        else { return [] }
        (used.revision, basis.revision) = (revision, revision)
        let changed = fingerprints.filter { used.fingerprints[$0] != $1 }
        for (use, fingerprint) in changed { used.note(fingerprint, of: use) }
        return Set(changed.map { $0.0.part })
    }

    /// Releases the schemas that no compiled plan needs.
    func endStep() { parts = [:] }

    /// Has the registry catch up for the records before these offsets, and calls `wake` when it has.
    func ask(
        for ends: [Int32: Offset], on broker: BrokerCore, _ wake: @escaping @Sendable () -> Void
    ) {
        unasked.merge(ends) { $1 }
        guard !answers.withLock({ $0.isAsked }) else { return }
        let ends = unasked
        unasked = [:]
        answers.withLock { $0.isAsked = true }
        broker.service(RegistryService.self)?.schemas(on: broker) { [answers] result in
            answers.withLock { state in
                state.isAsked = false
                switch result {
                case .success(let registry):
                    state.registry = registry
                    state.problem = nil
                    state.ends.merge(ends) { $1 }
                case .failure(let answer): state.problem = answer.message
                }
            }
            if case .success = result { wake() }
        }
    }

    private var registry: RecordSchemas? { known.registry?.noting(in: basis.answers) }

    private func schemas(of part: RecordPart) throws -> PartSchemas {
        if let schemas = parts[part] { return schemas }
        guard let registry, let validation else { throw MustAsk() }
        let strategy = part == .key ? validation.keyStrategy : validation.valueStrategy
        let schemas = PartSchemas(part, of: topic, strategy, registry.catalog)
        parts[part] = schemas
        return schemas
    }

    private func schema(_ identifier: SchemaIdentifier, of part: RecordPart, mustBelong: Bool)
        throws -> SchemaLookup
    {
        let use = UsedSchemas.Use(part: part, identifier: identifier, mustBelong: mustBelong)
        let missing = SchemaLookup.missing(reason: "it is missing")
        guard used.fingerprints[use] != UsedSchemas.missing else { return missing }
        let lookup = try? schemas(of: part).schema(identifier, mustBelong: mustBelong)
        if let lookup, case .found(let schema, _) = lookup {
            if used.fingerprints[use] == nil { used.note(try fingerprint(of: use), of: use) }
            if part == .key, !hasLooseKeys {
                hasLooseKeys =
                    used.keySchemaCount > 1 || !(schema is AvroSchema)
                    || schema.canonicalText.contains(#""map""#)
            }
            return lookup
        }
        let isFull = used.missingCount(of: part) >= Self.maxMissing && used.fingerprints[use] == nil
        let isSure =
            lookup != nil
            && (isFull && part == .key || position.offset < known.ends[position.run] ?? .zero)
        guard isSure || part == .key && known.problem != nil else { throw MustAsk() }
        let others = UsedSchemas.Use(part: part, identifier: nil, mustBelong: mustBelong)
        if !isFull || lookup == nil {
            used.note(UsedSchemas.missing, of: isFull ? others : use)
            used.revision = nil
        } else if used.fingerprints[others] == nil {
            used.note(try fingerprint(of: others), of: others)
        }
        return missing
    }

    /// Hashes all that the terms of the records with a schema depend on.
    private func fingerprint(of use: UsedSchemas.Use) throws -> Int64 {
        let schemas = try schemas(of: use.part)
        guard let identifier = use.identifier else {
            // Any new schema may be one of those that values lack, but keys are too often binary for that rule.
            let newest = use.part == .key || use.mustBelong ? nil : try registry?.highestID()
            let ids = try (schemas.versions().map { $0.registered.id } + [newest]).compactMap { $0 }
            return ids.isEmpty ? UsedSchemas.missing : Self.hash(ids.map { String($0) })
        }
        guard case .found = try schemas.schema(identifier, mustBelong: use.mustBelong) else {
            return UsedSchemas.missing
        }
        let own = try schemas.schema(identifier).registered
        let versions = try schemas.lineage(of: identifier).map { $0.registered.id ?? 0 }
        var facts = [own.guid?.text ?? own.text, String(try schemas.owns(identifier))]
        if use.part == .key { facts += versions.prefix { $0 != own.id }.map { String($0) } }
        if let paths = paths[use.part], inheritances[use]?.versions != versions.hashValue {
            let lineage = try schemas.lineage(of: identifier, recordName: nil)
            inheritances[use] = (versions.hashValue, lineage?.inheritance(of: paths) ?? [])
        }
        return Self.hash(facts + (inheritances[use]?.facts ?? []))
    }

    /// Never returns ``UsedSchemas/missing``.
    private static func hash(_ facts: [String]) -> Int64 {
        let bytes = HashFunction.sha256.hash(Array(facts.joined(separator: "\0").utf8))
        return bytes.prefix(7).reduce(1) { (hash: Int64, byte: UInt8) in hash << 8 | Int64(byte) }
    }
}
