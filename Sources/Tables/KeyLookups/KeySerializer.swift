package import Configuration
import Encoding
import Fields
import RecordText
package import SchemaClient
import SchemaCore
import SchemaFormats
import ServiceMessages
import Syscalls
import UserInput

/// How a user gives the keys of a lookup.
package enum KeyNotation: Equatable, CaseIterable, Sendable {
    case plain(KeyFormat)
    case base64
    /// JSON, which a schema encodes.
    case schema

    package static let allCases: [KeyNotation] =
        KeyFormat.allCases.map { .plain($0) } + [.base64, .schema]

    /// Its name in commands and in the HTTP API.
    package var name: String {
        switch self {
        case .plain(let format): format.rawValue
        case .base64: "base64"
        case .schema: "schema"
        }
    }

    /// The format by which keys are also shown.
    package var format: KeyFormat? { if case .plain(let format) = self { format } else { nil } }

    /// Returns the bytes of a key, a prefix or a bound.
    func bytes(of text: String) throws(InputError) -> [UInt8] {
        if let format { return try format.bytes(of: text) }
        guard let bytes = Base64.bytes(text) ?? Base64.bytes(ofAddress: text) else {
            throw InputError("\(text.prefix(60)) is not base64")
        }
        return bytes
    }
}

/// Turns a key that a user has typed into the bytes and the decoded key (its *identity*) under which an index may have it.
///
/// The identity matches every encoding that the brokers can decode. If the brokers do not use the key's registry, they cannot
/// decode it, so the key's bytes under each version of its schema are sent too.
package final class KeySerializer {
    package let notation: KeyNotation
    /// Whether the keys may have schemas that the brokers do not know.
    package var suspectsSchemas: Bool = false
    /// The position of the keys' message in a schema of Protobuf.
    var message: [Int] = [0]
    private let schemaID: Int32?
    private let connect: () throws -> PartSchemas
    private var registry: (keys: TopicKeys, versions: [CompiledSchema], subject: String)?
    private let samples: KeySamples = KeySamples()
    /// Whether a key with a schema id had a time as text; only brokers that know the schema can match its other formats.
    private(set) var hasTimeTexts: Bool = false

    /// `connect` is called only for keys with a schema; `schemaID` names the one by which JSON is read.
    package init(
        _ notation: KeyNotation, schemaID: Int32?, connect: @escaping () throws -> PartSchemas
    ) {
        self.notation = notation
        self.schemaID = schemaID
        self.connect = connect
    }

    var isProtobuf: Bool { get throws { try schemas().versions.first?.type == .protobuf } }

    /// Reads a key in the notation.
    func key(_ text: String) throws -> WantedKey {
        guard notation == .schema else {
            let all = try notation.format?.spellings(of: text) ?? [notation.bytes(of: text)]
            let key = all[0]
            return WantedKey(
                key, or: Array(all.dropFirst()),
                identity: unsafe KeyIdentity.bytes(ofJSON: key.span.bytes))
        }
        guard let json = try? JSON.read(Array(text.utf8), numbers: .exact) else {
            throw Failure("a key with a schema must be given as JSON")
        }
        return try encode(json).get()[0]
    }

    /// The other readings of a key that was not found, in the order in which they are tried.
    func otherKeys(_ text: String, hasSchemas: Bool, first: KeySamples.FirstKey) throws
        -> [WantedKey]
    {
        let hasSchemas = hasSchemas || suspectsSchemas
        let bytes = Array(text.utf8)
        let json = (try? JSON.read(bytes, numbers: .exact)) ?? .string(text)
        let guessed = KeyConverter.guessedLogicalKey(of: Self.identity(of: json))
        var keys: [WantedKey] = []
        if guessed != nil || json.members != nil {
            var logicalKeys: Set<[UInt8]> = []
            for converter in try samples.inlineConverters(first) {
                let stored = try Self.stored(json, by: converter)
                guard let logicalKey = converter.logicalKey(of: Self.identity(of: stored ?? json)),
                    logicalKeys.insert(logicalKey).inserted
                else { continue }
                keys.append(
                    WantedKey(stored.map { Array($0.text.utf8) } ?? bytes, identity: logicalKey))
            }
            if let guessed, !logicalKeys.contains(guessed) {
                keys.append(WantedKey(bytes, identity: guessed))
            }
            if guessed != nil, !hasSchemas { keys += spellings(ofPlain: json) }
            // A decimal in Base64 does not fit its own JSON Schema, so `encode` cannot write it.
            for version in hasSchemas ? try schemas().versions : [] where version.type == .json {
                guard let id = version.registered.id else { continue }
                let frame = SchemaFrame(.id(id), message: []).bytes
                guard
                    let converter = try samples.converter(of: version.schema, behind: frame, first)
                else { continue }
                let key = try frame + (Self.stored(json, by: converter) ?? json).text.utf8
                guard let identity = try schemas().keys.identity(of: key),
                    let logicalKey = converter.logicalKey(of: identity)
                else { continue }
                keys += [identity, logicalKey].map { WantedKey(key, identity: $0) }
            }
        }
        if notation == .schema { return try keys + encode(json).get().dropFirst() }
        return hasSchemas ? try keys + keysWithSchema(text) : keys
    }

    /// The index has no logical keys of plain JSON, so the times that its JSON Schema declares are tried in each spelling.
    private func spellings(ofPlain key: JSON) -> [WantedKey] {
        guard let newest = try? schemas().versions.first, newest.type == .json,
            case let converter = KeyConverter(newest.schema),
            let logicalKey = converter.logicalKey(of: Self.identity(of: key))
        else { return [] }
        return KeySpelling.all.compactMap { spelling in
            let other: JSON = .object(
                (key.members ?? []).map { name, member in
                    let own: JSON = .object([(name, member)])
                    let isTime: Bool = converter.logicalKey(of: Self.identity(of: own)) != nil
                    return (name, isTime ? member.spelled(as: nil, spelling) : member)
                })
            let identity: [UInt8] = Self.identity(of: other)
            return converter.logicalKey(of: identity) == logicalKey
                ? WantedKey(Array(other.text.utf8), identity: identity) : nil
        }
    }

    /// The identity of Connect's JSON with this payload.
    private static func identity(of payload: JSON) -> [UInt8] {
        let bytes = Array(payload.text.utf8)
        return unsafe KeyIdentity.bytes(ofJSON: bytes.span.bytes) ?? bytes
    }

    private static func stored(_ key: JSON, by converter: KeyConverter) throws(Failure) -> JSON? {
        do { return try converter.stored(key) } catch { throw Failure("\(error)") }
    }

    /// Reads a key as one with a schema, if it can be one.
    private func keysWithSchema(_ text: String) throws -> [WantedKey] {
        let bytes = try notation.bytes(of: text)
        let isTyped = ![.base64, .plain(.hex)].contains(notation)
        if !isTyped, let identity = try schemas().keys.identity(of: bytes), bytes.first == 0 {
            let keys: TopicKeys = try schemas().keys
            let logicalKey: [UInt8]? =
                keys.form.isJSON && keys.converter?.hasTimeText == true
                ? keys.converter?.logicalKey(of: identity) : nil
            return [identity, logicalKey].compactMap { $0.map { WantedKey(bytes, identity: $0) } }
        }
        let given = isTyped ? Array(text.utf8) : bytes
        let json = try? JSON.read(given, numbers: .exact)
        // If the subject has no schema, only a JSON object is taken for a key that needs one.
        if try schemas().versions.isEmpty, json?.members == nil || suspectsSchemas { return [] }
        for case let value? in [json, String(validating: given, as: UTF8.self).map(JSON.string)] {
            if case .success(let keys) = try encode(value) { return keys }
        }
        return []
    }

    /// Fetches the key schemas in the order in which they are tried: the one that the user named, and then the newest first.
    private func schemas() throws -> (keys: TopicKeys, versions: [CompiledSchema], subject: String)
    {
        if let registry { return registry }
        let part = try connect()
        let versions =
            try schemaID.map { try part.lineage(of: .id($0)) + [part.schema(.id($0))] }
            ?? part.versions()
        let found = (TopicKeys(part), Array(versions.reversed()), part.subject)
        registry = found
        return found
    }

    /// Encodes a key by the first schema version that it fits; the result is a failure if it fits none.
    ///
    /// Returns the key with its identity and, if it has dates, times or decimals, a second time with their logical values.
    private func encode(_ value: JSON, mayConvert: Bool = true) throws -> Result<
        [WantedKey], Failure
    > {
        let (keys, versions, subject) = try schemas()
        var wanted: (identity: [UInt8]?, payload: [UInt8], converter: KeyConverter?)?
        var spellings: [[UInt8]] = []
        var misfit: Failure?
        var isUniform = true
        for version in versions {
            guard let id = version.registered.id else { continue }
            let frame = SchemaFrame(.id(id), message: version.type == .protobuf ? message : [])
            var payload: [UInt8] = []
            do throws(DataError) {
                try version.encode(value, message: frame.message, into: &payload)
            } catch {
                misfit =
                    misfit ?? Failure("the key does not fit the schema with id \(id): \(error)")
                if wanted == nil, schemaID != nil { break }
                // A field may only have another name in this version.
                guard let wanted else { continue }
                payload = wanted.payload
            }
            let identity = try keys.identity(of: payload, header: frame.bytes)
            wanted = wanted ?? (identity, payload, keys.converter)
            if identity == wanted?.identity { spellings.append(frame.bytes + payload) }
            if identity != wanted?.identity || payload != wanted?.payload { isUniform = false }
        }
        guard let wanted else {
            for version in versions.prefix(schemaID == nil ? .max : 1) where mayConvert {
                if let stored = try Self.stored(value, by: KeyConverter(version.schema)),
                    case .success(let found) = try encode(stored, mayConvert: false)
                {
                    return .success(found)
                }
            }
            if let misfit { return .failure(misfit) }
            throw RegistryError.unusable(
                "the subject \(subject) has no schema, so the id of the key's schema must be given")
        }
        // A key whose schema is named by a header is only its payload.
        if isUniform { spellings.append(wanted.payload) }
        let key = WantedKey(
            spellings[0], or: Array(spellings.dropFirst()), identity: wanted.identity)
        guard let identity = wanted.identity,
            let logicalKey = wanted.converter?.logicalKey(of: identity)
                ?? KeyConverter.guessedLogicalKey(of: identity)
        else { return .success([key]) }
        if wanted.converter?.hasTimeText == true { hasTimeTexts = true }
        return .success([key, WantedKey(spellings[0], identity: logicalKey)])
    }
}
