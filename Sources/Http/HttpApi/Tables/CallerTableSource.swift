import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Fields
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedService
import KeyedTables
import LakeColumns
import LakeService
import SchemaClient
import SchemaFormats
import SchemaRegistry
import SchemaService
import ServiceToolkit
import Spooling
import Syscalls
import TableReading

/// Lets a `TableReader` read a topic through the Kafka client of a call, and through this broker's services.
class CallerTableSource: TableSource {
    private let call: ApiCall
    private let topic: TopicImage
    private let keyed: KeyedTopics
    let masks: [[String]]

    init(of topic: TopicImage, for call: ApiCall) throws {
        guard let keyed = call.broker.service(KeyedTopics.self) else { throw ApiError.stopping }
        self.keyed = keyed
        self.topic = topic
        self.call = call
        masks = try call.masks(of: topic.name)
    }

    var caller: any TableCaller { call }
    var wallTime: Timestamp { call.broker.wallTime }
    var inputName: String? { call.broker.image.input(of: topic.name)?.name }
    var pauseOfRows: String? { call.broker.jobs.pauseOfRows(in: topic, call.broker.image) }
    var columns: ColumnsCache { call.columns }
    var plans: PlanPool { keyed.plans }
    var scans: ScanCache { keyed.workspace.scans }
    var comparisonBytes: Int { keyed.workspace.comparisonBytes }

    /// The listener between brokers is named only if there is no other.
    var listeners: [JSON] {
        let broker: BrokerCore = call.broker
        let all = Dictionary(
            grouping: broker.image.brokers.values.sorted { $0.id < $1.id }.flatMap(\.endpoints),
            by: \.name)
        return all.sorted { $0.key < $1.key }.filter {
            all.count == 1 || $0.key != broker.configuration.brokerListenerName
        }.map { name, endpoints in
            let security: String? = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"].dropFirst(
                max(0, Int(endpoints[0].securityProtocol))
            ).first
            let brokers: [JSON] = endpoints.map {
                .object([("host", .string($0.host)), ("port", JSON($0.port))])
            }
            return .object([
                ("name", .string(name)), ("securityProtocol", JSON(security)),
                ("brokers", .array(brokers)),
            ])
        }
    }

    func newSpool() -> Spool { keyed.workspace.newSpool(for: call.user) }

    func leaders() throws -> any TableLeaders { try TopicLeaders(of: topic.name, by: call.client) }

    func topicID() throws -> Uuid { try call.client.layout(of: topic.name).id }

    /// It asks for the moved keys of rescalings too, because the reader passes over those that it knows of.
    func fetch(
        _ partition: Int32, from offset: Offset, maxBytes: Int, maxWaitMs: Int32,
        reusing spare: SpareFrame?, passing: PassedTransactions?, admits: @escaping (Int) -> Bool
    ) throws -> FetchedRecords {
        try call.client.fetch(
            topic: topic.name, partition: partition, from: offset, maxWaitMs: maxWaitMs,
            maxBytes: Int32(maxBytes), isolation: .readCommitted, knownPartitionCount: 1,
            reusing: spare,
            passing: passing?.transactions ?? [], admits: admits)
    }

    func suspend(
        fetching partition: Int32, from offset: Offset, maxBytes: Int, maxWaitMs: Int32,
        resume: @escaping (PendingFetch) throws -> PartitionPage
    ) throws {
        guard call.beginPoll() else { return }
        let posted: PostedRequest<FetchRequest> = try call.client.postFetch(
            topic: topic.name, partition: partition, from: offset, maxWaitMs: maxWaitMs,
            maxBytes: Int32(maxBytes), isolation: .readCommitted, knownPartitionCount: 1)
        throw LongPoll(
            descriptor: posted.descriptor,
            deadline: Instant.now().advanced(byMilliseconds: Int64(maxWaitMs) + 1000)
        ) { [call] in HttpAnswer(try resume { try call.client.finish(posted, admits: $0) }) }
    }

    func sharedEnd(of partition: Int32, before end: Offset, in version: LogVersion) throws -> Offset
    {
        try call.client.restart(from: end, of: version, in: PartitionName(topic.name, partition))
    }

    private func name(of partition: Int32) -> String { "partition \(partition) of \(topic.name)" }

    func describe(_ partition: Int32, withWrites: Bool) throws -> DescribeTableResponse.Partitions {
        let request: DescribeTableRequest = .init(
            topic: topic.name, asksForWrites: withWrites, onlyPartition: partition)
        return try call.client.withLeader(of: partition, topic: request.topic) {
            broker, _ throws(ClientError) in
            let response: DescribeTableResponse = try broker.ask(request)
            try call.client.check(response.errorCode, name(of: partition), response.errorMessage)
            guard let own = response.partitions.first(where: { $0.index == partition }) else {
                throw .refused(.notLeaderOrFollower, subject: name(of: partition), message: nil)
            }
            return own
        }
    }

    func describe(at leader: Int32, withWrites: Bool) throws -> DescribeTableResponse {
        let request: DescribeTableRequest = .init(topic: topic.name, asksForWrites: withWrites)
        let response: DescribeTableResponse = try call.client.ask(request, of: .broker(leader))
        try call.client.check(response.errorCode, "topic \(topic.name)", response.errorMessage)
        return response
    }

    func ask(_ request: LookUpKeysRequest, in partition: Int32) throws -> LookUpKeysResponse {
        try call.client.withLeader(
            of: partition, topic: request.topic
        ) { broker, _ throws(ClientError) in
            let response: LookUpKeysResponse = try broker.ask(request)
            if response.errorCode == ErrorCode.notLeaderOrFollower.rawValue {
                try call.client.check(response.errorCode, name(of: partition), nil)
            }
            return response
        }
    }

    func askLeaders(_ request: LookUpKeysRequest, partitioner: KeyPartitioner?) throws
        -> [LookUpKeysResponse]
    {
        try KeyCalls.ask(request, for: call, partitioner: partitioner)
    }

    func snapshot(of table: LakeTable, isImpatient: Bool) throws -> (any LakeSnapshot)? {
        try call.broker.service(LakeService.self)?.snapshot(
            of: table, on: call.broker, isImpatient: isImpatient)
    }

    func registry(mayLag: Bool) throws -> (schemas: RecordSchemas, revision: Int) {
        let service: RegistryService? = call.broker.service(RegistryService.self)
        let known: RecordSchemas? = mayLag ? service?.knownSchemas(on: call.broker) : nil
        return (try known ?? currentSchemas(), service?.revision ?? 0)
    }

    func currentSchemas() throws -> RecordSchemas {
        if let known = call.broker.service(RegistryService.self)?.currentSchemas(on: call.broker) {
            return known
        }
        try call.requireThread()
        guard
            case .success(let registry)? = call.answerOfRegistry({ $0.schemas(on: call.broker, $1) }
            )
        else {
            throw ApiError(
                503, "the schema registry is not available",
                advice: "GET /api/v1/cluster shows what is wrong.")
        }
        return registry
    }

    func connect(
        _ supplier: SubjectSupplier, for part: RecordPart, to registry: RecordSchemas, mapping: Int
    ) {
        supplier.use(registry, for: part, of: topic, mapping: mapping, on: call.broker)
    }

    func lineages(ofSchemas ids: [Int32], _ schemas: PartSchemas) throws -> [[CompiledSchema]]? {
        let masked: MaskedSchemas = MaskedSchemas(of: topic.name, call)
        var all: [[CompiledSchema]] = []
        for id in ids {
            guard let own = try masked.lineages(of: .id(id), schemas) else { return nil }
            all += own
        }
        return all
    }

    /// The caller, whose permissions an examination of all keys may need.
    private var reader: DivergenceMonitor.Reader { (call.request.principal, call.request.address) }

    func note(_ notes: KeyStatistics) { keyed.watch.take(notes, of: topic.id) }

    func warningOfKeys(recounts: Bool) -> String? {
        keyed.watch.warning(of: topic, on: call.broker, for: reader, recounts: recounts)
    }

    func keyForms(needsAudit: Bool, sample: () throws -> Void) throws -> (
        forms: KeyForms, isComplete: Bool
    ) {
        try keyed.watch.forms(
            of: topic, on: call.broker, for: reader, isNeeded: needsAudit, sample: sample)
    }
}

extension TableReader {
    /// Opens the topic that a call's path names, with the parameters of its query.
    init(for call: ApiCall) throws {
        let given: QueryParameters = call.query
        var query: RowQuery = try RowQuery(
            columns: given.text("columns"), filter: given.text("filter"),
            badRecords: given.choice("badRecords", of: RowQuery.BadRecords.allCases, \.rawValue),
            twins: given.text("twins"))
        query.showsVariants = try given.word("variants", of: ["binary", "json"]) == "json"
        let limit: Int64? = try given.integer("limit", in: 0...Int64.max)
        if try given.word("format", of: ["arrow", "json"]) == "json" {
            query.format = .json(limit: Int(limit ?? .max))
        } else if limit != nil {
            throw ApiError(400, "limit needs format=json")
        }
        try self.init(
            of: call.parameters[0], query, readsPartition: call.parameters.count > 1, for: call)
    }

    /// Opens a topic, or what is `proposed` for it; READ on the topic suffices, as it does for its lake table.
    init(
        of name: String, _ query: RowQuery, readsPartition: Bool = false,
        as proposed: ProposedTable? = nil, for call: ApiCall
    ) throws {
        try call.requireRead(of: name)
        let image: MetadataImage = call.broker.image
        guard let topic = proposed?.topic ?? image.topics[name] else {
            throw ClientError.noSuchTopic(name)
        }
        let overrides: [String: String] = proposed?.overrides ?? image.overrides(of: .topic(name))
        let settings: LakeTableConfiguration = topic.definition.rows
        let lakeTable: LakeTable? = image.lakeTables[topic: topic.id].flatMap {
            $0.state == .dropped || $0.pointer.version == 0 ? nil : $0
        }
        let source: CallerTableSource =
            try proposed.map { try ProposedTableSource(of: $0, for: call) }
            ?? CallerTableSource(of: topic, for: call)
        var configuration: TopicConfiguration =
            proposed?.configuration(call) ?? call.broker.configuration(of: topic)
        // A write that comes before the table's mark must keep the columns that it lacks too.
        if image.hasUnmarkedTables, topic.mayBeUnmarkedTable, configuration.isKeyed {
            configuration.definition.isCreatedTable = try UnmarkedTables.hasGeneratedSchema(
                name, in: source.currentSchemas())
        }
        try self.init(
            of: (
                topic, overrides, configuration,
                ColumnModes(key: settings.key, value: settings.value), lakeTable,
                image.joinsColumns || configuration.definition.lake == nil
            ), query, topicID: call.query.text("topicId"), readsPartition: readsPartition,
            from: source)
    }
}

extension ApiCall: TableCaller {
    var user: String { request.user }
}

extension TopicLeaders: TableLeaders {
    package func require(_ partition: Int32) throws { try check(partition) }
}

extension TableSnapshot: LakeSnapshot {}
