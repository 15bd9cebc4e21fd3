import Bytes
import Encoding
package import KafkaProtocol
import Protobuf
import SchemaClient
package import SchemaCore
package import SchemaFormats

/// Finds the schema and the compiled plan of each key, or of each value, of a topic.
///
/// A record names its schema in a *frame*, which is a prefix or a header, or carries it in Connect's
/// JSON. The router keeps a ``Route`` for each, under a hash of its bytes, so a record costs the same
/// however many event types there are.
package final class SchemaRouter {
    /// Which frames count; five bytes that look like an id prove nothing.
    package enum Trust {
        /// Those whose schema belongs to the topic.
        case topic
        /// Also others, on which the caller asks for a `verdict(_:)`; `hasPaths` says that it looks for fields.
        case evidence(hasPaths: Bool)
        case any
    }

    /// What a payload says for its frame, from the weakest to the strongest.
    enum Evidence: Comparable {
        case misfit, exactFit
        /// It fits exactly, and has a field that the reader looks for.
        case wantedField
    }

    /// Whether a frame counts; one that is unproven is reported.
    enum Verdict {
        case counts, unproven, plain
    }

    /// The maximum memory of the routes, since records can name any number of schemas.
    private static let maxBytes: Int = 16 << 20
    /// An identifier and the position of a message are never longer.
    private static let maxFrameBytes: Int = 32 + 5 * SchemaLimits.depth

    /// Where the payload is in the bytes of the last record.
    package private(set) var payload: Range<Int> = 0..<0
    /// Why the last record's frame has given no route.
    package private(set) var problem: DataError?
    /// What makes the last record's frame count, whoever its schema belongs to.
    private(set) var needed: Evidence = .misfit
    /// Whether the last record may well be a number or a UUID, so that it is no error if it does not decode.
    private var isDoubtful: Bool = false
    /// About the memory of the routes.
    package private(set) var byteCount: Int = 0
    private let part: RecordPart
    private let trust: Trust
    private let readsConnect: Bool
    private let supplier: (any SchemaSupplier)?
    private let compile: (Route) throws -> Plan?
    private let headerName: [UInt8]
    private var header: ByteBuffer = ByteBuffer()
    /// An entry without a route is for a member `schema` that is none of Connect's.
    private var routes: [Int: (route: Route?, byteCount: Int)] = [:]
    /// The schemas that routes keep alive; the messages of a Protobuf file share theirs.
    private var schemas: [SchemaIdentifier: (routeCount: Int, byteCount: Int)] = [:]
    /// The route that was looked up last, which most records share with the one before them.
    private var last: Route?
    private var hasRoute: Bool = false

    /// `compile` runs once for a route that counts.
    ///
    /// A `SchemaError` from it becomes the route's error, and any other error passes through.
    package init(
        _ part: RecordPart, trust: Trust, readsConnect: Bool, supplier: (any SchemaSupplier)?,
        compile: @escaping (Route) throws -> Plan?
    ) {
        self.part = part
        self.trust = trust
        self.readsConnect = readsConnect
        self.supplier = supplier
        self.compile = compile
        headerName = Array(part.header.utf8)
    }

    /// The route of the last record; nil if its bytes are only bytes.
    package var route: Route? { hasRoute ? last : nil }

    /// Tells whether the route has changed, without retaining it.
    package var routeID: ObjectIdentifier? { route.map(ObjectIdentifier.init) }

    /// Routes the key or the value of a record; of several headers for its schema, the last counts.
    package func find(_ bytes: RawSpan, of record: borrowing Record) throws {
        guard record.headerCount > 0, copyHeader(of: record) else {
            return try find(bytes, header: nil)
        }
        try find(bytes, copy: header)
    }

    /// Routes a key or a value, given the value of the header that names its schema.
    package func find(_ bytes: RawSpan, header: RawSpan?) throws {
        hasRoute = false
        if problem != nil { problem = nil }
        payload = 0..<bytes.byteCount
        if let header, supplier != nil {
            try find(frame: header, isHeader: true)
        } else if bytes[at: 0] != 0 {
            if readsConnect, ConnectSchema.mayBegin(bytes) { try find(envelope: bytes) }
        } else if bytes.byteCount > 4, bytes.littleEndian(Int32.self, at: 1).byteSwapped > 0 {
            try find(frame: bytes, isHeader: false)
        }
    }

    /// Judges the last frame by its payload, or else by its subject, which may cost requests to a registry.
    ///
    /// A doubtful record whose frame does not count loses its route.
    func verdict(_ evidence: Evidence) throws -> Verdict {
        guard evidence < needed else { return .counts }
        guard let route else { return .unproven }
        if try belongs(route, byAnyStrategy: evidence == .exactFit) { return .counts }
        hasRoute = !isDoubtful
        return isDoubtful && evidence == .misfit ? .plain : .unproven
    }

    /// Drops all routes, so that records are read by what the supplier says from here on.
    package func forget() {
        for key in routes.keys { remove(key) }
        last = nil
    }

    private func find(_ bytes: RawSpan, copy: borrowing ByteBuffer) throws {
        try find(bytes, header: copy.bytes)
    }

    private func copyHeader(of record: borrowing Record) -> Bool {
        var isFound = false
        record.forEachHeader { found in
            guard found.name.equals(headerName) else { return }
            isFound = false
            guard let value = found.value else { return }
            header.removeAll()
            header.append(value.extracting(first: Self.maxFrameBytes))
            isFound = true
        }
        return isFound
    }

    /// Routes bytes that look like a frame.
    ///
    /// A `long` or a UUID can begin with a zero byte and the id of some schema by chance, and keys often have these
    /// types. So the more a record looks like one of them, the more its payload must prove.
    private func find(frame bytes: RawSpan, isHeader: Bool) throws {
        var mustBelong = false
        var isStrict = false
        switch trust {
        case .any: break
        case .topic: isStrict = true
        case .evidence(let hasPaths):
            isDoubtful = !isHeader && Self.mayBePlain(bytes)
            let isBareKey = part == .key && !isHeader
            needed =
                isDoubtful && isBareKey
                ? .wantedField : isDoubtful || isBareKey ? .exactFit : .misfit
            mustBelong = needed == .wantedField && !hasPaths
        }
        if bytes[at: 0] > 1 || last?.begins(bytes) != true {
            last = try route(of: bytes, mustBelong: isStrict || mustBelong)
        } else if let last, last.isCompiled, !isStrict || last.belongsToTopic == true {
            // Most records end here, where no call makes it necessary to retain the route.
            if !isHeader { payload = last.bytes.count..<bytes.byteCount }
            return hasRoute = true
        }
        guard let route = last, try !isStrict || belongs(route, byAnyStrategy: false) else {
            return
        }
        if !isHeader { payload = route.bytes.count..<bytes.byteCount }
        try choose(route)
    }

    /// Whether a schema is the topic's; producers choose their strategy without telling the topic.
    private func belongs(_ route: Route, byAnyStrategy: Bool) throws -> Bool {
        if route.belongsToTopic == nil, let identifier = route.frame?.identifier {
            route.belongsToTopic = try supplier?.belongsToTopic(identifier, recordName: route.name)
        }
        guard route.belongsToTopic == false, byAnyStrategy else {
            return route.belongsToTopic == true
        }
        if route.mayBelongToTopic == nil, let identifier = route.frame?.identifier {
            let lookup = try supplier?.schema(identifier, mustBelong: true)
            route.mayBelongToTopic = if case .found? = lookup { true } else { false }
        }
        return route.mayBelongToTopic == true
    }

    /// Whether the bytes can be a `long`, or a UUID with a version and the variant of RFC 9562.
    private static func mayBePlain(_ bytes: RawSpan) -> Bool {
        bytes.byteCount == 8
            || bytes.byteCount == 16 && 1...8 ~= bytes[at: 6] >> 4 && bytes[at: 8] >> 6 == 2
    }

    @inline(never) private func route(of bytes: RawSpan, mustBelong: Bool) throws -> Route? {
        guard let identifier = SchemaIdentifier(atFrontOf: bytes) else {
            if !mustBelong { problem = DataError("the header for its schema has no GUID") }
            return nil
        }
        // Only the schema tells whether the position of a Protobuf message follows, so both are tried.
        var reader = ByteReader(bytes)
        reader.skip(bytes[at: 0] == 0 ? 5 : 17)
        if let known = known(bytes.extracting(first: reader.position)) { return known }
        for _ in 0..<min(Int(reader.readUnsignedVarint() / 2), SchemaLimits.depth) {
            _ = reader.readUnsignedVarint()
        }
        if let known = known(bytes.extracting(first: reader.position)) { return known }
        var lookup: SchemaLookup? = try supplier?.schema(identifier, mustBelong: mustBelong)
        // A key that fits the schema of another topic is reported, so that schema is needed too.
        if mustBelong, isDoubtful, case .missing? = lookup {
            lookup = try supplier?.foreignSchema(identifier)
        }
        switch lookup {
        case .found(let schema, let id)?:
            let front = bytes.extracting(first: Self.maxFrameBytes).array
            do {
                let type: SchemaType = schema is ProtobufSchema ? .protobuf : .avro
                let (frame, count) = try SchemaFrame.read(front, identifier, type)
                let route = Route(schema, id: id, frame: frame, bytes: Array(front.prefix(count)))
                keep(route, for: route.bytes)
                return route
            } catch {
                let route = Route(schema, id: id, frame: SchemaFrame(identifier), bytes: [])
                route.error = error
                route.isCompiled = true
                return route
            }
        case .missing(let reason)? where !mustBelong:
            if isDoubtful, reason == RegistryError.unknown(identifier).description { break }
            problem = DataError(reason)
        default: break
        }
        return nil
    }

    @inline(never) private func find(envelope bytes: RawSpan) throws {
        guard let parts = ConnectSchema.split(bytes, expecting: last) else { return }
        let text = bytes.extracting(parts.schema)
        if !parts.isExpected { last = known(text) }
        if last == nil {
            if let entry = routes[Self.hash(text)], entry.route == nil { return }
            let own = text.array
            last = (try? ConnectSchema.parse(text.string)).map { Route($0, bytes: own) }
            keep(last, for: own)
        }
        guard let last else { return }
        payload = parts.payload
        try choose(last)
    }

    @inline(__always) private func choose(_ route: Route) throws {
        if !route.isCompiled {
            do { route.plan = try compile(route) } catch let error as SchemaError {
                route.error = DataError(error.description)
            }
            route.isCompiled = true
            keep(route, for: route.bytes)
        }
        hasRoute = true
    }

    private func known(_ bytes: RawSpan) -> Route? {
        // Hashes can collide, so the bytes decide.
        guard let route = routes[Self.hash(bytes)]?.route, route.begins(bytes) else { return nil }
        return route
    }

    /// Caches a route, and evicts arbitrary others: evicting the oldest would always miss if event types take turns.
    private func keep(_ route: Route?, for bytes: [UInt8]) {
        let key = unsafe Self.hash(bytes.span.bytes)
        let cost = route?.byteCount ?? 1_024
        byteCount += cost
        if let route, let identifier = route.frame?.identifier {
            // A parsed schema takes several times its text.
            let size = schemas[identifier]?.byteCount ?? 4 * route.schema.canonicalText.utf8.count
            if schemas[identifier] == nil { byteCount += size }
            schemas[identifier, default: (0, size)].routeCount += 1
        }
        remove(key)
        while byteCount > Self.maxBytes, let other = routes.keys.first { remove(other) }
        routes[key] = (route, cost)
    }

    private func remove(_ key: Int) {
        guard let (route, cost) = routes.removeValue(forKey: key) else { return }
        byteCount -= cost
        guard let identifier = route?.frame?.identifier, let (count, size) = schemas[identifier]
        else { return }
        schemas[identifier] = count > 1 ? (count - 1, size) : nil
        if count == 1 { byteCount -= size }
    }

    private static func hash(_ bytes: RawSpan) -> Int {
        var hasher = Hasher()
        unsafe bytes.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
        return hasher.finalize()
    }
}
