import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Scheduling
import SchemaClient
import SchemaRegistry
import ServiceToolkit
import Syscalls
import Telemetry

/// The parts of a broker's registry, which exist from its first request on, and the limit on requests that wait.
final class RunningRegistry: Sendable {
    let runner: ServiceRunner
    let copy: RegistryCopy
    let alerts: RegistryAlerts
    let validator: SchemaValidator
    private let catchUp: CatchUp
    private let reader: RegistryReader
    private let decider: ChangeDecider
    private let router: ChangeRouter
    private let memory: ServiceAccount
    private let waiting = Lock((requests: 0, bytes: 0))

    /// These bound the memory of requests that pile up while `_schemas` has no leader.
    private static let maxRequests = 1024
    private static let maxBytes = 32 << 20
    private static let busy = RegistryResponse(
        error: 503, "Too many requests wait for the registry")
    private static let readOnly = RegistryResponse(
        error: 40301,
        "With strom.api.read.only this registry deletes nothing and keeps its settings; "
            + "use a broker without that setting")
    private static let liftsMask = RegistryResponse(
        error: 42205,
        "A permanent deletion, an import or an alias could lift a mask of strom.api.masked.fields; "
            + "use a broker without that setting")

    init(
        on broker: BrokerCore, _ context: ServiceContext, _ cache: SchemaCache,
        _ memory: ServiceAccount
    ) {
        self.memory = memory
        runner = ServiceRunner(
            on: broker,
            queue: WorkQueue(name: "strom-registry", .serial, execution: context.execution))
        copy = RegistryCopy(clusterID: broker.image.clusterID, cache, memory, context.log)
        alerts = RegistryAlerts(context.alerts, context.log)
        catchUp = CatchUp(copy, runner)
        validator = SchemaValidator(copy, catchUp, runner, alerts, context, memory)
        reader = RegistryReader(
            runner: runner, copy: copy, catchUp: catchUp,
            lists: WorkQueue(name: "strom-lists", .serial, execution: context.execution))
        decider = ChangeDecider(copy, runner, alerts, maxBytes: context.memory.ceiling / 2)
        router = ChangeRouter(runner: runner, copy: copy, catchUp: catchUp, decider: decider)
    }

    var waitingRequests: Int { waiting.withLock { $0.requests } }

    func stop() {
        validator.stop()
        runner.stop()
        reader.lists.stop()
    }

    /// Follows the topic, so that schemas by id need not wait for the leader.
    func refresh() {
        let log = SchemasLog(on: runner.broker)
        alerts.review(at: runner.now, topicProblem: log?.topicProblem)
        if log != nil || copy.figures.hasTopic { catchUp.refresh() }
    }

    /// Answers a client, on any thread.
    func answer(
        _ request: RegistryRequest, _ permissions: RoutePermissions,
        _ done: @escaping @Sendable (RegistryResponse) -> Void
    ) {
        let request: RegistryRequest = request.sharingSubjects(in: runner.broker.image)
        var granted: [Change.RequiredPermission: Bool] = [:]
        for permission in request.permissions {
            guard Change.RequiredPermission(permission).isGranted(by: permissions) else {
                return done(.forbidden(permission))
            }
            granted[Change.RequiredPermission(permission)] = true
        }
        if request.mayChange {
            let settings: AdminConfiguration = runner.broker.configuration.admin
            if settings.isReadOnly, !request.isRegistration { return done(Self.readOnly) }
            if settings.masksRelyOnSchemas, request.mayRewriteHistory {
                return done(Self.liftsMask)
            }
        }
        if let answer = reader.answerAtOnce(request, permissions) { return done(answer) }
        let bytes = request.body.count
        let now = runner.now
        guard admit(bytes) else {
            alerts.note(Self.busy, at: now)
            return done(Self.busy)
        }
        let change = Change(
            request: request, permissions: granted, time: runner.next(Change.timeoutMs))
        runner.startHere { [self] in
            let answer: RegistryResponse
            if request.mayChange {
                try await runner.yield()
                answer = try await router.route(change, permissions)
            } else {
                answer = try await reader.answer(request, permissions)
            }
            release(bytes)
            alerts.note(answer, at: now)
            done(answer)
        }
    }

    /// Catches up once, for another service.
    func schemas(_ done: @escaping @Sendable (Result<RecordSchemas, RegistryResponse>) -> Void) {
        catchUp.then { [copy] failure in
            done(failure.map { .failure($0.cause) } ?? .success(copy.recordSchemas))
        }
    }

    /// Decides a change that another broker has forwarded.
    func decide(
        _ request: AskRegistryRequest, _ done: @escaping @Sendable (AskRegistryResponse) -> Void
    ) {
        let change = Change(request, at: runner.now)
        let bytes = request.body.count
        guard admit(bytes) else { return done(Change.Outcome.answered(Self.busy).response) }
        runner.start { [self] in
            let outcome = try await decider.decide(change)
            release(bytes)
            done(outcome.response)
        }
    }

    /// Reads the log for another broker.
    ///
    /// It needs no limit on waiting requests, because a connection asks for one page at a time.
    func read(
        _ request: AskRegistryRequest, _ done: @escaping @Sendable (AskRegistryResponse) -> Void
    ) {
        runner.run { [runner] in
            do throws(RegistryFailure) {
                guard let log = SchemasLog(on: runner.broker) else { throw .noLeader }
                let response: AskRegistryResponse = .init(
                    page: try log.page(
                        after: request.position,
                        leadingSince: LeaderEpoch(rawValue: request.leaderEpoch)))
                done(response)
            } catch {
                done(
                    AskRegistryResponse(
                        refusing: error.isRetriable ? .notLeaderOrFollower : .kafkaStorageError))
            }
        }
    }

    private func admit(_ bytes: Int) -> Bool {
        let isAdmitted = waiting.withLock { waiting in
            guard waiting.requests < Self.maxRequests, waiting.bytes < Self.maxBytes else {
                return false
            }
            waiting = (waiting.requests + 1, waiting.bytes + bytes)
            return true
        }
        if isAdmitted { memory.enter(bytes) }
        return isAdmitted
    }

    private func release(_ bytes: Int) {
        waiting.withLock { $0 = ($0.requests - 1, $0.bytes - bytes) }
        memory.enter(-bytes)
    }
}
