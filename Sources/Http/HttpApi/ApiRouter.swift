package import ClusterBroker
import Configuration
import KafkaClient
import KafkaProtocol
import ServiceToolkit
import Syscalls
import TableReading
package import Security
package import Telemetry

/// The HTTP API and the console of a broker.
///
/// Each call becomes requests of Kafka's protocol with the caller's principal, so ACLs, quotas, validation and the audit
/// log apply as they do to any client.
///
/// The listener passes a request to one of ``routes``. The router finds its ``Endpoint`` and runs it on a thread of
/// ``ApiWorkers``, with an ``ApiCall`` that holds the request and a client from the ``ClientPool``. Whatever the
/// endpoint throws becomes an ``ApiError``.
package final class ApiRouter: Sendable {
    /// Ends a user's token on all brokers, and returns whether it has; it may block.
    package typealias Revoke = @Sendable (_ token: String, Principal) -> Bool

    private let broker: BrokerCore
    private let access: ApiTransport
    private let connect: @Sendable (Caller) -> KafkaClient
    private let lags: LagSampler = LagSampler()
    private let throttles: ThrottleWatch
    private let log: Log
    private let endpoints: EndpointTable
    private let memory: ApiMemory
    private let workers: ApiWorkers
    private let columns: ColumnsCache
    private let hashes: HashCache = HashCache()
    private let clients: ClientPool = ClientPool()
    private let pauses: QuotaPauses = QuotaPauses()

    /// A call with the client that it has borrowed; only one thread at a time uses it.
    private struct Running: @unchecked Sendable {
        let endpoint: Endpoint
        let call: ApiCall
        let lease: ClientPool.Lease
        let done: @Sendable (Result<HttpAnswer, any Error>) -> Void
    }

    /// The limit of a body, which is kept in memory whole.
    private static let maxBodyBytes: Int = 16 << 20

    /// Creates the router, or returns nil unless the node is a broker with `api` in `strom.admin.services`.
    ///
    /// `slots` is the number of API requests that the listener lets wait at a time.
    package init?(
        _ broker: BrokerCore, _ access: ApiTransport, slots: Int, version: String, log: Log,
        revoke: @escaping Revoke
    ) {
        let settings = broker.configuration
        guard settings.roles.isBroker, settings.admin.services.contains(.api) else { return nil }
        self.broker = broker
        self.access = access
        self.log = log
        let connect: @Sendable (Caller) -> KafkaClient = {
            CallerDialer(caller: $0, broker: broker, access: access, version: version).client()
        }
        self.connect = connect
        lags.start(broker, connect: connect)
        throttles = ThrottleWatch(connect: connect)
        endpoints = EndpointTable(
            Endpoint.all(version: version, revoke: revoke, lags: lags, watch: throttles))
        workers = ApiWorkers(slots: slots)
        memory = ApiMemory(broker.memory)
        columns = ColumnsCache(broker.memory.openAccount("columns"))
    }

    /// The routes to add to the admin listener.
    package var routes: [HttpRoute] {
        [
            route(below: "/api/v1/login", login: .tradedForToken), route(below: "/api"),
            route(below: "/topics"), route(below: "/v3"), ConsoleFiles.route,
        ]
    }

    /// Ends the calls, while the listener can still send their answers.
    package func stop() {
        lags.stop()
        throttles.stop()
        workers.stop()
    }

    private func route(below prefix: String, login: HttpRoute.Login = .usual) -> HttpRoute {
        let isProxyRoute = !prefix.hasPrefix("/api")
        let refusal: @Sendable (ApiError) -> HttpAnswer = { error in
            let json = isProxyRoute ? ProxyError(error.status, error.message).json : error.json
            var answer = HttpAnswer.json(json, status: error.status)
            answer.headers = error.headers
            return answer.guarded
        }
        return HttpRoute(
            of: .api, below: prefix, login: login,
            maxBodyBytes: login == .usual ? Self.maxBodyBytes : 1024,
            refusal: { refusal(ApiError($0, $1)) }
        ) { [self] request, reply in
            do throws(ApiError) {
                let (endpoint, parameters) = try endpoints.endpoint(
                    for: request, isReadOnly: broker.configuration.admin.isReadOnly)
                if endpoint.isQuick, let answer = try runAtOnce(endpoint, request, parameters) {
                    return reply.send(answer.guarded)
                }
                try workers.start(in: endpoint.pool, for: request.user) { [self] in
                    run(endpoint, request, parameters, beginPoll: reply.beginPoll) { result in
                        do { reply.send(try result.get().guarded) } catch {
                            reply.send(refusal(ApiError(error)))
                        }
                    }
                }
            } catch {
                reply.send(refusal(error))
            }
        }
    }

    private func client(of caller: Caller) -> ClientPool.Lease {
        clients.lend(to: caller, now: .now()) { connect(caller) }
    }

    /// Runs an endpoint on the listener's thread, to save a thread switch; returns nil if it would have to wait.
    private func runAtOnce(
        _ endpoint: Endpoint, _ request: RouteRequest, _ parameters: [String]
    ) throws(ApiError) -> HttpAnswer? {
        let lease = client(of: Caller(principal: request.principal, address: request.address))
        defer { clients.takeBack(lease) }
        let call = ApiCall(
            request, parameters, lease.client, broker, access, memory, workers, columns, hashes, log
        )
        call.mayWait = false
        let result = Result { try endpoint.run(call) }
        guard !call.needsThread else { return nil }
        return try result.mapError { ApiError($0) }.get()
    }

    /// Runs an endpoint on a worker thread, and calls `done` once.
    private func run(
        _ endpoint: Endpoint, _ request: RouteRequest, _ parameters: [String],
        beginPoll: @escaping () -> Bool,
        done: @escaping @Sendable (Result<HttpAnswer, any Error>) -> Void
    ) {
        let caller = Caller(principal: request.principal, address: request.address)
        do {
            let delayMs = try pauses.delayMs(of: caller.principal, at: endpoint.name, now: .now())
            if delayMs > 0 { Thread.sleep(milliseconds: delayMs) }
            guard !workers.isStopping else { throw ApiError.stopping }
            guard !request.hasLeft() else { throw ApiError.abandoned }
        } catch {
            return done(.failure(error))
        }
        let lease = client(of: caller)
        let call = ApiCall(
            request, parameters, lease.client, broker, access, memory, workers, columns, hashes, log
        )
        call.beginPoll = beginPoll
        // A change that has begun is finished.
        if !endpoint.changes { lease.client.isAbandoned = request.hasLeft }
        proceed(Running(endpoint: endpoint, call: call, lease: lease, done: done)) {
            if endpoint.changes, let topic = endpoint.topic(among: parameters) {
                try call.requireMasksHold(changing: topic)
            }
            return try endpoint.run(call)
        }
    }

    /// Runs a call until it has its answer or begins a long poll, and remembers any quota pause that it causes.
    private func proceed(_ running: Running, _ step: () throws -> HttpAnswer) {
        let (call, lease) = (running.call, running.lease)
        var result: Result<HttpAnswer, any Error> = Result(catching: step)
        if case .failure(let poll as LongPoll) = result {
            return workers.resume(poll, of: call.request, in: running.endpoint.pool) { [self] in
                // The client is dropped, because its connection still waits for an answer.
                guard !workers.isStopping else { return running.done(.failure(ApiError.stopping)) }
                guard !running.call.request.hasLeft() else {
                    return running.done(.failure(ApiError.abandoned))
                }
                proceed(running, poll.resume)
            }
        }
        let principal: Principal = call.request.principal
        if case .failure(ClientError.refused(.throttlingQuotaExceeded, _, _)) = result {
            result = .failure(ApiError(quotaOf: principal, endsInMs: lease.client.quotaRemainingMs))
        }
        let pauseMs = max(lease.client.quotaRemainingMs, call.pauseMs)
        // The next call may get another client, so the pause is kept for the principal. A stream goes on using its
        // client after this function has returned.
        if pauseMs > 0 {
            pauses.begin(pauseMs, of: principal, at: running.endpoint.name, now: .now())
        } else if !call.isStream {
            clients.takeBack(lease)
        }
        call.releaseMemory()
        running.done(result)
    }
}

extension Endpoint {
    static func all(
        version: String, revoke: @escaping ApiRouter.Revoke, lags: LagSampler, watch: ThrottleWatch
    ) -> [Endpoint] {
        let description = Endpoint("GET", "/openapi.json") { _ in
            .json(try ApiDescription.document(version: version))
        }
        return records + tables + RowCalls.endpoints + RowDeletion.endpoints
            + CreationCalls.endpoints
            + DefinitionCalls.endpoints
            + FileCalls.endpoints
            + KeyCalls.endpoints + administration(lags, watch)
            + SessionCalls.endpoints(version: version, revoke: revoke) + [description]
    }
}

extension HttpAnswer {
    /// The answer with headers that forbid a browser to cache it, run it, or pass it to another page.
    fileprivate var guarded: HttpAnswer {
        var answer = self
        answer.headers += [
            ("Cache-Control", "no-store"), ("X-Content-Type-Options", "nosniff"),
            ("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'"),
            ("Cross-Origin-Resource-Policy", "same-origin"),
        ]
        return answer
    }
}
