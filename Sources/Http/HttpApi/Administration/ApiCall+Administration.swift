import Administration
import ClusterBroker
import ClusterMetadata
import Encoding
import KafkaClient
import KafkaProtocol
import Security
import Syscalls

extension Endpoint {
    /// All calls that administer the cluster.
    static func administration(_ lags: LagSampler, _ watch: ThrottleWatch) -> [Endpoint] {
        [
            ClusterCalls.endpoints, SettingCalls.endpoints, TopicCalls.endpoints,
            GroupCalls.endpoints,
            TransactionCalls.endpoints, UserCalls.endpoints, AclCalls.endpoints,
            QuotaCalls.endpoints,
            MoveCalls.endpoints(watch: watch), StorageCalls.endpoints,
            HistoryCalls.endpoints(lags: lags),
            ClientCalls.endpoints, SubjectCalls.endpoints,
        ].flatMap { $0 }
    }
}

extension ApiCall {
    /// Parses the body, which must be an object with no other members than these.
    func object(_ members: String...) throws -> BodyValue { try BodyValue(body()).object(members) }

    /// Returns the name of the topic, group or other resource that the call is about.
    ///
    /// It is the first parameter in the path. Clients normalize `.` and `..` away there, so some endpoints also take
    /// `-` in the path and the real name in the query's `name`.
    func subject() throws -> String {
        guard let name = try name("name") else { return try Self.fitting(parameters[0]) }
        guard parameters[0] == "-" else {
            throw ApiError(400, "with the parameter name, the name in the path must be -")
        }
        return name
    }

    /// A name in the query.
    func name(_ parameter: String) throws -> String? { try query.text(parameter).map(Self.fitting) }

    private static func fitting(_ name: String) throws -> String {
        guard name.utf8.count > BodyValue.maxTextBytes else { return name }
        throw ApiError(400, "a name has at most \(BodyValue.maxTextBytes) bytes")
    }

    /// Whether the caller may see the sizes of logs; checking first keeps refused requests out of the audit log.
    var showsSizes: Bool { request.permissions.showsOnCluster(.describe) }

    /// Whether the caller may describe every topic.
    var showsAllTopics: Bool {
        broker.image.topics.all.allSatisfy {
            request.permissions.shows(.describe, onTopic: $0.name)
        }
    }

    /// Whether the caller may see the settings of a topic.
    func showsSettings(_ topic: String) -> Bool {
        request.permissions.shows(.describeConfigs, onTopic: topic)
    }

    /// Reserves memory for a list of topics, partitions or groups, at an estimated 1 KiB for each row.
    func hold(rows count: Int) throws { try hold(count * 1024) }

    /// The partitions that were chosen, which must exist.
    func partitions(_ chosen: [TopicSelection]) throws -> [PartitionName] {
        try ApiError.failing(with: 404) { try chosen.flatMap { try $0.existing(by: client) } }
    }

    /// Starts a poll about the query's `topic`, or about all topics, and returns it with their partitions.
    func pollOfTopics() throws -> (poll: BrokerPoll, partitions: [PartitionName]) {
        let topic = try name("topic")
        if let topic { _ = try client.topic(topic, fresh: true) }
        let poll = try BrokerPoll(client, topics: topic.map { [$0] })
        let partitions = poll.topics.flatMap { TopicSummary($0).partitions }
        try hold(rows: partitions.count)
        return (poll, partitions)
    }
}

extension ApiError {
    /// Converts a failure of the code that the API shares with the commands.
    init(_ status: Int, because failure: Failure) {
        self.init(status, failure.sentence, advice: failure.advice)
    }

    /// Runs `body`, and converts a ``Failure`` that it throws into an error with this status.
    static func failing<Result>(with status: Int, _ body: () throws -> Result) throws -> Result {
        do {
            return try body()
        } catch let failure as Failure {
            throw ApiError(status, because: failure)
        }
    }
}

extension BrokerPoll {
    /// Returns an object with the list and the brokers that did not answer, whose entries are missing from it.
    func list(_ name: String, _ items: [JSON]) -> JSON {
        .object([(name, .array(items)), ("unreachable", JSON(ids: unreachable.sorted()))])
    }
}

extension [PartitionOutcome] {
    /// Returns the outcomes as JSON, sorted by partition.
    ///
    /// A success is reported as `done`, and the error `unneeded`, which means that there was nothing to do, as
    /// `reason`.
    func json(done: String, unneeded: ErrorCode, because reason: String) -> JSON {
        .array(
            sorted { ($0.topic, $0.partition) < ($1.topic, $1.partition) }
                .map { $0.json($0.words(done: done, unneeded: unneeded, because: reason)) })
    }
}
