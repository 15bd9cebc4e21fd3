package import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import ServiceToolkit
import Syscalls
package import KafkaMessages
package import SchemaClient
package import SchemaRegistry
package import Telemetry

/// The schema registry: Confluent's REST API on the topic `_schemas`.
///
/// | part | runs on | does |
/// |---|---|---|
/// | ``RegistryReader`` | brokers | answers reads from the ``RegistryCopy`` |
/// | ``CatchUp`` | brokers | brings that copy up to the leader's committed log |
/// | ``ChangeRouter`` | brokers | takes changes to the leader, and has the topic created |
/// | ``ChangeDecider`` | the leader | decides changes and appends their records |
/// | ``SchemaValidator`` | brokers | judges the records of topics that validate |
///
/// None of them exists before the first request.
package final class RegistryService: Service {
    /// The parsed schemas of this broker.
    package let cache: SchemaCache
    private let context: ServiceContext
    private let memory: ServiceAccount
    private let running = Lock<RunningRegistry?>(nil)

    /// Another broker's request is answered within this time, unless the registry stops.
    package static let maxAnswerMs = Change.timeoutMs + 500
    /// A schema of the largest size may double when it is quoted in JSON.
    private static let maxBodyBytes = 2 << 20
    /// How often the copy follows the topic by itself, so that a new id is mostly known before its first record.
    private static let refreshMs: Int64 = 500

    /// The service of every broker: one without a listener for HTTP may still lead `_schemas`.
    package static var factory: ServiceFactory {
        ServiceFactory(metrics: metrics) {
            $0.configuration.roles.isBroker ? RegistryService($0) : nil
        }
    }

    private init(_ context: ServiceContext) {
        self.context = context
        let memory: ServiceAccount = context.memory.openAccount("registry")
        self.memory = memory
        cache = SchemaCache(maxBytes: context.memory.ceiling / 8) { memory.enter($0) }
    }

    deinit { started?.runner.cancelTasks() }

    /// A number that rises with each change of this broker's copy of the registry.
    package var revision: Int { started?.copy.figures.revision ?? 0 }

    private var started: RunningRegistry? { running.withLock { $0 } }

    private func registry(on broker: BrokerCore) -> RunningRegistry {
        if let started { return started }
        let new = RunningRegistry(on: broker, context, cache, memory)
        return running.withLock { running in
            let registry = running ?? new
            running = registry
            return registry
        }
    }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [PeriodicTask(everyMs: Self.refreshMs) { [self] _ in started?.refresh() }]
    }

    package func routes(of broker: BrokerCore) -> [HttpRoute] {
        let route = HttpRoute(of: .registry, below: "/", maxBodyBytes: Self.maxBodyBytes) {
            status, reason in
            HttpAnswer(RegistryResponse.refusal(status: status, reason))
        } answer: { [self] asked, reply in
            guard let type = MediaType.chosen(by: asked.headers) else {
                return reply.send(HttpAnswer(.notAcceptable))
            }
            let request = RegistryRequest(
                method: asked.method, segments: asked.segments, query: asked.query, body: asked.body
            )
            registry(on: broker).answer(request, asked.permissions) {
                var answer = HttpAnswer($0, type: type)
                answer.headers += request.ignoredParameters.map {
                    ("Warning", "299 - \"Strom ignores \($0)\"")
                }
                reply.send(answer)
            }
        }
        return [route]
    }

    /// Gives every schema that was acknowledged before the call, or why that is not possible now.
    ///
    /// `done` is called at most once, on the registry's thread, and must not wait.
    package func schemas(
        on broker: BrokerCore,
        _ done: @escaping @Sendable (Result<RecordSchemas, RegistryResponse>) -> Void
    ) {
        registry(on: broker).schemas(done)
    }

    /// Gives the schemas that this broker has now, which may lack the newest; nil if it has none, or would have to wait.
    package func knownSchemas(on broker: BrokerCore) -> RecordSchemas? {
        let topic = broker.image.topics[SchemasTopic.name]?.id
        guard let copy = started?.copy, copy.useIfFree({ $0.isServable(of: topic) }) == true else {
            return nil
        }
        return copy.recordSchemas
    }

    /// Gives every acknowledged schema at once if this broker leads `_schemas`, and its copy lacks nothing.
    package func currentSchemas(on broker: BrokerCore) -> RecordSchemas? {
        guard let copy = started?.copy, let log = SchemasLog(on: broker),
            let position = copy.useIfFree({ $0.isServable(of: log.topicID) ? $0.position : nil }),
            let page = try? log.page(after: position, leadingSince: log.epoch(for: position)),
            !page.isFirst, position.nextOffset >= page.committedEnd
        else { return nil }
        return copy.recordSchemas
    }

    /// Answers another service as it would a client with these permissions; `done` is called at most once, on any thread.
    package func answer(
        _ request: RegistryRequest, _ permissions: RoutePermissions, on broker: BrokerCore,
        _ done: @escaping @Sendable (RegistryResponse) -> Void
    ) {
        registry(on: broker).answer(request, permissions, done)
    }

    /// Answers the registry of another broker; `done` is called at most once, on any thread.
    package func answer(
        _ request: AskRegistryRequest, on broker: BrokerCore,
        _ done: @escaping @Sendable (AskRegistryResponse) -> Void
    ) {
        switch RegistryOperation(rawValue: request.question) {
        case .page: registry(on: broker).read(request, done)
        case .change: registry(on: broker).decide(request, done)
        case .members: done(OtherRegistries.answer(on: broker))
        case nil: done(AskRegistryResponse(refusing: .invalidRequest))
        }
    }

    /// Returns the validator for the records of topics with schema validation.
    package func validator(on broker: BrokerCore) -> SchemaValidator {
        registry(on: broker).validator
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        let registry = started
        let figures = registry?.copy.figures ?? RegistryCopy.Figures()
        let values = [
            figures.nextOffset, figures.skippedRecords, Int64(registry?.waitingRequests ?? 0),
            registry?.alerts.failedRequests ?? 0,
            Int64(registry?.validator.refusedBatches.value ?? 0),
        ]
        for (metric, value) in zip(Self.metrics, values) {
            page.begin(metric)
            page.sample(value: value)
        }
    }

    package func stop() {
        started?.stop()
    }

    private static let metrics = [
        Metric(
            "strom_registry_offset", .gauge,
            help: "The offset in _schemas up to which this broker has applied the records."),
        Metric(
            "strom_registry_skipped_records_total", .counter,
            help: "Records of _schemas that the registry could not understand."),
        Metric(
            "strom_registry_waiting_requests", .gauge,
            help: "Requests to the schema registry that are not answered yet."),
        Metric(
            "strom_registry_failed_requests_total", .counter,
            help: "Requests that the schema registry has answered with a status of 500 or more."),
        Metric(
            "strom_registry_refused_batches_total", .counter,
            help: "Record batches that did not pass the schema validation of their topic."),
    ]
}

extension HttpAnswer {
    fileprivate init(_ answer: RegistryResponse, type: String = RegistryResponse.type) {
        self.init(answer.status, type: type, answer.body)
    }
}
