package import Encoding
package import SchemaFormats

/// A schema as a registry returns it.
///
/// Properties that the response did not include are nil.
package struct RegisteredSchema: Equatable, Sendable {
    package var subject: String?
    package let version: Int?
    package var id: Int32?
    package var guid: SchemaIdentifier?
    /// The name of a ``SchemaType``, or of a language that only the registry knows.
    package let type: String
    package let text: String
    package let references: [SchemaReference]
    /// When the version was registered, in milliseconds since 1970; only a broker's own registry tells.
    package var timestamp: Int64?
    /// Whether the version is soft-deleted.
    package private(set) var isDeleted: Bool = false
    /// The name of a rule by which serializers encrypt fields or the whole payload.
    package private(set) var encryptingRule: String?

    /// A schema that is still to be registered.
    package init(_ type: SchemaType, text: String, references: [SchemaReference]) {
        self.type = type.rawValue
        self.text = text
        self.references = references
        version = nil
    }

    /// Reads an answer of a registry.
    package init?(_ json: JSON) {
        let listed = json["references"]?.items ?? []
        references = listed.compactMap { SchemaReference($0) }
        guard let text = json["schema"]?.string, references.count == listed.count else {
            return nil
        }
        self.text = text
        type = json["schemaType"]?.string ?? SchemaType.avro.rawValue
        subject = json["subject"]?.string
        isDeleted = json["deleted"]?.boolean ?? false
        version = json["version"]?.integer.map(Int.init)
        id = json["id"]?.integer.flatMap { Int32(exactly: $0) }
        guid = json["guid"]?.string.flatMap { SchemaIdentifier(guid: $0) }
        for rule in json["ruleSet"]?.members?.flatMap({ $0.1.items ?? [] }) ?? []
        where rule["type"]?.string?.uppercased().hasPrefix("ENCRYPT") == true
            && rule["disabled"]?.boolean != true && rule["mode"]?.string != "READ"
        {
            encryptingRule = rule["name"]?.string ?? ""
        }
    }

    /// The body of a request.
    ///
    /// Old registries know only Avro, and refuse other members than `schema`.
    var request: JSON {
        var members: [(String, JSON)] = [("schema", .string(text))]
        if type != SchemaType.avro.rawValue { members.append(("schemaType", .string(type))) }
        if !references.isEmpty { members.append(("references", .array(references.map(\.json)))) }
        return .object(members)
    }
}

/// A version of a subject, under the name by which a schema refers to it.
package struct SchemaReference: Hashable, Sendable {
    package let name: String
    package let subject: String
    package let version: Int

    package init(name: String, subject: String, version: Int) {
        self.name = name
        self.subject = subject
        self.version = version
    }

    /// Reads what a registry writes.
    package init?(_ json: JSON) {
        guard let name = json["name"]?.string, let subject = json["subject"]?.string,
            let version = json["version"]?.integer
        else { return nil }
        self.init(name: name, subject: subject, version: Int(version))
    }

    /// As a registry writes it.
    package var json: JSON {
        .object([
            ("name", .string(name)), ("subject", .string(subject)), ("version", JSON(version)),
        ])
    }

    /// Resolves the reference for a schema of the subject `other`.
    ///
    /// A referenced subject without a context inherits the context of `other`.
    package func seen(from other: String?) -> SchemaReference {
        guard let other, other.hasPrefix(":."), !subject.hasPrefix(":.") else { return self }
        let context = other.dropFirst().prefix { $0 != ":" }
        return SchemaReference(name: name, subject: ":\(context):\(subject)", version: version)
    }
}
