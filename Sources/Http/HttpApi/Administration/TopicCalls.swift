import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaProtocol
import Security

/// Topics and their partitions.
enum TopicCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint(
                "GET", "/topics",
                query: ["search", "internal", "sort", "descending", "offset", "limit", "activity"]
            ) { .json(try TopicPage($0).json($0)) },
            Endpoint("POST", "/topics") { .json(try create($0), status: 201) },
            Endpoint("GET", "/topics/{topic}") { .json(try describe($0)) },
            Endpoint("DELETE", "/topics/{topic}") { .json(try delete($0)) },
            Endpoint("POST", "/topics/{topic}/delete/preview", changes: false) {
                .json(try previewRemoval($0))
            },
            Endpoint("POST", "/topics/{topic}/partitions") { .json(try addPartitions($0)) },
            Endpoint("POST", "/topics/{topic}/partitions/preview", changes: false) {
                .json(try previewGrowth($0))
            },
            Endpoint("POST", "/topics/{topic}/delete-records") { .json(try deleteRecords($0)) },
            Endpoint("POST", "/topics/{topic}/delete-records/preview", changes: false) {
                .json(try previewDeletion($0))
            },
        ]
    }

    private static let maxPartitions: Int64 = 100_000

    /// Reads the members `partitions` and `replicas`; -1 stands for the broker's default.
    static func size(in body: BodyValue) throws -> (partitions: Int32, replicas: Int16) {
        (
            Int32(try body["partitions"].given?.integer(from: 1, to: maxPartitions) ?? -1),
            Int16(try body["replicas"].given?.integer(from: 1, to: Int64(Int16.max)) ?? -1)
        )
    }

    private static func create(_ call: ApiCall) throws -> JSON {
        let body = try call.object("topic", "partitions", "replicas", "configs", "dryRun")
        let name = try body["topic"].name()
        let (partitions, replicas) = try size(in: body)
        let configs = try body["configs"].given?.entries().map {
            (key: $0, value: try $1.value(ofSetting: $0))
        }
        let pairs: [(String, String)] = (configs ?? []).map { ($0.key, $0.value) }
        if call.broker.image.topics[name] == nil,
            let objection = NewTopics(call.client).idleRetention(
                of: name, size: (partitions, replicas), Dictionary(pairs) { $1 })
        {
            throw ApiError(400, "topic \(name): \(objection)")
        }
        let id = try call.client.createTopic(
            name, partitions: partitions, replicas: replicas, configs: configs ?? [],
            onlyValidating: body["dryRun"].given?.flag() ?? false)
        let warning: String? =
            partitions < 0
            ? call.client.warningOfDefaultSize(of: name, configs: configs?.map(\.key) ?? []) : nil
        return JSON.object([("topic", .string(name)), ("id", .string("\(id)"))])
            .with(warning.map { [("warning", .string($0))] } ?? [])
    }

    private static func describe(_ call: ApiCall) throws -> JSON {
        let name = try call.subject()
        let client = call.client
        let topic = try client.topic(name, fresh: true)
        let summary = TopicSummary(topic)
        try call.hold(rows: summary.partitionCount)
        let operations = try client.operations(onTopic: name)
        let settings =
            operations.contains(.describeConfigs) ? try client.configs(of: .topic(name)) : nil
        let poll = try BrokerPoll(client, topics: [name])
        var description = try TopicDescription(topic, settings: settings, offsets: poll)
        try description.addProgress(by: client)
        let directories: [LogDirectory] =
            call.showsSizes ? poll.directories(holding: summary.partitions) : []
        let (sizes, stored) = (directories.sizes, directories.storedSizes)
        let writes = poll.offsets(.newest, of: summary.partitions).mapValues(\.timestamp).filter {
            $0.value >= 0
        }
        let json = description.json {
            [
                ("bytes", JSON(known: sizes[$0])), ("storedBytes", JSON(known: stored[$0])),
                ("lastWriteMs", JSON(known: writes[$0])),
            ]
        }
        return json.with([
            ("records", JSON(known: description.records)),
            ("bytes", JSON(known: summary.byteCount(in: sizes))),
            ("storedBytes", JSON(known: summary.byteCount(in: stored))),
            ("lastWriteMs", JSON(known: writes.values.max())),
            ("groups", JSON(names: GroupSummary.all(reading: name, by: poll).map(\.listing.id))),
            ("operations", JSON(names: operations.map(\.description))),
        ])
    }

    private static func delete(_ call: ApiCall) throws -> JSON {
        let name = try call.subject()
        let warning = try StorageCalls.withLake(call) {
            $0.filledTables()[name] == nil ? nil : LakeClient.notice(ofDeleted: name)
        }
        try call.client.deleteTopic(name)
        return .object([("topic", .string(name)), ("warning", JSON(warning))])
    }

    private static func previewRemoval(_ call: ApiCall) throws -> JSON {
        let name: String = try call.subject()
        try call.client.require(.delete, onTopics: [name])
        return try call.preview([.deleteTopic(name)])
    }

    private static func addPartitions(_ call: ApiCall) throws -> JSON {
        let name = try call.subject()
        let count = try call.object("partitions")["partitions"].integer(from: 1, to: maxPartitions)
        try call.client.addPartitions(to: name, count: Int32(count))
        let warning = try StorageCalls.withLake(call) { $0.splitWarning(for: name) }
        return .object([("topic", .string(name)), ("warning", JSON(warning))])
    }

    private static func previewGrowth(_ call: ApiCall) throws -> JSON {
        let name: String = try call.subject()
        try call.client.require(.alter, onTopics: [name])
        return try call.preview([.addPartitions(topic: name)])
    }

    /// The offset before which each partition's records are to be deleted.
    private static func deletions(_ call: ApiCall) throws -> [(PartitionName, Offset)] {
        let body = try call.object("before", "value", "partitions", "skipLakeFlush")
        let before = try body["before"].word(["offset", "time", "end"])
        if before == "end" { _ = try body.object(["before", "partitions", "skipLakeFlush"]) }
        let value =
            try before == "end"
            ? 0 : before == "time" ? body["value"].time() : body["value"].integer(from: 0)
        let chosen = try TopicSelection(
            topic: call.subject(), partitions: body["partitions"].given?.ids())
        return try call.partitions([chosen]).map { partition -> (PartitionName, Offset) in
            let found = try call.client.offset(
                before == "time" ? .atOrAfter(value) : .end, topic: partition.topic,
                partition: partition.index)
            guard before == "offset" else { return (partition, found) }
            guard value <= found.rawValue else {
                throw body["value"].invalid("lies after \(found), the end of \(partition)")
            }
            return (partition, Offset(rawValue: value))
        }
    }

    private static func previewDeletion(_ call: ApiCall) throws -> JSON {
        let steps = try deletions(call)
        let broker = call.broker
        let settings = TopicConfigurations(
            broker.image, on: broker.nodeID, given: broker.configuration)
        if let topic = broker.image.topics[try call.subject()] {
            let policy = settings.unthrottled(topic).cleanupPolicy
            guard policy.contains(.delete) || !policy.contains(.compact) else {
                throw ClientError.keptByCompaction(topic.name)
            }
        }
        let before: [Int32: Offset] = Dictionary(steps.map { ($0.index, $1) }) { $1 }
        let loss: Loss? = try call.losses(of: [
            .deleteRecords(topic: call.subject(), before: before)
        ]).first
        return .array(
            try steps.map { partition, _ in
                guard let count = loss?.partitionCounts[partition.index] else {
                    throw ClientError.noLeader(topic: partition.topic, partition: partition.index)
                }
                return partition.json.with([("records", JSON(count))])
            })
    }

    /// Deletes records up to an offset, a time or the end; all partitions are checked before anything is deleted.
    private static func deleteRecords(_ call: ApiCall) throws -> JSON {
        let steps = try deletions(call)
        if try BodyValue(call.body())["skipLakeFlush"].given?.flag() != true {
            try StorageCalls.withLake(call) { try $0.flush(before: steps, orElse: "skipLakeFlush") }
        }
        return .array(
            try steps.map { partition, offset in
                let first = try call.client.deleteRecords(before: offset, of: partition)
                return partition.json.with([("first", JSON(first.rawValue))])
            })
    }
}
