import Administration
import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import ServiceMessages
import Syscalls

/// Ends a table: it deletes the topic, then the subjects, and then the lake table.
///
/// The initializer throws for all that would stop a later step. Each step passes over what is gone, so a repeated drop
/// finishes an interrupted one.
struct TableDrop {
    /// What has been deleted.
    struct Outcome {
        var topics: [String] = []
        var subjects: [String] = []
        var lakeTables: [String] = []
        var warning: String?

        var isEmpty: Bool { topics.isEmpty && subjects.isEmpty && lakeTables.isEmpty }
    }

    private let name: String
    private let call: ApiCall
    /// Nil if the topic is gone.
    private let topicID: Uuid?
    /// The topic whose lake table is meant.
    private let ownerID: Uuid?
    private let subjects: TableSubjects

    /// With an `id`, it throws 410 if another topic has the name.
    init(of name: String, id: Uuid?, _ call: ApiCall) throws {
        self.name = name
        self.call = call
        try call.require(.delete, onTopic: name)
        guard name != SchemasTopic.name, !TopicName.isInternal(name) else {
            throw ApiError(400, "\(name) is a topic of the brokers, and no table")
        }
        // A table's topic is older than its versions, so no version that is seen here belongs to a topic that is not.
        subjects = try TableSubjects(of: name, call)
        topicID = try call.idOfTopic(name)
        guard id == nil || topicID == nil || id == topicID else {
            throw ApiError(410, "topic \(name) was deleted and created again")
        }
        let image: MetadataImage = call.broker.image
        if let table = image.mergedTable(of: name) {
            throw ApiError(
                400, "\(name) is the input of the merged table \(table), and goes with it",
                advice: "`strom table drop \(table)` deletes both.")
        }
        if let refusal = image.protection(ofTopic: name) { throw ApiError(400, refusal.message) }
        try subjects.checkDeletion()
        let left: LakeTable? = image.lakeTables.named(name).flatMap {
            $0.topicName == name && $0.history == nil && !$0.hadNamesake ? $0 : nil
        }
        ownerID = topicID ?? id ?? left?.topicID
    }

    @discardableResult
    func run(withLake: Bool, isDryRun: Bool = false) throws -> Outcome {
        var outcome: Outcome = Outcome(subjects: subjects.names)
        if topicID != nil {
            outcome.topics = [name] + [call.broker.image.input(of: name)?.name].compactMap { $0 }
        }
        if let topicID, !isDryRun {
            try call.client.deleteTopic(name, id: topicID)
            // The deletion flushes the lake table, which may get its first commit only then.
            try call.awaitImage { $0.topics[topicID] == nil }
        }
        if !isDryRun { try subjects.delete() }
        for table in call.broker.image.lakeTables.all
        where table.topicID == ownerID && table.state != .dropped {
            guard withLake else {
                outcome.warning = LakeClient.notice(ofDeleted: table.name)
                continue
            }
            if !isDryRun {
                _ = try StorageCalls.withLake(call) { try $0.ask(.drop, about: table.name) }
            }
            outcome.lakeTables.append(table.name)
        }
        return outcome
    }
}

extension ApiCall {
    /// Returns the id that a topic has now; nil if there is no such topic.
    func idOfTopic(_ name: String) throws -> Uuid? {
        do throws(ClientError) { return try client.topic(name, fresh: true).topicId } catch {
            guard case .noSuchTopic = error else { throw error }
            return nil
        }
    }

    /// Waits until this broker has heard of a change that the controller has confirmed.
    func awaitImage(_ hasChange: (MetadataImage) -> Bool) throws {
        let deadline: Instant = Instant.now().advanced(
            byMilliseconds: Int64(client.answerTimeoutMs))
        while !hasChange(broker.image) {
            guard !workers.isStopping else { throw ApiError.stopping }
            guard Instant.now() < deadline else {
                throw ApiError(503, "this broker lags behind the controller", advice: "Try again.")
            }
            Thread.sleep(milliseconds: 5)
        }
    }
}
