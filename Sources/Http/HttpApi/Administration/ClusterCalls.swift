import Administration
import ClusterBroker
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security

/// The cluster, its quorum and its brokers.
enum ClusterCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("GET", "/cluster") { .json(try status($0)) },
            Endpoint("GET", "/cluster/quorum") { .json(try quorum($0)) },
            Endpoint("GET", "/cluster/features") { .json(try features($0)) },
            Endpoint("POST", "/cluster/elections") { .json(try elect($0)) },
            Endpoint("GET", "/brokers") { .json(try brokers($0)) },
            Endpoint("GET", "/brokers/{broker}/directories") { .json(try directories($0)) },
            Endpoint("GET", "/brokers/{broker}/partitions") { .json(try partitions($0)) },
        ]
    }

    private static func status(_ call: ApiCall) throws -> JSON {
        let overview = try ClusterInspector(by: call.client).overview(
            showsSettings: call.showsSettings)
        let address = SessionCalls.bootstrap(call)
        let options = address.isEmpty ? "" : " -b \(address.shellWord)"
        var suggestions =
            overview.deadAddress(of: call.broker.nodeID) + overview.suggestions(options: options)
        // Throttles are not polled if a node is unreachable, because the overview has already waited for it once.
        if overview.moving.isEmpty, overview.leader != nil,
            call.request.permissions.showsOnCluster(.describeConfigs),
            !overview.nodes.contains(where: { $0.state == .unreachable }),
            let throttles = ThrottleReport(by: try BrokerPoll(call.client, topics: [])),
            let leftover = throttles.leftover(advice: MoveCalls.throttleAdvice)
        {
            suggestions.insert(leftover, at: 0)
        }
        let topics = overview.topics.filter { !$0.isInternal }
        let counts: [(String, Int)] = [
            ("topics", topics.count), ("partitions", topics.map(\.partitionCount).reduce(0, +)),
            ("offlinePartitions", overview.topics.map(\.offline).reduce(0, +)),
            ("underReplicatedPartitions", overview.topics.map(\.underReplicated).reduce(0, +)),
        ]
        return overview.json(
            problems: overview.problems(options: options).map(\.detailedJSON),
            suggestions: suggestions.map(\.detailedJSON)
        )
        .with(counts.map { ($0, JSON($1)) })
        .with([("hiddenTopics", .bool(!call.showsAllTopics))])
    }

    private static func quorum(_ call: ApiCall) throws -> JSON {
        let (quorum, nodes) = try call.client.retrying(atMostMs: ClusterInspector.maxElectionWaitMs)
        {
            () throws(ClientError) in try call.client.quorumWithNodes()
        }
        return QuorumReport(quorum, nodes).json
    }

    private static func features(_ call: ApiCall) throws -> JSON {
        .array(try call.client.features().map(\.json))
    }

    private static func elect(_ call: ApiCall) throws -> JSON {
        let chosen = try call.object("topics")["topics"].given?.selections()
        return try call.client.electLeaders(of: chosen.map(call.partitions), unclean: false)
            .json(done: "elected", unneeded: .electionNotNeeded, because: "already the leader")
    }

    private static func brokers(_ call: ApiCall) throws -> JSON {
        let poll = try BrokerPoll(call.client, topics: nil)
        let partitions = poll.topics.flatMap(\.partitions)
        try call.hold(rows: partitions.count)
        let directories = call.showsSizes ? poll.directories(holding: nil) : []
        let brokers = try call.client.cluster().brokers.sorted { $0.brokerId < $1.brokerId }
        return .array(
            brokers.map { broker in
                let id = broker.brokerId
                let own = directories.filter { $0.broker == id && $0.error == .none }
                func sum(_ counts: [Int64?]) -> JSON {
                    JSON(known: own.isEmpty ? nil : counts.total)
                }
                // The directories also have the topics that the caller may not see.
                let held = max(
                    partitions.count { $0.replicaNodes.contains(id) },
                    Set(own.flatMap(\.replicas).map(\.partition)).count)
                let led = partitions.count { $0.leaderId == id }
                return .object([
                    ("broker", JSON(id)), ("host", .string(broker.host)),
                    ("port", JSON(broker.port)),
                    ("rack", JSON(broker.rack)), ("fenced", .bool(broker.isFenced)),
                    ("partitions", JSON(held)), ("leaders", JSON(led)),
                    ("bytes", sum(own.flatMap(\.replicas).map { $0.byteCount })),
                    ("totalBytes", sum(own.map(\.totalBytes))),
                    ("usableBytes", sum(own.map(\.usableBytes))),
                ])
            })
    }

    private static func directories(_ call: ApiCall) throws -> JSON {
        let directories = try call.client.logDirectories(of: [runningBroker(call)])
        try call.hold(rows: directories.reduce(0) { $0 + $1.replicas.count })
        return .array(
            directories.map { $0.json(with: $0.replicas.sorted { $0.partition < $1.partition }) })
    }

    /// The partitions with a replica on a broker, from the metadata alone, so that the broker may be down.
    private static func partitions(_ call: ApiCall) throws -> JSON {
        let id = try broker(call).brokerId
        let topics: [MetadataResponse.Topics] = try call.client.metadata(of: nil).topics
        try call.hold(
            rows: topics.reduce(0) { $0 + $1.partitions.count { $0.replicaNodes.contains(id) } })
        var rows: [JSON] = []
        for topic in topics {
            for partition in topic.partitions where partition.replicaNodes.contains(id) {
                rows.append(
                    PartitionName(topic.name ?? "", partition.partitionIndex).json.with([
                        ("leader", partition.leaderId < 0 ? .null : JSON(partition.leaderId)),
                        ("replicas", JSON(ids: partition.replicaNodes)),
                        ("inSync", JSON(ids: partition.isrNodes)),
                    ]))
            }
        }
        return .array(rows)
    }

    private static func broker(_ call: ApiCall) throws -> DescribeClusterResponse.Brokers {
        let name = try call.subject()
        guard
            let broker = try call.client.cluster().brokers.first(where: {
                $0.brokerId == Int32(name)
            })
        else {
            throw ApiError(
                404, "there is no broker \(name)", advice: "GET /api/v1/brokers lists them.")
        }
        return broker
    }

    /// Returns the broker in the path, or fails at once if it is unknown or fenced, since a client would wait for it.
    static func runningBroker(_ call: ApiCall) throws -> Int32 {
        let broker = try broker(call)
        guard !broker.isFenced else {
            throw ApiError(
                503, "broker \(broker.brokerId) does not serve clients",
                advice: "GET /api/v1/cluster says why.")
        }
        return broker.brokerId
    }
}
