import Administration
import ClusterMetadata
import Commands
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

/// Has a cluster make steps, or only check them, with Kafka's requests and many steps in each.
struct StepSender {
    let client: KafkaClient
    let onlyValidates: Bool

    private typealias Answer = (subject: String, code: Int16, message: String?)

    /// Kafka's controller writes at most 10,000 records for a request.
    private static let maxWeight: Int = 5000
    private static let maxSteps: Int = 1000

    /// Sends steps, and throws the first refusal.
    func send(_ steps: [Step]) throws {
        try send(steps) { _, error in throw error }
    }

    /// Sends steps by their stages, and tells `refused` of each that a broker has refused.
    func send(_ steps: [Step], refused: (Step, any Error) throws -> Void) throws {
        for (_, stage) in Dictionary(grouping: steps, by: \.stage).sorted(by: { $0.key < $1.key }) {
            switch stage[0].action {
            case .single:
                for step in stage {
                    guard case .single(_, let run) = step.action else { continue }
                    do { try run(onlyValidates) } catch { try refused(step, error) }
                }
                continue
            case .replicate:
                do { try replicate(stage) } catch { try refused(stage[0], error) }
                continue
            default: break
            }
            var rest: ArraySlice<Step> = stage[...]
            while let first = rest.popFirst() {
                var (batch, weight): ([Step], Int) = ([first], first.weight)
                while let next = rest.first, batch.count < Self.maxSteps,
                    weight + next.weight <= Self.maxWeight
                {
                    batch.append(rest.removeFirst())
                    weight += next.weight
                }
                for (step, error) in try complete(batch) { try refused(step, error) }
            }
        }
    }

    /// Starts the moves for all topics together, because no plan can be made while partitions move.
    private func replicate(_ steps: [Step]) throws {
        var chosen: [Int16: [PartitionName]] = [:]
        for case .replicate(let topic, _, let count) in steps.map(\.action) {
            chosen[count, default: []] += try client.topic(topic, fresh: true).partitions.map {
                PartitionName(topic, $0.partitionIndex)
            }
        }
        let layout: ClusterLayout = try ClusterLayout.present(by: client)
        var targets: [PartitionName: [Int32]?] = [:]
        for (count, partitions) in chosen {
            targets.merge(try layout.replicated(partitions, times: Int(count))) { $1 }
        }
        guard !onlyValidates else { return try client.require(onCluster: .alter) }
        for outcome in try client.reassign(targets) {
            try client.check(outcome.code.rawValue, "topic \(outcome.topic)", outcome.message)
        }
    }

    /// Repeats the steps whose errors may pass, and returns the others that have failed.
    private func complete(_ batch: [Step]) throws(ClientError) -> [(Step, ClientError)] {
        var open: [Step] = batch
        var refusals: [(Step, ClientError)] = []
        var attempts: Int = 0
        try client.retrying { () throws(ClientError) in
            attempts += 1
            var passing: [(step: Step, error: ClientError)] = []
            for (step, answer) in zip(open, try ask(open)) where answer.code != 0 {
                // An attempt whose answer was lost may have made the change.
                if attempts > 1, !onlyValidates, step.isMade(ErrorCode(rawValue: answer.code)) {
                    continue
                }
                do throws(ClientError) {
                    guard answer.code != ErrorCode.unknownTopicOrPartition.rawValue else {
                        throw .noSuchTopic(step.topic ?? "")
                    }
                    try client.check(answer.code, answer.subject, answer.message)
                } catch {
                    if error.isRetriable {
                        passing.append((step, error))
                    } else {
                        refusals.append((step, error))
                    }
                }
            }
            open = passing.map(\.step)
            if let error = passing.first?.error { throw error }
        }
        return refusals
    }

    /// Sends one request for steps of one stage, and returns the answers in their order.
    private func ask(_ steps: [Step]) throws(ClientError) -> [Answer] {
        var creation: CreateTopicsRequest = CreateTopicsRequest()
        var settings: IncrementalAlterConfigsRequest = IncrementalAlterConfigsRequest()
        var growth: CreatePartitionsRequest = CreatePartitionsRequest()
        var quotas: AlterClientQuotasRequest = AlterClientQuotasRequest()
        var acls: [Acl] = []
        var users: [UserPasswords] = []
        for step in steps {
            switch step.action {
            case .create(let topic):
                creation.topics.append(
                    .init(
                        topic.name, partitions: topic.partitions ?? -1,
                        replicas: topic.replicas ?? -1,
                        configs: topic.configs.sorted { $0.key < $1.key }))
            case .configure(let name, let changes):
                settings.resources.append(.init(.topic(name), changes))
            case .grow(let name, let count):
                growth.topics.append(
                    CreatePartitionsRequest.Topics(name: name, count: count, assignments: nil))
            case .limit(let entity, let changes): quotas.entries.append(.init(entity, changes))
            case .addAcl(let acl), .removeAcl(let acl): acls.append(acl)
            case .deleteUser(let user): users.append(user)
            case .delete, .replicate, .single: break
            }
        }
        switch steps[0].action {
        case .create:
            (creation.validateOnly, creation.timeoutMs) = (onlyValidates, client.answerTimeoutMs)
            // Later versions answer with all settings of each topic.
            let results = try client.ask(creation, of: .controller, atMost: 4).topics
            return answers(to: steps, results.map { ($0.name, $0.errorCode, $0.errorMessage) })
        case .configure:
            settings.validateOnly = onlyValidates
            return answers(
                to: steps,
                try client.ask(settings).responses.map {
                    ($0.resourceName, $0.errorCode, $0.errorMessage)
                })
        case .grow:
            (growth.validateOnly, growth.timeoutMs) = (onlyValidates, client.answerTimeoutMs)
            return answers(
                to: steps,
                try client.ask(growth, of: .controller).results.map {
                    ($0.name, $0.errorCode, $0.errorMessage)
                })
        case .limit:
            quotas.validateOnly = onlyValidates
            return try ask(quotas)
        case .delete: return answers(to: steps, try delete(steps.compactMap(\.topic)))
        case .replicate, .single: break
        case .deleteUser:
            for user in users { try client.delete(user, onlyValidating: onlyValidates) }
        // The requests for ACLs cannot only validate, and each fails as a whole.
        case _ where onlyValidates:
            try requireAuthorizer()
            try client.require(onCluster: .alter)
        case .addAcl: try client.createAcls(acls)
        case .removeAcl: _ = try client.deleteAcls(matching: acls.map(AclFilter.init))
        }
        return []
    }

    private func requireAuthorizer() throws(ClientError) {
        var filter: AclFilter = AclFilter()
        filter.type = .cluster
        _ = try client.acls(matching: filter)
    }

    private func ask(_ quotas: AlterClientQuotasRequest) throws(ClientError) -> [Answer] {
        var results: [Set<[String?]>: Answer] = [:]
        for result in try client.ask(quotas).entries {
            results[Set(result.entity.map { [$0.entityType, $0.entityName] })] = (
                "quotas", result.errorCode, result.errorMessage
            )
        }
        return quotas.entries.map {
            results[Set($0.entity.map { [$0.entityType, $0.entityName] })] ?? Self.missing("quotas")
        }
    }

    /// DeleteTopics cannot only validate, so a check looks at what would make it fail.
    private func delete(_ names: [String]) throws(ClientError) -> [Answer] {
        guard onlyValidates else {
            var request: DeleteTopicsRequest = .init(topicNames: names)
            request.topics = names.map { name in
                DeleteTopicsRequest.Topics(name: name)
            }
            request.timeoutMs = client.answerTimeoutMs
            return try client.ask(request, of: .controller).responses.map {
                ($0.name ?? "", $0.errorCode, $0.errorMessage)
            }
        }
        try client.require(.delete, onTopics: names, orOnCluster: true)
        let flag: String = TopicSettings.protectionName
        let settings: [String: [SettingReport]] = try client.configs([flag], ofTopics: names)
        let inputs: Set<String> = Set(
            try client.metadata(of: names).topics.filter(\.isMergeInput).compactMap(\.name))
        return names.map { name in
            guard !inputs.contains(name) else {
                return (
                    name, ErrorCode.policyViolation.rawValue,
                    "it is the input of a merged table, and is deleted with it"
                )
            }
            guard settings[name]?.first?.value?.lowercased() == "true" else {
                return (name, 0, nil)
            }
            return (name, ErrorCode.policyViolation.rawValue, "it has \(flag)=true")
        }
    }

    /// Brokers answer for topics in any order.
    private func answers(to steps: [Step], _ results: [Answer]) -> [Answer] {
        let byName: [String: Answer] = Dictionary(results.map { ($0.subject, $0) }) { first, _ in
            first
        }
        return steps.compactMap(\.topic).map { name in
            byName[name].map { ("topic \(name)", $0.code, $0.message) }
                ?? Self.missing("topic \(name)")
        }
    }

    private static func missing(_ subject: String) -> Answer {
        (subject, ErrorCode.unknownServerError.rawValue, "the broker's answer leaves it out")
    }
}

extension Step {
    fileprivate var topic: String? {
        switch action {
        case .create(let topic): topic.name
        case .configure(let name, _), .grow(let name, _), .delete(let name): name
        case .limit, .addAcl, .deleteUser, .removeAcl, .replicate, .single: nil
        }
    }

    /// Whether an error is the one that the step gets when it is made a second time.
    fileprivate func isMade(_ code: ErrorCode) -> Bool {
        switch action {
        case .create: code == .topicAlreadyExists
        case .grow: code == .invalidPartitions
        case .delete: code == .unknownTopicOrPartition
        default: false
        }
    }
}
