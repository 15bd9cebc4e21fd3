import Administration
import ClusterMetadata
import Commands
import Configuration
import KafkaClient
import Security
import Syscalls

extension Declaration {
    /// Reads a file, and refuses with the line whatever it does not understand.
    ///
    /// The paths in it begin at `folder`.
    init(_ document: DocumentValue, in folder: String) throws {
        let sections: [String: DocumentValue] = try document.members(
            of: "the file", known: Section.allCases.map(\.rawValue) + ["scope", "exclude"])
        scope = try sections["scope"].map(Scope.init)
        excluded = try (sections["exclude"]?.oneOrMore ?? []).map { item in
            let name: String = try item.name("an entry of exclude")
            let stem: String = name.hasSuffix("*") ? String(name.dropLast()) : name
            guard TopicPattern.isPattern(stem) else { return name }
            throw item.failure(
                "no topic can have the name \(name)",
                advice: "Write a name, or a prefix with * after it.")
        }
        topics = try sections["topics"]?.entries("topics", DeclaredTopic.init) {
            "topic \($0.name)"
        }
        quotas = try sections["quotas"]?.entries("quotas", { (try Self.quotas($0), $0) }) {
            $0.0.entityName
        }
        users = try sections["users"]?.entries("users", { try DeclaredUser($0, in: folder) }) {
            "user \($0.name)"
        }
        groups = try sections["groups"]?.entries("groups", DeclaredSettings.init(group:)) {
            "group \($0.group)"
        }
        brokers = try sections["brokers"].map { [try DeclaredSettings(brokers: $0)] }
        schemas = try sections["schemas"]?.items("schemas").map {
            try DeclaredSchema($0, in: folder)
        }
        // Two entries for the same ACL do not contradict each other.
        var seen: Set<Acl> = []
        acls = try sections["acls"]?.items("acls").flatMap { item in
            try Self.acls(item).filter { seen.insert($0).inserted }.map { ($0, item) }
        }
    }

    private static func acls(_ item: DocumentValue) throws -> [Acl] {
        let members: [String: DocumentValue] = try item.members(
            of: "an ACL",
            known: [
                "principal", "permission", "operation", "resource_type", "name", "pattern_type",
                "host",
            ])
        func required(_ name: String) throws -> DocumentValue {
            guard let value = members[name] else { throw item.failure("the ACL has no \(name)") }
            return value
        }
        let type: ResourceType = try required("resource_type").word(
            "resource_type", ResourceType.init(_:)
        ) { "\($0)" }
        let name: String =
            try type == .cluster && members["name"] == nil
            ? ResourceType.clusterName : required("name").name("name")
        guard type != .cluster || name == ResourceType.clusterName else {
            throw item.failure(
                "the name of the cluster is \(ResourceType.clusterName), and can be left out")
        }
        let kind: ResourcePattern.Kind =
            try members["pattern_type"]?.word("pattern_type", spelled: \.name) ?? .literal
        let permission: Acl.Permission =
            try members["permission"]?.word("permission", spelled: \.name) ?? .allow
        let principal: String = Acl.principal(named: try required("principal").name("principal"))
        let host: String = try members["host"]?.name("host") ?? Acl.everywhere
        let operations: [DocumentValue] = try required("operation").oneOrMore
        guard !operations.isEmpty else { throw item.failure("the ACL has no operation") }
        return try operations.map {
            Acl(
                ResourcePattern(type, name, kind), principal: principal, host: host,
                try $0.word("operation", AclOperation.init(_:)) { "\($0)" }, permission)
        }
    }

    private static func quotas(_ item: DocumentValue) throws -> EntityQuotas {
        let members: [String: DocumentValue] = try item.members(
            of: "a quota",
            known: QuotaPart.Kind.allCases.map(\.rawValue) + QuotaKey.allCases.map(\.rawValue))
        let entity: [QuotaPart] = try QuotaPart.Kind.allCases.compactMap { kind in
            guard let value = members[kind.rawValue] else { return nil }
            if case .null = value.content { return QuotaPart(kind, nil) }
            return QuotaPart(kind, try value.text(kind.rawValue))
        }
        guard !entity.isEmpty else { throw item.failure("the quota has no user, client-id or ip") }
        var values: [String: Double] = [:]
        for (key, value) in members where QuotaKey(rawValue: key) != nil {
            let text: String = try value.text(key)
            guard
                let number = QuotaValue(argument: "\(key)=\(try value.number(text) ?? text)")?
                    .value, number.isFinite
            else {
                throw value.failure("\(key) must be a number, and is \(text)")
            }
            values[key] = number
        }
        return EntityQuotas(entity, values)
    }
}

extension DeclaredTopic {
    fileprivate init(_ item: DocumentValue) throws {
        let members: [String: DocumentValue] = try item.members(
            of: "a topic",
            known: [
                "name", "partitions", "replicas", "configs", "idle_configs", "inherits", "kind",
                "columns",
                "key", "format",
            ])
        guard let name = try members["name"]?.text("name") else {
            throw item.failure("the topic has no name")
        }
        if let problem = TopicName.validationError(about: name) {
            throw item.failure("no topic can have this name: \(problem)")
        }
        self.init(
            name: name, partitions: try members["partitions"]?.count("partitions"),
            replicas: try members["replicas"]?.count("replicas"), source: item)
        if let value = members["kind"] {
            kind = Kind(rawValue: try value.text("kind"))
            guard kind != nil else { throw value.failure("kind must be table or mirror") }
        }
        table = try DeclaredTable(members)
        if table != nil, kind == nil { kind = .table }
        for (key, value) in try members["configs"]?.members(of: "configs", known: nil) ?? [:] {
            guard Self.isDeclarable(key) else {
                throw value.failure(
                    "\(key) is set by Strom's own commands", advice: "Leave it out.")
            }
            configs[key] = try value.setting(key, of: TopicSettings.row(key))
        }
        let retentions: [String] = ImpliedValues.retention.flatMap { [$0, "local.\($0)"] }
        for (key, value) in try members["idle_configs"]?.members(
            of: "idle_configs", known: retentions) ?? [:]
        {
            guard configs[key] == nil else { throw value.failure("\(key) is also in configs") }
            configs[key] = try value.setting(key, of: TopicSettings.row(key))
            idle.insert(key)
        }
        for value in members["inherits"]?.oneOrMore ?? [] {
            let key: String = try value.text("inherits")
            guard ImpliedValues.retention.contains(key), configs[key] == nil else {
                throw value.failure(
                    "inherits can name retention.ms and retention.bytes, unless they are in configs"
                )
            }
            if !inherited.contains(key) { inherited.append(key) }
        }
    }
}
