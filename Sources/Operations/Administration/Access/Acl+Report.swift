import ClusterMetadata
package import Encoding
package import KafkaClient
import KafkaMessages
package import Security
import Syscalls

extension Acl {
    /// The principal that `alice` or `User:alice` stands for.
    package static func principal(named name: String) -> String {
        Principal(name) == nil ? "User:\(name)" : name
    }

    /// The order of lists: by resource, then by principal.
    package static func isListedBefore(_ one: Acl, _ other: Acl) -> Bool { one.key < other.key }

    private var key: (Int8, String, Int8, String, Int8) {
        (pattern.type.rawValue, pattern.name, pattern.kind.rawValue, principal, operation.rawValue)
    }

    /// Its warning, in whole sentences.
    package var warningText: String? {
        warning.map { "The ACL \(self) \($0.problem). \($0.advice)" }
    }

    /// Refuses a new ACL for a name that no topic can have, and a DENY that would match nobody.
    package func requireEffect() throws {
        let isLiteral: Bool = pattern.kind == .literal
        // A lake table also goes by `@` and its topic's id, and a subject by its name, which may be a path in a context.
        let isOfService: Bool =
            pattern.name.hasPrefix("@") || pattern.name.hasPrefix(":.")
            || pattern.name.contains("/")
        let isImpossible: Bool =
            isLiteral && !isOfService
            ? pattern.name != "*" && TopicName.validationError(about: pattern.name) != nil
            : pattern.name.contains("*")
        if pattern.type == .topic, isImpossible {
            let prefix: String = String(pattern.name.prefix { $0 != "*" })
            throw Failure(
                "no topic can \(isLiteral ? "have the name" : "begin with") \(pattern.name), so the ACL would have no effect",
                advice: prefix.isEmpty || prefix == pattern.name
                    ? "An ACL names one topic, or all topics by the literal name *."
                    : "For all names that begin with \(prefix), use --topic \(prefix.shellWord) --pattern prefixed."
            )
        }
        if permission == .deny, principal.contains("*"), !principal.hasSuffix(":*") {
            throw Failure(
                "the DENY for \(principal) would match nobody, because principals have no wildcards",
                advice: "Add one for each user, or one for a group.")
        }
        if permission == .deny, let warning {
            throw Failure(
                "the ACL \(self) \(warning.problem)",
                advice: "Name a user or a group, and as the host an IP address, a network or *.")
        }
    }

    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("resource_type", .string("\(pattern.type)")), ("name", .string(pattern.name)),
            ("pattern_type", .string(pattern.kind.name)),
            ("principal", .string(principal)), ("host", .string(host)),
            ("operation", .string("\(operation)")),
            ("permission", .string(permission.name)),
        ]).with(warningText.map { [("warning", .string($0))] } ?? [])
    }
}

extension KafkaClient {
    /// Adds to the cluster's ACLs what their warnings depend on.
    package func withWarnings(_ acls: [Acl]) throws(ClientError) -> [Acl] {
        try markingDormant(acls).map { $0.knowingInputs { (try? topic($0))?.isMergeInput == true } }
    }

    /// Marks those of the cluster's ACLs as dormant that some of its brokers ignore.
    package func markingDormant(_ acls: [Acl]) throws(ClientError) -> [Acl] {
        guard acls.contains(where: \.canBeDormant) else { return acls }
        let features: [ClusterFeature] = try features()
        return acls.map {
            $0.inCluster(
                at: features.level(of: SupportedFeature.clusterVersion),
                metadataVersion: features.level(of: SupportedFeature.metadataVersion))
        }
    }
}

extension ResourcePattern.Kind {
    /// As Kafka's tools write it.
    package var name: String { self == .prefixed ? "PREFIXED" : "LITERAL" }
}

extension Acl.Permission {
    /// As Kafka's tools write it.
    package var name: String { self == .allow ? "ALLOW" : "DENY" }
}
