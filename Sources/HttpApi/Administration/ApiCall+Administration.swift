import Administration
import ClusterBroker
import Encoding
import KafkaClient
import KafkaProtocol
import Security
import Text

extension Endpoint {
    /// All calls that administer the cluster.
    static var administration: [Endpoint] {
        [
            ClusterCalls.endpoints, SettingCalls.endpoints, TopicCalls.endpoints,
            GroupCalls.endpoints,
            TransactionCalls.endpoints, UserCalls.endpoints, AclCalls.endpoints,
            QuotaCalls.endpoints,
            MoveCalls.endpoints, StorageCalls.endpoints, HistoryCalls.endpoints,
        ].flatMap { $0 }
    }
}

extension ApiCall {
    /// The body, an object with no other members than these.
    func object(_ members: String...) throws -> BodyValue { try BodyValue(body()).object(members) }

    /// The name in the path.
    ///
    /// No URL can have `.` or `..` there, so `-` stands for the query's `name`, where an endpoint takes that.
    func subject() throws -> String {
        guard let name = try name("name") else { return try Self.fitting(parameters[0]) }
        guard parameters[0] == "-" else {
            throw ApiError(400, "with the parameter name, the name in the path must be -")
        }
        return name
    }

    /// A name in the query.
    func name(_ parameter: String) throws -> String? { try text(parameter).map(Self.fitting) }

    private static func fitting(_ name: String) throws -> String {
        guard name.utf8.count > BodyValue.longestText else { return name }
        throw ApiError(400, "a name has at most \(BodyValue.longestText) bytes")
    }

    /// The one of some things that a parameter of the query names.
    func choice<Thing>(_ parameter: String, of things: [Thing], _ name: (Thing) -> String) throws
        -> Thing?
    {
        guard let word = text(parameter) else { return nil }
        if let found = things.first(where: { name($0).lowercased() == word.lowercased() }) {
            return found
        }
        throw ApiError(
            400,
            "the parameter \(parameter) must be one of " + things.map(name).joined(separator: ", "))
    }

    /// Whether the caller may know the sizes of logs; to ask in vain would fill the audit log.
    var showsSizes: Bool { request.rights.showsOnCluster(.describe) }

    /// The same for the settings of a topic.
    func showsSettings(_ topic: String) -> Bool {
        request.rights.shows(.describeConfigs, onTopic: topic)
    }

    /// Counts the memory for a list of topics, partitions or groups, with the brokers' answers about them.
    func hold(rows count: Int) throws { try hold(count * 1024) }

    /// The partitions that were chosen, which must exist.
    func partitions(_ chosen: [TopicSelection]) throws -> [PartitionName] {
        try ApiError.failing(with: 404) { try chosen.flatMap { try $0.existing(by: client) } }
    }

    /// A poll about the query's `topic`, or about all topics, with their partitions.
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
    /// A failure of the code that commands use too, with the status that it means in this call.
    init(_ status: Int, because failure: Failure) {
        self.init(status, failure.sentence, advice: failure.advice)
    }

    /// Gives the failures of `body` a status.
    static func failing<Result>(with status: Int, _ body: () throws -> Result) throws -> Result {
        do {
            return try body()
        } catch let failure as Failure {
            throw ApiError(status, because: failure)
        }
    }
}

extension BrokerPoll {
    /// A list under its name, with the brokers whose part it lacks.
    func list(_ name: String, _ items: [JSON]) -> JSON {
        .object([(name, .array(items)), ("unreachable", JSON(ids: unreachable.sorted()))])
    }
}

extension [PartitionOutcome] {
    /// In the order of the partitions, each with its result in words.
    func json(done: String, unneeded: ErrorCode, because reason: String) -> JSON {
        .array(
            sorted { ($0.topic, $0.partition) < ($1.topic, $1.partition) }
                .map { $0.json($0.words(done: done, unneeded: unneeded, because: reason)) })
    }
}
