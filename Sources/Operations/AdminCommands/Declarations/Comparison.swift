import Administration
import Commands
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

/// Finds the differences between a cluster and a file, with a few requests however large both are.
struct Comparison {
    let client: KafkaClient
    let file: Declaration
    /// Whether ACLs, quotas and settings that only the cluster has are differences.
    let findsExtras: Bool
    /// Whether such topics and users are, whose deletion a file cannot undo.
    let deletes: Bool

    /// The differences, each with what its steps would destroy or open.
    func differences() throws -> [Difference] {
        var all: [Difference] = try file.topics.map(compare(topics:)) ?? []
        all += try file.acls.map(compare(acls:)) ?? []
        all += try file.quotas.map(compare(quotas:)) ?? []
        all += try file.users.map { try compare(users: $0.map(\.name)) } ?? []
        let changes: [(index: Int, change: LossSurvey.Change)] = all.indices.flatMap { index in
            all[index].steps.compactMap(\.change).map { (index, $0) }
        }
        let losses: [[Loss]] = try LossSurvey(by: client).losses(of: changes.map(\.change))
        for (each, found) in zip(changes, losses) {
            all[each.index].losses += found.filter(needsConsent)
        }
        return all
    }

    /// A file with a scope is meant to revoke permissions, and can grant them again.
    private func needsConsent(_ loss: Loss) -> Bool {
        if case .permission = loss.cause { file.scope == nil } else { true }
    }

    private func compare(topics: [DeclaredTopic]) throws -> [Difference] {
        let names: Set<String> = Set(topics.map(\.name))
        let all: [MetadataResponse.Topics] = try client.metadata(of: nil).topics
        let keys: [String] = Array(Set(topics.flatMap(\.configs.keys) + PresentTopic.basicKeys))
        let found: [PresentTopic] = try PresentTopic.all(
            all.filter { names.contains($0.name ?? "") }, keys: findsExtras ? nil : keys, by: client
        )
        let present: [String: PresentTopic] = Dictionary(found.map { ($0.name, $0) }) { $1 }
        let missing: [String] = topics.map(\.name).filter { present[$0] == nil }
        // A list of all topics leaves out those that the user may not describe.
        for topic in try missing.isEmpty ? [] : client.metadata(of: missing).topics
        where topic.errorCode == ErrorCode.topicAuthorizationFailed.rawValue {
            try client.check(topic.errorCode, "topic \(topic.name ?? "")", nil)
        }
        let changing: Set<String> = Set(
            topics.filter { present[$0.name]?.lacking($0).isEmpty == false }.map(\.name))
        // The effect of a change depends on settings that the file does not name.
        let whole: [PresentTopic] =
            try findsExtras
            ? []
            : PresentTopic.all(
                all.filter { changing.contains($0.name ?? "") }, keys: nil, by: client)
        let known: [String: PresentTopic] = present.merging(whole.map { ($0.name, $0) }) { $1 }
        return try topics.flatMap { topic in
            try known[topic.name].map { try compare(topic, with: $0) } ?? [creation(of: topic)]
        }
            + extras(among: deletes ? all.filter { !names.contains($0.name ?? "") } : []).map {
                Difference(action: .remove, type: "topic", name: $0, steps: [Step(.delete($0))])
            }
    }

    /// The names of those undeclared topics that the file may delete.
    private func extras(among topics: [MetadataResponse.Topics]) throws -> [String] {
        let others: [MetadataResponse.Topics] = topics.filter {
            PresentTopic.isOfUsers($0) && file.owns(.topic($0.name ?? ""))
                && !file.excludes($0.name ?? "")
        }
        // Only its settings tell whether a topic with such a name is a temporary one.
        let doubtful: [MetadataResponse.Topics] = others.filter {
            $0.name?.contains(TopicSettings.replacementInfix) == true
        }
        let extras: Set<String> = try Set(others.compactMap(\.name)).subtracting(
            doubtful.compactMap(\.name)
        )
        .union(PresentTopic.all(doubtful, keys: PresentTopic.basicKeys, by: client).map(\.name))
        return try extras.subtracting(ApplicationTopics.owned(among: Array(extras), by: client))
            .sorted()
    }

    private func creation(of topic: DeclaredTopic) -> Difference {
        switch topic.kind {
        case .table?:
            return manual(
                topic,
                "the table does not exist, and the file has no columns; `\(commandLine("table load", topic.name)) FILE`, Python or an engine creates it"
            )
        case .mirror?:
            return manual(
                topic, "the copy does not exist; `strom mirror --from HOST:PORT` creates it")
        case nil:
            let details: [String?] = [
                topic.partitions.map { "partitions: \($0)" },
                topic.replicas.map { "replicas: \($0)" },
            ]
            return Difference(
                action: .add, type: "topic", name: topic.name,
                details: details.compactMap { $0 }
                    + topic.configs.sorted { $0.key < $1.key }.map { "\($0): \($1)" },
                steps: [Step(.create(topic), for: topic.source)])
        }
    }

    private func manual(_ topic: DeclaredTopic, _ sentence: String) -> Difference {
        Difference(action: .manual, type: "topic", name: topic.name, details: [sentence])
    }

    private func compare(_ topic: DeclaredTopic, with present: PresentTopic) throws -> [Difference]
    {
        var difference: Difference = Difference(action: .change, type: "topic", name: topic.name)
        var others: [Difference] = []
        if let count = topic.partitions, count > present.partitions {
            difference.details.append("partitions: \(present.partitions) -> \(count)")
            difference.steps.append(Step(.grow(topic.name, to: count), for: topic.source))
        } else if let count = topic.partitions, count < present.partitions {
            others.append(
                manual(
                    topic,
                    "it has \(present.partitions) partitions, which cannot become \(count); change the file"
                ))
        }
        if let (old, new) = present.otherReplicas(topic) {
            others.append(
                manual(
                    topic,
                    "it has \(Count.of(Int(old), "replica")); `\(commandLine("topic reassign", topic.name, options: " --replicas \(new)"))` changes that"
                ))
        }
        if topic.kind == .table, !present.definition.isCreatedTable {
            others.append(
                manual(
                    topic,
                    "it is a plain topic, and no table; delete it and load the table, or take kind out of the file"
                ))
        }
        let reset: [String] =
            present.own.keys.filter {
                findsExtras && topic.configs[$0] == nil && !ImpliedValues.lasting.contains($0)
            }.sorted()
        let changes: [(key: String, value: String?)] =
            present.lacking(topic).map { ($0, $1) } + reset.map { ($0, nil) }
        if !changes.isEmpty {
            let own: [String: String] = present.own
            difference.details += changes.map {
                "\($0): \(own[$0] ?? "(default)") -> \($1 ?? "(default)")"
            }
            difference.steps.append(Step(.configure(topic.name, changes), for: topic.source))
            difference.objection = SettingChanges.idleRetention(in: changes, beside: present.values)
        }
        return (difference.steps.isEmpty ? [] : [difference]) + others
    }

    private func compare(acls: [(acl: Acl, source: DocumentValue?)]) throws -> [Difference] {
        var present: Set<Acl> = []
        do throws(ClientError) {
            present = Set(try client.acls(matching: AclFilter()))
        } catch {
            guard acls.isEmpty, case .refused(.securityDisabled, _, _) = error else { throw error }
        }
        let extras: [Acl] =
            findsExtras
            ? present.subtracting(acls.map(\.acl)).filter { file.owns(.acl($0)) }.inOrder : []
        // Nodes that are no super users stop without their ACLs, and nobody could add them again.
        func nodes(in acls: [Acl]) -> Set<String> {
            Set(
                acls.filter {
                    $0.pattern.type == .cluster && $0.permission == .allow
                        && [.clusterAction, .all].contains($0.operation)
                }.map(\.principal))
        }
        let endangered: Set<String> = nodes(in: extras).subtracting(nodes(in: acls.map(\.acl)))
        func reason(toKeep acl: Acl) -> String? {
            guard acl.permission == .allow else { return nil }
            if endangered.contains(acl.principal) {
                return "nodes may log in as \(acl.principal), which has CLUSTER_ACTION"
            }
            let isOwn: Bool =
                acl.principal == client.principal
                || acl.letsChangeAcls && client.mayBe(acl.principal)
            return isOwn ? "this command may depend on it" : nil
        }
        return acls.filter { !present.contains($0.acl) }.map {
            Difference(
                action: .add, type: "acl", name: "\($0)", steps: [Step(.addAcl($0), for: $1)])
        }
            + extras.map { acl in
                guard let reason = reason(toKeep: acl) else {
                    return Difference(
                        action: .remove, type: "acl", name: "\(acl)", steps: [Step(.removeAcl(acl))]
                    )
                }
                return Difference(
                    action: .manual, type: "acl", name: "\(acl)",
                    details: [
                        "\(reason); add the ACL to the file, or delete it with strom acl delete"
                    ])
            }
    }

    private func compare(quotas: [(quotas: EntityQuotas, source: DocumentValue?)]) throws
        -> [Difference]
    {
        /// An IPv6 address has several spellings.
        func key(_ quotas: EntityQuotas) -> Set<QuotaPart> {
            Set(
                quotas.entity.map { part in
                    part.name.flatMap { part.kind == .ip ? IPAddress($0) : nil }.map {
                        QuotaPart(.ip, "\($0)")
                    } ?? part
                })
        }
        var present: [Set<QuotaPart>: EntityQuotas] = Dictionary(
            try client.quotas(of: []).filter { file.owns(.quota($0.entity)) }.map { (key($0), $0) }
        ) { $1 }
        func difference(_ wanted: EntityQuotas, _ old: [String: Double], _ source: DocumentValue?)
            -> Difference?
        {
            let keys: [String] = Set(wanted.values.keys).union(findsExtras ? Array(old.keys) : [])
                .filter { wanted.values[$0] != old[$0] }.sorted()
            guard !keys.isEmpty else { return nil }
            func text(_ value: Double?) -> String { value.map(QuotaList.number) ?? "(none)" }
            return Difference(
                action: old.isEmpty ? .add : wanted.values.isEmpty ? .remove : .change,
                type: "quota",
                name: wanted.entityName,
                details: keys.map { "\($0): \(text(old[$0])) -> \(text(wanted.values[$0]))" },
                steps: [
                    Step(.limit(wanted.entity, keys.map { ($0, wanted.values[$0]) }), for: source)
                ])
        }
        let declared: [Difference] = quotas.compactMap {
            difference($0, present.removeValue(forKey: key($0))?.values ?? [:], $1)
        }
        return declared
            + present.values.compactMap { difference(EntityQuotas($0.entity, [:]), $0.values, nil) }
            .sorted { $0.name < $1.name }
    }

    private func compare(users: [String]) throws -> [Difference] {
        let present: [UserPasswords] = try client.users()
        let (wanted, known): (Set<String>, Set<String>) = (Set(users), Set(present.map(\.name)))
        return users.filter { !known.contains($0) }.map {
            Difference(
                action: .manual, type: "user", name: $0,
                details: [
                    "the user does not exist, and the file has no password; `\(commandLine("user add", $0))` asks for one"
                ])
        }
            + present.filter { deletes && !wanted.contains($0.name) && file.owns(.user($0.name)) }
            .map {
                $0.name == client.user
                    ? Difference(
                        action: .manual, type: "user", name: $0.name,
                        details: [
                            "this command is logged in as that user; add it to the file, or run the command as another"
                        ])
                    : Difference(
                        action: .remove, type: "user", name: $0.name,
                        steps: [Step(.deleteUser($0))])
            }
    }
}
