import Administration
import Commands
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls
import TableWriting

/// Finds the differences between a cluster and a file, with a few requests however large both are.
struct Comparison {
    let client: KafkaClient
    let file: Declaration
    /// Whether ACLs, quotas and settings that only the cluster has are differences.
    let findsExtras: Bool
    /// Whether such topics and users are, whose deletion a file cannot undo.
    let deletes: Bool
    let services: HttpServices
    /// Whether users that exist get their declared passwords again; brokers cannot tell whether those differ.
    var setsPasswords: Bool = false

    private func differences() throws -> [Difference] {
        var all: [Difference] = try file.topics.map(compare(topics:)) ?? []
        all += try file.acls.map(compare(acls:)) ?? []
        all += try file.quotas.map(compare(quotas:)) ?? []
        all += try file.users.map(compare(users:)) ?? []
        all += try file.groups.map(compare(groups:)) ?? []
        all += try (file.brokers ?? []).compactMap {
            $0.difference(
                from: try client.configs(of: .allBrokers), resets: findsExtras, by: client)
        }
        if let schemas = file.schemas, !schemas.isEmpty {
            let tables: [String] = (file.topics ?? []).filter { $0.table != nil }.map(\.name)
            all += try SchemaPlan(for: services.registry(), beside: tables).differences(of: schemas)
        }
        return all
    }

    /// The differences of several files, each with what its steps would destroy or open after the steps before them.
    static func plan(of comparisons: [Comparison]) throws -> [Difference] {
        guard let client = comparisons.first?.client else { return [] }
        var all: [(difference: Difference, isScoped: Bool)] = try comparisons.flatMap { each in
            try each.differences().map { ($0, each.file.scope != nil) }
        }
        let changes: [(index: Int, change: LossSurvey.Change)] = all.indices.flatMap { index in
            all[index].difference.steps.compactMap(\.change).map { (index, $0) }
        }
        let losses: [[Loss]] = try LossSurvey(by: client).losses(of: changes.map(\.change))
        for (each, found) in zip(changes, losses) {
            let isScoped: Bool = all[each.index].isScoped
            // A file with a scope is meant to revoke permissions, and can grant them again.
            all[each.index].difference.losses += found.filter {
                if case .permission = $0.cause { !isScoped } else { true }
            }
        }
        return all.map(\.difference)
    }

    private func compare(topics: [DeclaredTopic]) throws -> [Difference] {
        let names: Set<String> = Set(topics.map(\.name))
        let all: [MetadataResponse.Topics] = try client.metadata(of: nil).topics
        let keys: [String] = Array(
            Set(topics.flatMap { Array($0.configs.keys) + $0.inherited } + PresentTopic.basicKeys))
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
        let judge: NewTopics = NewTopics(client)
        return try topics.flatMap { topic in
            try known[topic.name].map { try compare(topic, with: $0) } ?? [
                creation(of: topic, judge)
            ]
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

    private func creation(of topic: DeclaredTopic, _ judge: NewTopics) -> Difference {
        switch topic.kind {
        case .table? where topic.table == nil:
            return manual(
                topic,
                "the table does not exist, and the file has no columns; add them, or run `\(commandLine("table load", topic.name)) FILE`"
            )
        case .mirror?:
            return manual(
                topic, "the copy does not exist; `strom mirror --from HOST:PORT` creates it")
        case .table?, nil:
            let details: [String?] = [
                topic.partitions.map { "partitions: \($0)" },
                topic.replicas.map { "replicas: \($0)" },
                topic.table.map { "columns: \($0.columns.map(\.name).joined(separator: ", "))" },
            ]
            return Difference(
                action: .add, type: "topic", name: topic.name,
                details: details.compactMap { $0 }
                    + topic.configs.sorted { $0.key < $1.key }.map { "\($0): \($1)" },
                steps: topic.table?.creation(of: topic, by: services.tables, client)
                    ?? [Step(.create(topic), for: topic.source)],
                // The HTTP API checks the settings of a table.
                objection: topic.table == nil
                    ? judge.idleRetention(
                        of: topic.name, size: (topic.partitions ?? -1, topic.replicas ?? -1),
                        topic.activeConfigs) : nil)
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
            difference.details.append("replicas: \(old) -> \(new)")
            difference.steps.append(
                Step(.replicate(topic.name, from: old, to: new), for: topic.source))
        }
        if topic.kind == .table, !present.definition.isCreatedTable {
            others.append(
                manual(
                    topic,
                    "it is a plain topic, and no table; delete it and load the table, or take kind and columns out of the file"
                ))
        } else if let table = topic.table {
            others += try table.differences(
                of: topic, findsExtras: findsExtras, by: services.tables)
        }
        let extras: [String] =
            present.own.keys.filter {
                findsExtras && topic.configs[$0] == nil && !ImpliedValues.lasting.contains($0)
                    && !present.isIdle($0, under: topic.configs)
            }
        let reset: [String] = Set(extras + present.overriding(topic)).sorted()
        let changes: [(key: String, value: String?)] =
            present.lacking(topic).map { ($0, $1) } + reset.map { ($0, nil) }
        if !changes.isEmpty {
            let own: [String: String] = present.own.merging(
                present.values.filter { reset.contains($0.key) }
            ) { $1 }
            difference.details += changes.map {
                "\($0): \(own[$0] ?? "(default)") -> \($1 ?? "(default)")"
            }
            difference.steps.append(Step(.configure(topic.name, changes), for: topic.source))
            difference.objection = SettingChanges.idleRetention(
                in: changes.filter { !topic.idle.contains($0.key) }, beside: present.values)
        }
        return (difference.steps.isEmpty ? [] : [difference]) + others
    }

    private func compare(groups: [DeclaredSettings]) throws -> [Difference] {
        let declared: Set<String> = Set(groups.map(\.group))
        let extras: [String] = try (findsExtras ? DeclaredSettings.groupNames(by: client) : [])
            .filter { !declared.contains($0) && file.owns(.group($0)) }.sorted()
        let reports: [String: [SettingReport]] = try client.configs(ofGroups: extras + declared)
        // A single request names the reason for a missing answer.
        return try (groups + extras.filter { reports[$0] != nil }.map { .init(of: .group($0), []) })
            .compactMap {
                $0.difference(
                    from: try reports[$0.group] ?? client.configs(of: $0.resource),
                    resets: findsExtras, by: client)
            }
    }
}
