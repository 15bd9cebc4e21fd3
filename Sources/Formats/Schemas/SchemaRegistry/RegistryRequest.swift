import Encoding

/// A request of the REST API.
package struct RegistryRequest: Sendable {
    package let method: String
    /// The parts of the path, each decoded after the split.
    package let segments: [String]
    package let query: [(name: String, value: String)]
    package let body: [UInt8]
    let route: Result<Route, RegistryResponse>

    package init(
        method: String, segments: [String], query: [(name: String, value: String)] = [],
        body: [UInt8] = []
    ) {
        self.method = method
        self.segments = segments
        self.query = query
        self.body = body
        route = Result { () throws(RegistryResponse) in
            try Route(method: method, segments: segments)
        }
    }

    /// Whether only the leader of `_schemas` may answer it, with ``Registry/decide(_:allowing:)``.
    package var mayChange: Bool { (try? route.get())?.mayChange ?? false }

    /// Whether it registers a schema, as a producer's serializer does.
    package var isRegistration: Bool {
        (try? route.get().action) == .register
            && !query.contains { $0.name == Self.skipsCompatibility }
    }

    /// The parameter of a registration whose schema need not be compatible with the earlier versions.
    static let skipsCompatibility: String = "skipCompatibility"

    /// Whether its answer may take long, because it goes through all subjects.
    package var isList: Bool {
        [.listSubjects, .listSchemas, .listReferrers, .listContexts].contains(
            try? route.get().action)
    }

    /// Whether it could give an id another schema, or erase a field's earlier name.
    ///
    /// Permanent deletions, imports and aliases can.
    package var mayRewriteHistory: Bool {
        guard mayChange, let call = try? Call(self, Settings(), permissions: { _ in true }) else {
            return false
        }
        func text(_ name: String) -> String {
            (try? Shape.text().tidied(call.body()[name], name: name))?.string ?? ""
        }
        switch call.route.action {
        case .deleteSubject, .deleteVersion: return call.has("permanent")
        case .putMode: return Mode(rawValue: text("mode").uppercased()) == .importing
        case .register: return Int32(text("id")) ?? -1 >= 0
        case .putConfig: return !text("alias").isEmpty
        default: return false
        }
    }

    /// The permissions that it needs, as far as the path tells; the registry asks for further ones itself.
    package var permissions: [RegistryPermission] {
        guard let route = try? route.get(), let operation = route.operation else { return [] }
        return [route.subject.permission(to: operation)]
    }
}

extension RegistryRequest {
    /// Those of its parameters that Confluent's registry applies and this one does not.
    package var ignoredParameters: [String] {
        let ignored: [String] = [
            "format=ignore_extensions", "findTags", "aliases=true", "ruleType",
        ]
        return ignored.filter { name in
            query.contains { [$0.name, "\($0.name)=\($0.value.lowercased())"].contains(name) }
        }
    }
}
