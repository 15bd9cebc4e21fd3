import Encoding
package import SchemaClient
import SchemaCore
package import SchemaFormats

/// A schema registry with Confluent's API, as a value without a network or a disk.
///
/// The topic `_schemas` is the only source of truth, and ``apply(_:at:)`` builds the state from its
/// records. Any broker can answer a read. A change goes to the topic's leader, where
/// ``decide(_:allowing:)`` returns the records to append and the response to send once they are
/// committed. Ids are unique because each decision sees the records of all earlier ones.
///
/// Reads are `mutating` only because they fill caches. One may take as long as parsing and comparing
/// schemas does.
package struct Registry: Sendable {
    /// Says whether the principal has a permission.
    package typealias Permissions = (RegistryPermission) -> Bool

    /// The outcome of a request that may change the registry.
    package struct Decision: Sendable {
        /// The response to send once all batches are committed.
        package let answer: RegistryResponse
        /// The records to append in this order, in batches of less than 1 MiB.
        ///
        /// The registry is consistent after each batch.
        package let batches: [[RegistryRecord]]
    }

    private let clusterID: String
    private(set) var state = RegistryState()
    private var parsed: ParsedSchemas

    /// An empty registry, which gives this id at `/v1/metadata/id`.
    package init(clusterID: String, cache: SchemaCache = SchemaCache()) {
        self.clusterID = clusterID
        parsed = ParsedSchemas(cache)
    }

    /// The bytes that it holds, roughly.
    package var memory: Int { state.memory + parsed.memory }

    /// Applies the next record of the topic, and says why if it was skipped.
    package mutating func apply(_ record: RegistryRecord, at offset: Int64) -> String? {
        state.apply(record, at: offset)
    }

    /// Sets how often the topic may have lost records; after each loss, new ids skip ahead.
    package mutating func note(losses: Int32, atMs time: Int64 = 0) {
        state.floor.losses = losses
        state.floor.timeMs = time
    }

    /// Parses the next few schemas whose text may not be canonical, and says whether none is left.
    ///
    /// While many are left, a new version gets ``RegistryResponse/unprepared``.
    package mutating func prepare() -> Bool { parsed.learnSome(of: state) }

    /// Resolves a record's identifier for a rule; the result is empty if the identifier is unknown.
    package func schemas(_ identifier: SchemaIdentifier, for rule: RecordRule) -> [ResolvedSchema] {
        ResolvedSchema.all(identifier, for: rule, in: state, parsed.cache)
    }

    /// Answers a request that changes nothing; lists have only what the principal may see.
    package mutating func answer(_ request: RegistryRequest, allowing permissions: Permissions)
        -> RegistryResponse
    {
        precondition(!request.mayChange)
        return decide(request, allowing: permissions).answer
    }

    /// Decides any request without applying its records.
    ///
    /// All records of the topic must have been applied, also those of the decision before.
    package mutating func decide(_ request: RegistryRequest, allowing permissions: Permissions)
        -> Decision
    {
        withoutActuallyEscaping(permissions) { permissions in
            do throws(RegistryResponse) {
                var change = Change(to: state)
                let answer = try perform(
                    Call(request, state.settings, permissions: permissions), &change)
                return Decision(answer: answer, batches: change.batches)
            } catch {
                return Decision(answer: error, batches: [])
            }
        }
    }

    private mutating func perform(_ call: Call, _ change: inout Change) throws(RegistryResponse)
        -> RegistryResponse
    {
        let state = state
        var search: Search { Search(call, state) }
        var list: Listing { Listing(call, state) }
        func show(_ version: Version, _ form: (Presentation) -> [UInt8]) throws(RegistryResponse)
            -> RegistryResponse
        {
            let body = form(try Presentation(of: version, call, state, &parsed))
            // This broker may lag: an up-to-date one might find the schema in the default context instead.
            let isElsewhere =
                version.subject.isQualified && !call.subject.isQualified && !search.hint.isQualified
                && call.route.action != .schemaOfGUID
            return RegistryResponse(status: 200, body: body, isMiss: isElsewhere)
        }
        switch call.route.action {
        case .root: return RegistryResponse(.object([]))
        case .clusterID: return RegistryResponse(identity)
        case .types: return RegistryResponse(.array(["JSON", "PROTOBUF", "AVRO"]))
        case .associations: return RegistryResponse(.array([]))
        case .listSubjects: return list.subjects()
        case .listVersions: return try list.versions()
        case .listSchemas: return try list.schemas()
        case .listContexts: return list.contexts()
        case .listReferrers: return list.referrers(of: try search.version(evenIfDeleted: true))
        case .subjectsOfID, .versionsOfID:
            return call.answer(
                listing: list.holders(
                    like: try search.holderOfID(), withNumbers: call.route.action == .versionsOfID))
        case .idsOfGUID: return list.ids(search.idsOfGUID())
        case .schemaOfID: return try show(search.holderOfID()) { $0.schema }
        case .textOfID: return try show(search.holderOfID()) { $0.text }
        case .schemaOfGUID: return try show(search.holderOfGUID()) { $0.schema }
        case .version: return try show(search.version()) { $0.whole }
        case .textOfVersion: return try show(search.version()) { $0.text }
        case .versionWithMetadata: return try show(search.versionWithMetadata()) { $0.whole }
        case .lookUp: return try show(search.lookUp(&parsed)) { $0.whole }
        case .checkCompatibility: return try search.checkCompatibility(&parsed)
        case .register:
            let version = try Registration(call, state).decide(&change, &parsed)
            let pattern: String? =
                version.schema.definition.type == "JSON"
                ? (try? parsed.schema(of: version, in: state.table))?.uncheckedPattern : nil
            return try show(version) { $0.registered(withUnchecked: pattern) }
        case .deleteSubject: return try Deletion(call, state).deleteSubject(&change)
        case .deleteVersion: return try Deletion(call, state).deleteVersion(&change)
        case .deleteContext: return try Deletion(call, state).deleteContext(&change)
        case .getConfig: return try Scope(call, state).config()
        case .putConfig: return try Scope(call, state).putConfig(&change)
        case .deleteConfig: return try Scope(call, state).deleteConfig(&change)
        case .getMode: return try Scope(call, state).mode()
        case .putMode: return try Scope(call, state).putMode(&change)
        case .deleteMode: return try Scope(call, state).deleteMode(&change)
        }
    }

    private var identity: JSON {
        let clusters = JSON.object([
            ("kafka-cluster", .string(clusterID)), ("schema-registry-cluster", "schema-registry"),
        ])
        return .object([
            ("scope", .object([("path", .array([])), ("clusters", clusters)])),
            ("id", .string(clusterID)),
        ])
    }
}
