import Administration
import ClusterBroker
import ClusterMetadata
import Encoding
import KafkaClient
import KafkaProtocol

/// Groups and their offsets.
enum GroupCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("GET", "/groups", query: ["topic"]) { .json(try list($0)) },
            Endpoint("GET", "/groups/{group}", query: ["name"]) { .json(try describe($0)) },
            Endpoint("DELETE", "/groups/{group}", query: ["name"]) { .json(try delete($0)) },
            Endpoint("POST", "/groups/{group}/reset/preview", query: ["name"], changes: false) {
                .json(try reset($0, executes: false))
            },
            Endpoint("POST", "/groups/{group}/reset", query: ["name"]) {
                .json(try reset($0, executes: true))
            },
            Endpoint("GET", "/groups/{group}/offsets", query: ["name"]) { .json(try offsets($0)) },
            Endpoint("POST", "/groups/{group}/offsets", query: ["name"], pool: .writes) {
                .json(try commit($0))
            },
            Endpoint("POST", "/groups/{group}/delete-offsets", query: ["name"]) {
                .json(try deleteOffsets($0, executes: true))
            },
            Endpoint(
                "POST", "/groups/{group}/delete-offsets/preview", query: ["name"], changes: false
            ) {
                .json(try deleteOffsets($0, executes: false))
            },
        ]
    }

    private static func list(_ call: ApiCall) throws -> JSON {
        let poll = try BrokerPoll(call.client, topics: [])
        let groups = GroupSummary.all(reading: call.query.text("topic"), by: poll)
        let topics = Array(Set(groups.flatMap(\.topics)))
        try poll.findLeaders(of: topics)
        try call.hold(rows: groups.count + topics.flatMap(poll.partitions).count)
        return poll.list("groups", try GroupSummary.json(of: groups, by: poll))
    }

    private static func describe(_ call: ApiCall) throws -> JSON {
        try GroupReport(polling: call.subject(), by: call.client).json
    }

    private static func delete(_ call: ApiCall) throws -> JSON {
        let name = try call.subject()
        do {
            try call.client.deleteGroup(name)
        } catch ClientError.refused(.nonEmptyGroup, _, _) {
            throw ApiError(409, because: .hasMembers(name))
        }
        return .object([("group", .string(name))])
    }

    private static func reset(_ call: ApiCall, executes: Bool) throws -> JSON {
        let name = try call.subject()
        let body = try call.object("to", "value", "topics")
        let target = try target(of: body)
        let chosen = try body["topics"].given?.selections()
        let reset = try OffsetReset(of: name, mayBeNew: chosen != nil, by: call.client)
        if executes, reset.hasMembers { throw ApiError(409, because: .hasMembers(name)) }
        let partitions = try chosen.map(call.partitions) ?? reset.partitions
        try call.hold(rows: partitions.count)
        let steps = try partitions.compactMap { try reset.step(of: $0, to: target) }
        guard !steps.isEmpty else {
            throw ApiError(
                409, "group \(name) has no committed offset to reset",
                advice: "Name the topics, and reset them to earliest or latest.")
        }
        if executes { try ApiError.failing(with: 409) { try reset.commit(steps) } }
        return JSON.object([
            ("group", .string(name)), ("executed", .bool(executes)),
            ("hasMembers", .bool(reset.hasMembers)),
            ("partitions", .array(steps.map { $0.json.with([("end", JSON($0.end))]) })),
        ]).with(executes ? [] : [("losses", try call.preview([.resetOffsets(group: name, steps)]))])
    }

    private static func target(of body: BodyValue) throws -> ResetTarget {
        switch try body["to"].word(["earliest", "latest", "time", "offset", "shift"]) {
        case "time": return .time(try body["value"].time())
        case "offset": return .offset(try body["value"].integer(from: 0))
        case "shift": return .shift(try body["value"].integer(from: .min))
        case let word:
            _ = try body.object(["to", "topics"])
            return word == "earliest" ? .earliest : .latest
        }
    }

    private static func offsets(_ call: ApiCall) throws -> JSON {
        let offsets: [CommittedOffset] = try call.client.committedOffsets(of: call.subject())
        try call.hold(rows: offsets.count)
        let entries: [JSON] = offsets.map {
            $0.place.json.with([
                ("offset", JSON($0.offset.rawValue)), ("metadata", .string($0.metadata)),
            ])
        }
        return .object([("offsets", .array(entries))])
    }

    /// Commits as a consumer does that has assigned its partitions itself.
    private static func commit(_ call: ApiCall) throws -> JSON {
        let name: String = try call.subject()
        let offsets: [CommittedOffset] = try call.object("offsets")["offsets"].items().map {
            let item: BodyValue = try $0.object(["topic", "partition", "offset", "metadata"])
            return try CommittedOffset(
                topic: item["topic"].name(), partition: item["partition"].id(),
                offset: Offset(rawValue: item["offset"].integer(from: 0)),
                metadata: item["metadata"].given?.text() ?? "")
        }
        // A broker takes the commits of Strom's own clients for those of a mirror.
        let image: MetadataImage = call.broker.image
        for topic in offsets.compactMap({ image.topics[$0.topic] }) {
            if let closure = image.closure(ofGroupsIn: topic.id) {
                throw ApiError(closure.phase == .closed ? 503 : 409, closure.sentence)
            }
        }
        try call.client.commit(offsets, for: name)
        return .object([("group", .string(name))])
    }

    private static func deleteOffsets(_ call: ApiCall, executes: Bool) throws -> JSON {
        let chosen = try call.object("topics")["topics"].given?.selections()
        let group = try call.client.describeGroup(call.subject())
        let wanted = try chosen.map { Set(try call.partitions($0)) }
        let offsets = try call.client.committedOffsets(of: group.id, isShare: group.isShare).filter
        {
            wanted?.contains($0.place) ?? true
        }
        guard executes else { return try call.preview([.deleteOffsets(group: group.id, offsets)]) }
        if !offsets.isEmpty {
            try call.client.deleteOffsets(offsets, of: group.id, isShare: group.isShare)
        }
        return .array(offsets.map(\.place.json))
    }
}
