package import ClusterBroker
import Configuration
import KafkaClient
import KafkaProtocol
import Syscalls
import Text

/// The HTTP API and the console of a broker.
///
/// Each call becomes requests of Kafka's protocol with the caller's principal, so ACLs, quotas, validation and the audit
/// log apply as they do to any client.
package final class ApiRouter: Sendable {
    private let broker: BrokerCore
    private let access: ApiTransport
    private let version: String
    /// By the number of their segments.
    private let endpoints: [Int: [Endpoint]]
    private let memory: ApiMemory
    private let workers: ApiWorkers
    private let clients: ClientPool = ClientPool()
    private let pauses: QuotaPauses = QuotaPauses()

    private static let largestBody: Int = 16 << 20

    /// Nil unless the node is a broker that has `api` in `strom.admin.services`; so many `places` its requests have.
    package init?(_ broker: BrokerCore, _ access: ApiTransport, places: Int, version: String) {
        let settings = broker.configuration
        guard settings.roles.isBroker, settings.admin.services.contains(.api) else { return nil }
        (self.broker, self.access, self.version) = (broker, access, version)
        endpoints = Dictionary(grouping: Endpoint.all(version: version)) { $0.segments.count }
        workers = ApiWorkers(places: places)
        memory = ApiMemory(broker.memory)
    }

    /// The rows for the admin listener.
    package var routes: [HttpRoute] {
        [
            route(below: "/api/v1/login", login: .tradedForToken), route(below: "/api"),
            route(below: "/topics"), route(below: "/v3"), ConsoleFiles.route,
        ]
    }

    /// Ends the calls, while the listener can still send their answers.
    package func stop() { workers.stop() }

    private func route(below prefix: String, login: HttpRoute.Login = .usual) -> HttpRoute {
        let isOfProxy = !prefix.hasPrefix("/api")
        let refusal: @Sendable (ApiError) -> HttpAnswer = { error in
            let json = isOfProxy ? ProxyError(error.status, error.message).json : error.json
            var answer = HttpAnswer.json(json, status: error.status)
            answer.headers = error.headers
            return answer.guarded
        }
        return HttpRoute(
            of: .api, below: prefix, login: login,
            largestBody: login == .usual ? Self.largestBody : 1024,
            refusal: { refusal(ApiError($0, $1)) }
        ) { [self] request, reply in
            do throws(ApiError) {
                let (endpoint, parameters) = try endpoint(for: request)
                if endpoint.isQuick, let answer = try runAtOnce(endpoint, request, parameters) {
                    return reply.send(answer.guarded)
                }
                try workers.start(in: endpoint.lane) { [self] in
                    do { reply.send(try run(endpoint, request, parameters).guarded) } catch {
                        reply.send(refusal(ApiError(error)))
                    }
                }
            } catch {
                reply.send(refusal(error))
            }
        }
    }

    private func endpoint(for request: RouteRequest) throws(ApiError) -> (Endpoint, [String]) {
        // An empty name must not shift the others: `/groups//offsets` is not the group `offsets`.
        var asked = Array(request.path.utf8).split(
            separator: UInt8(ascii: "/"), omittingEmptySubsequences: false
        )
        .drop(while: \.isEmpty).map { bytes in
            let text = String(decoding: bytes, as: UTF8.self)
            return bytes.contains(UInt8(ascii: "%")) ? text.percentDecoded : text
        }
        if asked.last == "", request.method != "DELETE" { asked.removeLast() }
        let alike = asked.contains("") ? [] : endpoints[asked.count] ?? []
        let ofPath = alike.filter { $0.parameters(in: asked) != nil }
        guard !ofPath.isEmpty else {
            throw ApiError(
                404, "the API has no such path", advice: "GET /api/v1/openapi.json lists all.")
        }
        guard let endpoint = ofPath.first(where: { $0.method == request.method }) else {
            let methods = ofPath.map(\.method).joined(separator: ", ")
            var error = ApiError(405, "this path takes only \(methods)")
            error.headers = [("Allow", methods)]
            throw error
        }
        guard !endpoint.changes || !broker.configuration.admin.isReadOnly else {
            throw ApiError(
                403, "the API of this broker changes nothing (strom.api.read.only)",
                advice: "Use the command line, or a client of Kafka.")
        }
        try endpoint.check(request.query)
        return (endpoint, endpoint.parameters(in: asked) ?? [])
    }

    private func client(of caller: Caller) -> ClientPool.Lent {
        clients.lend(to: caller, now: .now()) {
            CallerDialer(caller: caller, broker: broker, access: access, version: version).client()
        }
    }

    /// Spares a call the change of threads; nil if it would have to wait.
    private func runAtOnce(
        _ endpoint: Endpoint, _ request: RouteRequest, _ parameters: [String]
    ) throws(ApiError) -> HttpAnswer? {
        let lent = client(of: Caller(principal: request.principal, address: request.address))
        defer { clients.takeBack(lent) }
        let call = ApiCall(request, parameters, lent.client, broker, memory, workers)
        call.mayWait = false
        let result = Result { try endpoint.run(call) }
        guard !call.needsThread else { return nil }
        return try result.mapError { ApiError($0) }.get()
    }

    private func run(
        _ endpoint: Endpoint, _ request: RouteRequest, _ parameters: [String]
    ) throws -> HttpAnswer {
        let caller = Caller(principal: request.principal, address: request.address)
        let delayMs = try pauses.delayMs(of: caller.principal, at: endpoint.name, now: .now())
        if delayMs > 0 { Thread.sleep(milliseconds: delayMs) }
        guard !workers.isStopping else { throw ApiError.stopping }
        guard !request.hasLeft() else { throw ApiError(400, "the client has closed its side") }
        let lent = client(of: caller)
        let call = ApiCall(request, parameters, lent.client, broker, memory, workers)
        defer {
            let pauseMs = lent.client.quotaRemainingMs
            if pauseMs > 0 {
                pauses.begin(pauseMs, of: caller.principal, at: endpoint.name, now: .now())
            } else if !call.isStream {
                clients.takeBack(lent)
            }
        }
        do {
            return try endpoint.run(call)
        } catch ClientError.refused(.throttlingQuotaExceeded, _, _) {
            throw ApiError(quotaOf: caller.principal, endsInMs: lent.client.quotaRemainingMs)
        }
    }
}

extension Endpoint {
    static func all(version: String) -> [Endpoint] {
        let description = Endpoint("GET", "/openapi.json") { _ in
            .json(try ApiDescription.document(version: version))
        }
        return records + KeyCalls.endpoints + administration
            + SessionCalls.endpoints(version: version) + [description]
    }
}

extension HttpAnswer {
    /// With the headers by which a browser neither keeps it, nor runs it, nor gives it to another page.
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
