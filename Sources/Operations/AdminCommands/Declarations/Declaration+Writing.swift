import Administration
internal import Encoding
import KafkaClient
import Security

/// The file's text is sorted and has one fact a line, so that a version control system shows what has changed.
extension Declaration {
    var yamlLines: [String] { Self.yaml(json) }

    var jsonLines: [String] { Self.indented(json) }

    private var json: JSON {
        let groupEntries: [JSON]? = groups?.map {
            .object([("name", .string($0.group)), ("configs", $0.configs.json)])
        }
        let sections: [(Section, JSON?)] = [
            (.topics, topics.map { .array($0.map(\.json)) }),
            (.acls, acls.map { .array(Self.json($0.map(\.acl))) }),
            (.quotas, quotas.map { .array($0.map { Self.json($0.quotas) }) }),
            (.users, users.map { JSON(names: $0.map(\.name)) }),
            (.groups, groupEntries.map(JSON.array)), (.brokers, brokers?.first?.configs.json),
            (.schemas, schemas.map { .array($0.map(\.json)) }),
        ]
        return .object(sections.compactMap { section, json in json.map { (section.rawValue, $0) } })
    }

    /// ACLs that differ only in their operation share an entry.
    private static func json(_ acls: [Acl]) -> [JSON] {
        let groups: [Acl: [Acl]] = Dictionary(grouping: acls) {
            Acl($0.pattern, principal: $0.principal, host: $0.host, .all, $0.permission)
        }
        return groups.keys.inOrder.map { acl in
            let operations: [AclOperation] = groups[acl, default: []].map(\.operation)
            return .object([
                ("principal", .string(acl.principal)), ("permission", .string(acl.permission.name)),
                (
                    "operation",
                    JSON(names: AclOperation.allCases.filter(operations.contains).map { "\($0)" })
                ),
                ("resource_type", .string("\(acl.pattern.type)")),
                ("name", .string(acl.pattern.name)),
            ])
            .with(
                acl.pattern.kind == .literal
                    ? [] : [("pattern_type", .string(acl.pattern.kind.name))]
            )
            .with(acl.host == Acl.everywhere ? [] : [("host", .string(acl.host))])
        }
    }

    private static func json(_ quotas: EntityQuotas) -> JSON {
        let entity: [(String, JSON)] = quotas.json["entity"]?.members ?? []
        return .object(entity.sorted { $0.0 > $1.0 } + (quotas.json["quotas"]?.members ?? []))
    }

    private static func indented(_ value: JSON) -> [String] {
        let parts: [(String, JSON)] =
            value.members?.map { (JSON.string($0).text + ": ", $1) } ?? value.items?.map {
                ("", $0)
            } ?? []
        guard !parts.isEmpty else { return [value.text] }
        let inner: [String] = parts.enumerated().flatMap { index, part in
            var lines: [String] = part.0 == "\"operation\": " ? [part.1.text] : indented(part.1)
            lines[0] = part.0 + lines[0]
            if index < parts.count - 1 { lines[lines.count - 1] += "," }
            return lines.map { "  " + $0 }
        }
        return value.members == nil ? ["["] + inner + ["]"] : ["{"] + inner + ["}"]
    }

    private static func yaml(_ value: JSON) -> [String] {
        if let items = value.items {
            return items.flatMap { yaml($0).enumerated().map { ($0 == 0 ? "- " : "  ") + $1 } }
        }
        guard let members = value.members else { return [scalar(value)] }
        return members.flatMap { name, value -> [String] in
            if let items = value.items, items.isEmpty || name == "operation" {
                return ["\(name): [\(items.map(scalar).joined(separator: ", "))]"]
            }
            guard value.items != nil || value.members?.isEmpty == false else {
                return ["\(name): \(scalar(value))"]
            }
            return ["\(name):"] + yaml(value).map { "  " + $0 }
        }
    }

    /// A text stands without quotation marks if no reader of YAML takes it for something else.
    private static func scalar(_ value: JSON) -> String {
        guard let text = value.string, text.first?.isLetter == true, text.last != ":",
            text.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-:,/".contains($0)) }
            ),
            !["y", "n", "yes", "no", "on", "off", "true", "false", "null"].contains(
                text.lowercased())
        else { return value.text }
        return text
    }
}

extension DeclaredTopic {
    fileprivate var json: JSON {
        let members: [(String, JSON?)] = [
            ("name", .string(name)), ("kind", kind.map { .string($0.rawValue) }),
            ("partitions", partitions.map { JSON($0) }), ("replicas", replicas.map { JSON($0) }),
            ("configs", activeConfigs.isEmpty ? nil : activeConfigs.json),
            ("idle_configs", idle.isEmpty ? nil : idleConfigs.json),
            ("inherits", inherited.isEmpty ? nil : JSON(names: inherited)),
        ]
        return .object(
            members.compactMap { name, value in value.map { (name, $0) } } + (table?.members ?? []))
    }
}

extension [String: String] {
    /// Settings, with numbers and truth values in their types.
    fileprivate var json: JSON {
        .object(
            sorted { $0.key < $1.key }.map { key, text in
                // Programs that read JSON would round a larger number.
                if let number = Int64(text), number.magnitude < 1 << 53, "\(number)" == text {
                    return (key, .int(number))
                }
                return (key, Bool(text).map(JSON.bool) ?? .string(text))
            })
    }
}
