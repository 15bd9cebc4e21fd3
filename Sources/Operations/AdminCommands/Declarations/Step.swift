import Administration
import Commands
import KafkaClient
import Security

/// One change of a cluster.
struct Step {
    enum Action {
        case create(DeclaredTopic)
        case configure(String, [(key: String, value: String?)])
        case grow(String, to: Int32)
        case limit([QuotaPart], [(key: String, value: Double?)])
        case addAcl(Acl)
        case delete(String)
        case deleteUser(UserPasswords)
        case removeAcl(Acl)
        case replicate(String, from: Int16, to: Int16)
        /// One that shares no request with others; its argument says whether to only check it.
        case single(Kind, (_ onlyValidates: Bool) throws -> Void)
    }

    /// What a single step does.
    enum Kind {
        case settings(ConfigResource, [(key: String, value: String?)])
        case table, schema, password
        /// The rules for new topics, which the file's own older topics need not keep; it has the values that it replaces.
        case policy(replacing: [(key: String, value: String?)])
    }

    let action: Action
    /// The entry of a file that asks for it.
    let source: DocumentValue?

    init(_ action: Action, for source: DocumentValue? = nil) {
        self.action = action
        self.source = source
    }

    /// Steps run in the order of their stages, and those of one stage share requests.
    ///
    /// A DENY comes before the ALLOWs that it restricts and goes after them, so an interruption leaves nothing more open.
    /// The ACLs of the cluster go last, because the other steps may need them.
    var stage: Int {
        switch action {
        case .single(.settings(.allBrokers, _), _): 0
        case .create: 1
        case .configure: 2
        case .grow: 3
        case .replicate: 4
        case .limit: 5
        case .single(.table, _), .single(.schema, _), .single(.settings, _): 6
        case .addAcl(let acl): acl.permission == .deny ? 7 : 8
        case .single(.password, _): 9
        case .single(.policy, _): 10
        case .delete: 11
        case .deleteUser: 12
        case .removeAcl(let acl):
            acl.pattern.type == .cluster ? 15 : acl.permission == .deny ? 14 : 13
        }
    }

    /// The rules for topics that it changes, with their old values.
    var replacedRules: [(key: String, value: String?)] {
        if case .single(.policy(let old), _) = action { old } else { [] }
    }

    /// Nil if it cannot cause a loss.
    var change: LossSurvey.Change? {
        switch action {
        case .configure(let topic, let changes): .configure(.topic(topic), changes)
        case .grow(let topic, _): .addPartitions(topic: topic)
        case .delete(let topic): .deleteTopic(topic)
        case .deleteUser(let user): .deleteUser(user.name)
        case .addAcl(let acl): .addAcl(acl)
        case .removeAcl(let acl): .removeAcl(acl)
        case .replicate(let topic, let old, let new):
            new < old ? .removeReplicas(topic: topic) : nil
        case .single(.settings(let resource, let changes), _): .configure(resource, changes)
        case .create, .limit, .single: nil
        }
    }

    /// About how many records the controller writes for it.
    var weight: Int {
        switch action {
        case .create(let topic): 1 + Int(topic.partitions ?? 10) + topic.configs.count
        case .configure(_, let changes): changes.count
        case .grow(_, let count): Int(count)
        case .limit(_, let changes): changes.count
        case .addAcl, .delete, .deleteUser, .removeAcl, .replicate, .single: 1
        }
    }
}
