import Commands
import Configuration
import KafkaClient
import Security

/// What a cluster should have, as the file of `strom export`, `strom diff` and `strom apply` says it.
///
/// A section that is nil is not in the file, so nothing of its kind is compared or removed.
struct Declaration {
    /// The members of the file that list things.
    enum Section: String, CaseIterable {
        case topics, acls, quotas, users, groups, brokers, schemas
    }

    var topics: [DeclaredTopic]?
    var acls: [(acl: Acl, source: DocumentValue?)]?
    var quotas: [(quotas: EntityQuotas, source: DocumentValue?)]?
    var users: [DeclaredUser]?
    var groups: [DeclaredSettings]?
    /// The settings for all brokers, from each file that has some.
    var brokers: [DeclaredSettings]?
    var schemas: [DeclaredSchema]?
    /// Without one, it owns all that the `otherScopes` do not.
    var scope: Scope?
    var otherScopes: [Scope] = []
    /// The topics that are never deleted, and keep their ACLs; a name that ends in `*` is a prefix.
    var excluded: [String] = []

    func owns(_ thing: Scope.Thing) -> Bool {
        scope?.owns(thing) ?? !otherScopes.contains { $0.owns(thing) }
    }

    func excludes(_ topic: String) -> Bool {
        excluded.contains { $0.hasSuffix("*") ? topic.hasPrefix($0.dropLast()) : topic == $0 }
    }
}

/// A topic in a ``Declaration``; a number that is nil is the brokers' default for a new topic, and any for an old one.
struct DeclaredTopic {
    /// The topics that are more than their settings.
    enum Kind: String {
        case table, mirror
    }

    let name: String
    var partitions: Int32?
    var replicas: Int16?
    var configs: [String: String] = [:]
    /// The names of those `configs` that are retentions which the topic has on purpose, although they delete nothing.
    var idle: Set<String> = []
    /// The retentions that a table takes from the brokers; a new table would keep its rows for ever.
    var inherited: [String] = []
    var kind: Kind?
    /// Nil unless the file has the columns of this table.
    var table: DeclaredTable?
    /// Where the file has it.
    var source: DocumentValue?

    var activeConfigs: [String: String] { configs.filter { !idle.contains($0.key) } }

    var idleConfigs: [String: String] { configs.filter { idle.contains($0.key) } }

    /// Whether a file may have a setting; Strom's tools set marks and implied values, and moves set their throttles.
    static func isDeclarable(_ setting: String) -> Bool {
        !ImpliedValues.isMark(setting) && !setting.hasPrefix(ImpliedValues.prefix)
            && !ThrottledReplicas.settingNames.contains(setting)
    }
}

extension EntityQuotas {
    /// Such as `user alice, client-id (default)`.
    var entityName: String {
        QuotaPart.Kind.allCases.filter { entity.map(\.kind).contains($0) }
            .map { "\($0.rawValue) \(QuotaList.cell($0, of: self))" }.joined(separator: ", ")
    }
}
