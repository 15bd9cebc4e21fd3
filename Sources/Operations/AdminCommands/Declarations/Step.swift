import Administration
import Commands
import KafkaClient
import Security

/// One change of a cluster that one entry of a request makes.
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
        case .create: 0
        case .configure: 1
        case .grow: 2
        case .limit: 3
        case .addAcl(let acl): acl.permission == .deny ? 4 : 5
        case .delete: 6
        case .deleteUser: 7
        case .removeAcl(let acl):
            acl.pattern.type == .cluster ? 10 : acl.permission == .deny ? 9 : 8
        }
    }

    /// Nil if it cannot cause a loss.
    var change: LossSurvey.Change? {
        switch action {
        case .configure(let topic, let changes): .configure(.topic(topic), changes)
        case .grow(let topic, _): .addPartitions(topic: topic)
        case .delete(let topic): .deleteTopic(topic)
        case .deleteUser(let user): .deleteUser(user.name)
        case .removeAcl(let acl): .removeAcl(acl)
        case .create, .limit, .addAcl: nil
        }
    }

    /// About how many records the controller writes for it.
    var weight: Int {
        switch action {
        case .create(let topic): 1 + Int(topic.partitions ?? 10) + topic.configs.count
        case .configure(_, let changes): changes.count
        case .grow(_, let count): Int(count)
        case .limit(_, let changes): changes.count
        case .addAcl, .delete, .deleteUser, .removeAcl: 1
        }
    }
}
