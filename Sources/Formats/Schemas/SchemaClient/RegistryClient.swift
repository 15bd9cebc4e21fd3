import Encoding
package import SchemaFormats

/// The requests of Confluent's REST API.
///
/// A version that is nil is the latest one.
package struct RegistryClient {
    /// What can be set for a subject, for a context or for all.
    package enum Setting: String, CaseIterable, Sendable {
        case compatibility
        case mode
    }

    let connection: any RegistryTransport

    package init(_ connection: any RegistryTransport) { self.connection = connection }

    /// The id of the Kafka cluster in which the registry keeps its schemas.
    package func clusterID() throws(RegistryError) -> String {
        try connection.ask("GET", "/v1/metadata/id") {
            $0["scope"]?["clusters"]?["kafka-cluster"]?.string
        }
    }

    /// The names of the subjects; with `deleted` also of those that are soft-deleted.
    package func subjects(prefix: String?, deleted: Bool) throws(RegistryError) -> [String] {
        let query = Self.query(["deleted": deleted], prefix.map { ("subjectPrefix", $0) })
        let names = try connection.ask("GET", "/subjects" + query) {
            $0.items?.compactMap(\.string)
        }
        // Not every registry knows the parameter. One that has contexts does.
        guard let prefix, !prefix.hasPrefix(":") else { return names }
        return names.filter { $0.utf8.starts(with: prefix.utf8) }
    }

    /// The numbers of a subject's versions.
    package func versions(of subject: String, deleted: Bool) throws(RegistryError) -> [Int] {
        let path = Self.path(subject) + "/versions" + Self.query(["deleted": deleted])
        return try connection.ask("GET", path) { $0.items?.compactMap(\.integer).map(Int.init) }
    }

    /// A version of a subject.
    package func schema(
        of subject: String, version: Int?, deleted: Bool = false
    ) throws(RegistryError) -> RegisteredSchema {
        let path = Self.path(subject, version: version) + Self.query(["deleted": deleted])
        var schema = try connection.ask("GET", path) { RegisteredSchema($0) }
        if schema.subject == nil || subject.hasPrefix(":.") { schema.subject = subject }
        return schema
    }

    /// The schema with an id or a GUID.
    ///
    /// Each context has its own ids; `subject` tells which one is meant.
    package func schema(
        _ identifier: SchemaIdentifier, near subject: String?
    ) throws(RegistryError) -> RegisteredSchema {
        guard case .id(let id) = identifier else { return try self.schema(guid: identifier) }
        let hasContext = subject?.hasPrefix(":.") ?? false
        var schema: RegisteredSchema
        do throws(RegistryError) {
            let path = "/schemas/ids/\(id)" + Self.query([:], subject.map { ("subject", $0) })
            schema = try connection.ask("GET", path) { RegisteredSchema($0) }
        } catch {
            // Some registries look only among the versions of that subject.
            guard error.isMissing, subject != nil, !hasContext else { throw error }
            return try self.schema(identifier, near: nil)
        }
        schema.id = id
        if hasContext, schema.subject == nil { schema.subject = subject }
        return schema
    }

    /// Adds a version, unless the subject has the schema already, and returns the schema's id.
    package func register(
        _ schema: RegisteredSchema, under subject: String, normalize: Bool
    ) throws(RegistryError) -> (id: Int64, warning: String?) {
        let path = Self.path(subject) + "/versions" + Self.query(["normalize": normalize])
        return try connection.ask("POST", path, body: schema.request) { answer in
            answer["id"]?.integer.map { ($0, answer["warning"]?.string) }
        }
    }

    /// Adds a version in Strom's registry, which answers with the whole version; unless it `isChecked`, it need not be compatible.
    package func add(_ schema: RegisteredSchema, to subject: String, isChecked: Bool = true)
        throws(RegistryError) -> RegisteredSchema
    {
        let path: String =
            Self.path(subject) + "/versions" + Self.query(["skipCompatibility": !isChecked])
        return try connection.ask("POST", path, body: schema.request) { RegisteredSchema($0) }
    }

    /// The version of the subject that has the schema.
    package func version(
        of schema: RegisteredSchema, under subject: String, normalize: Bool
    ) throws(RegistryError) -> Int64 {
        let path = Self.path(subject) + Self.query(["normalize": normalize])
        return try connection.ask("POST", path, body: schema.request) { $0["version"]?.integer }
    }

    /// Why the registry would refuse the schema; empty if it would not.
    ///
    /// Without a version it compares with those that the subject's level asks for.
    package func incompatibilities(
        of schema: RegisteredSchema, with subject: String, version: Int?, normalize: Bool
    ) throws(RegistryError) -> [String] {
        func ask(_ versions: String) throws(RegistryError) -> [String] {
            let query = Self.query(["verbose": true, "normalize": normalize])
            return try connection.ask(
                "POST", "/compatibility" + versions + query, body: schema.request,
                read: Self.reasons)
        }
        if version == nil {
            do throws(RegistryError) {
                return try ask(Self.path(subject) + "/versions")
            } catch {
                guard error.isUnsupported else { throw error }
            }
        }
        return try ask(Self.path(subject, version: version))
    }

    /// Deletes a version, or all for nil.
    ///
    /// A permanent deletion includes the soft one that must come before it.
    package func delete(_ subject: String, only version: Int?, permanent: Bool)
        throws(RegistryError)
    {
        let path = version == nil ? Self.path(subject) : Self.path(subject, version: version)
        do throws(RegistryError) {
            try connection.ask("DELETE", path) { _ in () }
        } catch {
            guard permanent, error.isMissing else { throw error }
        }
        if permanent { try connection.ask("DELETE", path + "?permanent=true") { _ in () } }
    }

    /// The value that a subject has, or the registry for nil; with `inherited` also one that it takes over.
    ///
    /// Nil if there is none.
    package func value(
        of setting: Setting, for subject: String?, inherited: Bool
    ) throws(RegistryError) -> String? {
        let path = Self.path(setting, subject) + Self.query(["defaultToGlobal": inherited])
        do throws(RegistryError) {
            let answer = try connection.ask("GET", path) { $0.members == nil ? nil : $0 }
            return (answer["compatibilityLevel"] ?? answer[setting.rawValue])?.string
        } catch {
            guard error.isMissing || (setting == .mode && error.isUnsupported) else { throw error }
            guard inherited, subject != nil else { return nil }
            return try value(of: setting, for: nil, inherited: false)
        }
    }

    /// Sets a value, or removes it for nil.
    ///
    /// The mode IMPORT needs `force` where there are schemas.
    package func set(
        _ setting: Setting, to value: String?, for subject: String?, force: Bool = false
    ) throws(RegistryError) {
        try connection.ask(
            value == nil ? "DELETE" : "PUT",
            Self.path(setting, subject) + Self.query(["force": force]),
            body: value.map { JSON.object([(setting.rawValue, .string($0))]) }
        ) { _ in () }
    }

    /// Fetches a schema by its GUID.
    ///
    /// Only some registries support GUIDs. A missing route for ids, in contrast, means that the URL is wrong.
    private func schema(guid: SchemaIdentifier) throws(RegistryError) -> RegisteredSchema {
        do throws(RegistryError) {
            let path = "/schemas/guids/\(guid.text)"
            var schema = try connection.ask("GET", path) { RegisteredSchema($0) }
            schema.guid = guid
            return schema
        } catch {
            guard error.isUnsupported else { throw error }
            throw .unusable("the registry cannot look up schemas by their GUIDs")
        }
    }

    private static func reasons(in answer: JSON) -> [String]? {
        guard let isCompatible = answer["is_compatible"]?.boolean else { return nil }
        let reasons = answer["messages"]?.items?.compactMap(\.string) ?? []
        return isCompatible ? [] : reasons.isEmpty ? ["the registry gives no reason"] : reasons
    }

    static func path(_ subject: String) -> String { "/subjects/\(subject.percentEncoded)" }

    private static func path(_ subject: String, version: Int?) -> String {
        "\(path(subject))/versions/\(version.map { String($0) } ?? "latest")"
    }

    private static func path(_ setting: Setting, _ subject: String?) -> String {
        (setting == .mode ? "/mode" : "/config") + (subject.map { "/\($0.percentEncoded)" } ?? "")
    }

    /// The flags that are set, and a parameter with a text.
    static func query(
        _ flags: KeyValuePairs<String, Bool>, _ text: (name: String, value: String)? = nil
    ) -> String {
        var parameters = flags.filter(\.value).map { "\($0.key)=true" }
        if let text { parameters.append("\(text.name)=\(text.value.percentEncoded)") }
        return parameters.isEmpty ? "" : "?" + parameters.joined(separator: "&")
    }
}
