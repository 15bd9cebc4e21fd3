package import SchemaCore
package import SchemaFormats

/// The rule that a topic's keys or values must use a schema of a certain subject.
///
/// The rule is checked for the prefix that names the schema. The result is an ``AcceptedPrefix``, which
/// the caller can cache: later records with that prefix need no lookup in the registry.
package struct RecordRule: Sendable {
    /// How that subject is named.
    package enum Naming: Sendable {
        case subject(String)
        /// The subject is this prefix, followed by the schema's record name.
        case record(prefix: String)
    }

    /// A prefix of keys or values that satisfies the rule.
    package struct AcceptedPrefix: Sendable {
        /// The identifier, and the position of a Protobuf message.
        package let prefix: [UInt8]
        /// Nil if payloads are not checked.
        package let codec: (any Codec)?
        /// The bytes that it holds, roughly.
        package let memory: Int
        /// A pattern that the codec lets every value pass.
        package var uncheckedPattern: String?
    }

    let naming: Naming
    let checksPayloads: Bool

    /// A rule for one part of a topic's records.
    package init(_ naming: Naming, checksPayloads: Bool) {
        self.naming = naming
        self.checksPayloads = checksPayloads
    }

    /// Checks bytes that begin with `identifier`, given the schemas to which it resolves.
    ///
    /// - Throws: the reason against the first schema, if none satisfies the rule.
    package func pass(
        _ bytes: [UInt8], _ identifier: SchemaIdentifier, among schemas: [ResolvedSchema]
    ) throws(DataError) -> AcceptedPrefix {
        var refusal: DataError?
        for schema in schemas {
            do {
                return try pass(bytes, identifier, as: schema)
            } catch {
                refusal = refusal ?? error
            }
        }
        throw refusal ?? DataError("the registry has no schema with the \(identifier)")
    }

    private func pass(
        _ bytes: [UInt8], _ identifier: SchemaIdentifier, as resolved: ResolvedSchema
    ) throws(DataError) -> AcceptedPrefix {
        func refusal(_ reason: String) -> DataError {
            DataError("the schema with the \(identifier) \(reason)")
        }
        if case .subject(let subject) = naming, resolved.subjects.isEmpty {
            throw refusal("is no version of the subject \(subject)")
        }
        let (frame, count) = try SchemaFrame.read(bytes, identifier, resolved.type ?? .avro)
        let prefix = Array(bytes[..<count])
        guard let schema = resolved.schema else {
            guard !needsParsing else { throw refusal("cannot be parsed") }
            return AcceptedPrefix(prefix: prefix, codec: nil, memory: 256)
        }
        let name: String?
        var codec: (any Codec)?
        do {
            name = try schema.recordName(message: frame.message)
            if checksPayloads { codec = try schema.codec(message: frame.message) }
        } catch {
            throw DataError(error.description)
        }
        if case .record(let start) = naming {
            guard let name else { throw refusal("has no record name") }
            guard resolved.subjects.contains(Array((start + name).utf8)) else {
                throw refusal("is no version of the subject \(start + name)")
            }
        }
        guard let codec else { return AcceptedPrefix(prefix: prefix, codec: nil, memory: 256) }
        return AcceptedPrefix(
            prefix: prefix, codec: resolved.isBareBytes ? BareBytesCodec(codec) : codec,
            memory: 2048 + 16 * resolved.size, uncheckedPattern: schema.uncheckedPattern)
    }

    /// Whether the rule needs the parsed schema, for its record name or to check payloads.
    var needsParsing: Bool {
        if case .record = naming { true } else { checksPayloads }
    }
}
