import Security

/// What the method and the path of a request ask for.
struct Route: Sendable {
    enum Action: Sendable {
        case root, clusterID, types, associations
        case listSubjects, listVersions, listSchemas, listContexts, listReferrers
        case subjectsOfID, versionsOfID, idsOfGUID
        case schemaOfID, textOfID, schemaOfGUID, version, textOfVersion, versionWithMetadata
        case lookUp, checkCompatibility, register
        case deleteSubject, deleteVersion, deleteContext
        case getConfig, putConfig, deleteConfig, getMode, putMode, deleteMode
    }

    private struct Row: Sendable {
        let method: String
        /// `S` stands for a subject, and `*` for any other segment.
        let path: [String]
        let action: Action
        let operation: AclOperation?

        init(_ method: String, _ path: String, _ action: Action, _ operation: AclOperation? = nil) {
            self.method = method
            self.path = path.split(separator: "/").map(String.init)
            self.action = action
            self.operation = operation
        }
    }

    let action: Action
    /// The ACL operation that is required on the subject; nil if any check of permissions is left to the handler.
    let operation: AclOperation?
    /// The context that `/contexts/C/` puts before the path.
    let context: Subject?
    /// The subject in the path, or else the context.
    let subject: Subject
    /// The version, id or GUID in the path.
    let argument: String?

    private static let rows: [Row] = [
        Row("GET", "schemas/ids/*", .schemaOfID),
        Row("GET", "schemas/ids/*/schema", .textOfID),
        Row("GET", "schemas/ids/*/subjects", .subjectsOfID),
        Row("GET", "schemas/ids/*/versions", .versionsOfID),
        Row("GET", "schemas/guids/*", .schemaOfGUID),
        Row("GET", "schemas/guids/*/ids", .idsOfGUID),
        Row("GET", "schemas/types", .types),
        Row("GET", "schemas", .listSchemas),
        Row("GET", "subjects", .listSubjects),
        Row("POST", "subjects/S", .lookUp, .describe),
        Row("DELETE", "subjects/S", .deleteSubject, .delete),
        Row("GET", "subjects/S/metadata", .versionWithMetadata, .describe),
        Row("GET", "subjects/S/versions", .listVersions, .describe),
        Row("POST", "subjects/S/versions", .register, .write),
        Row("GET", "subjects/S/versions/*", .version, .describe),
        Row("DELETE", "subjects/S/versions/*", .deleteVersion, .delete),
        Row("GET", "subjects/S/versions/*/schema", .textOfVersion, .describe),
        Row("GET", "subjects/S/versions/*/referencedby", .listReferrers, .describe),
        Row("POST", "compatibility/subjects/S/versions", .checkCompatibility, .describe),
        Row("POST", "compatibility/subjects/S/versions/*", .checkCompatibility, .describe),
        Row("GET", "config/S", .getConfig, .describe),
        Row("PUT", "config/S", .putConfig, .alterConfigs),
        Row("DELETE", "config/S", .deleteConfig, .alterConfigs),
        Row("GET", "mode/S", .getMode, .describe),
        Row("PUT", "mode/S", .putMode, .alterConfigs),
        Row("DELETE", "mode/S", .deleteMode, .alterConfigs),
        Row("GET", "contexts", .listContexts),
        Row("DELETE", "contexts/*", .deleteContext, .alterConfigs),
        Row("GET", "associations/resources/*", .associations),
        Row("GET", "associations/resources/*/*", .associations),
        Row("GET", "associations/subjects/S", .associations),
        Row("GET", "v1/metadata/id", .clusterID),
        Row("GET", "", .root),
        Row("POST", "", .root),
    ]

    init(method: String, segments: [String]) throws(RegistryResponse) {
        var path = segments
        if path.last == "" { path.removeLast() }
        if path.count > 2, path[0] == "contexts" {
            context = try Self.context(named: path[1])
            path.removeFirst(2)
        } else {
            context = nil
        }
        if path == ["config"] || path == ["mode"] { path.append("") }
        func fits(_ row: Row) -> Bool {
            row.path.elementsEqual(path) { $0 == $1 || $0 == "*" || $0 == "S" }
        }
        guard let row = Self.rows.first(where: { $0.method == method && fits($0) }) else {
            guard Self.rows.contains(where: fits) else { throw .noRoute }
            throw RegistryResponse(error: 405, "HTTP 405 Method Not Allowed")
        }
        action = row.action
        operation = row.operation
        argument = row.path.firstIndex(of: "*").map { path[$0] }
        let name = row.path.firstIndex(of: "S").map { path[$0] } ?? ""
        subject =
            row.action == .deleteContext
            ? try Self.context(named: path[1]) : Subject(name, in: context ?? .defaultContext)
    }

    /// Whether it needs more than the permission to read.
    var mayChange: Bool { operation != nil && operation != .describe }

    /// Whether the route reads or changes settings, in which case an alias is not resolved.
    var isAboutSettings: Bool {
        operation == .alterConfigs || action == .getConfig || action == .getMode
    }

    private static func context(named name: String) throws(RegistryResponse) -> Subject {
        guard let context = Subject(context: name) else {
            throw RegistryResponse(error: 400, "Context name '\(name)' cannot contain a colon")
        }
        return context
    }
}
