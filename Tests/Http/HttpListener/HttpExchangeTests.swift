import ClusterBroker
import Configuration
import HttpListener
import Security
import Syscalls
import Testing

@Suite struct HttpExchangeTests {
    private static let large = [UInt8](repeating: 0, count: 100_000)
    private let waiting = Lock<[HttpReply]>([])
    private let table: RouteTable

    init() {
        let routes = [
            HttpRoute("GET", "/page") { _ in HttpAnswer(200, Self.large) },
            HttpRoute(
                of: .registry, below: "/", maxBodyBytes: 200_000, refusal: { HttpAnswer($0, $1) },
                answer: { [waiting] request, reply in
                    if request.segments == ["wait"] { return waiting.withLock { $0.append(reply) } }
                    reply.send(HttpAnswer(200, request.method == "GET" ? Self.large : []))
                }),
        ]
        table = RouteTable(
            routes, .small(), authenticator: { _, _, _ in .granted(.anonymous, .all) })
    }

    private func upload() -> HttpExchange {
        let exchange = table.send("POST", "/")
        _ = exchange.receive(Self.large)
        return exchange
    }

    @Test func `requests that wait for the catalog leave places for the registry`() {
        let routes = [AdminService.catalog, .registry].map { service in
            HttpRoute(
                of: service, below: "/\(service)", maxBodyBytes: 0, refusal: { HttpAnswer($0, $1) },
                answer: { [waiting] _, reply in waiting.withLock { $0.append(reply) } })
        }
        let table = RouteTable(
            routes, .small(), authenticator: { _, _, _ in .granted(.anonymous, .all) })
        let admitted = ["/catalog", "/registry"].map { path in
            (0..<64).count { _ in table.send("GET", path).answer() == nil }
        }
        // One user gets three quarters of the catalog's 16 places, and of all 32.
        #expect(admitted == [12, 12])
    }

    @Test func `bodies, answers and pages each use up only their own memory`() {
        let begin: [() -> HttpExchange] = [
            upload, { table.send("GET", "/") }, { table.send("GET", "/page") },
        ]
        for full in begin.indices {
            let slow = begin[full]()
            if full > 0 { _ = slow.answer() }
            let statuses = withExtendedLifetime(slow) { begin.map { $0().answer()?.status } }
            #expect(statuses == begin.indices.map { $0 == full ? 503 : 200 })
        }
    }

    @Test func `a change of the API never gets a refusal after it has begun`() {
        let route = HttpRoute(
            of: .api, below: "/", maxBodyBytes: 0, refusal: { HttpAnswer($0, $1) }
        ) { [waiting] request, reply in
            if request.segments == ["wait"] { return waiting.withLock { $0.append(reply) } }
            reply.send(HttpAnswer(200, Self.large))
        }
        let table = RouteTable(
            [route], .small(), authenticator: { _, _, _ in .granted(.anonymous, .all) })
        let all = [("GET", "/"), ("GET", "/"), ("POST", "/"), ("GET", "/wait"), ("POST", "/wait")]
            .map { table.send($0, $1) }
        #expect(all.map { $0.answer()?.status } == [200, 503, 200, nil, nil])
        for exchange in all { exchange.abort() }
        #expect(all[3...].map { $0.answer()?.status } == [503, 504])
    }

    @Test(arguments: [(Int64(0), 200, true), (61, 408, true), (91, 408, false)])
    func `a late body is refused and frees its memory, and a later one ends the connection`(
        seconds: Int64, status: Int, goesOn: Bool
    ) {
        let slow = upload()
        #expect(slow.receive([1], now: .now().advanced(byMilliseconds: seconds * 1000)) == goesOn)
        #expect(upload().answer()?.status == (status == 200 ? 503 : 200))
        #expect(slow.answer()?.status == status)
    }

    @Test(arguments: [
        ("200001", "100-Continue", true, 413), ("200001", "", false, 413),
        ("200000", "100-continue", false, 200),
    ])
    func `a body that announces too much is refused, and not asked for`(
        length: String, expectation: String, isSkipped: Bool, status: Int
    ) {
        let exchange = table.send(
            "POST", "/", headers: [("Content-Length", length), ("Expect", expectation)])
        #expect(exchange.skipsBody == isSkipped)
        #expect(exchange.answer()?.status == status)
    }

    @Test func `one user gets a share of the places of services, and pages still pass`() {
        let statuses = (0..<25).map { _ in table.send("GET", "/wait").answer()?.status }
        #expect(statuses == [Int?](repeating: nil, count: 24) + [503])
        #expect(table.send("GET", "/page").answer()?.status == 200)
        _ = waiting.withLock { $0.popLast() }
        #expect(table.send("GET", "/").answer()?.status == 200)
    }
}
