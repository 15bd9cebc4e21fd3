import ClusterBroker
import Configuration
package import Scheduling
package import Telemetry

/// The limits that all sockets of the admin listener share: memory, threads, and slots for waiting requests.
///
/// A connection whose request waits is suspended, and cannot be closed to make room for a new one. Pages, logins and
/// services together therefore get only seven eighths as many slots as a socket has connections, so that a probe can
/// always connect.
package final class HttpCapacity: Sendable {
    /// How many connections each socket keeps open.
    package let connections: Int
    let memory: HttpMemory
    let probes: RouteLimiter
    let pages: RouteLimiter
    let logins: AuthenticationQueue
    let services: RouteLimiter
    /// The catalog's half of the services' slots; an object store that hangs must not block the registry.
    let catalog: RouteLimiter
    /// The API's slots, which are fewer than the other half so that some always remain for the registry.
    let api: RouteLimiter
    /// The calls of the API that wait for new records; together with any other limiter, they leave slots for the registry.
    let polls: RouteLimiter
    /// Where a ``DuplexStream`` waits for its client to read.
    let stalls: RouteLimiter
    package let apiSlots: Int
    /// Receives the reason whenever a request gets 503 for lack of memory or slots.
    let report: @Sendable (_ shortage: String) -> Void

    /// What a connection counts in the ledger: the library's buffer, and GnuTLS's session.
    static func byteCount(ofConnectionWithTLS usesTLS: Bool) -> Int { (usesTLS ? 80 : 32) << 10 }

    /// Derives the limits from the process's memory and its limit of open files.
    ///
    /// Connections may take a sixteenth of the files and a quarter of the memory ceiling, but there are from 64 to
    /// 1,024. Threads start with their first work.
    package init(
        _ ledger: MemoryLedger, openFiles: Int, failedLoginDelayMs: Int64, execution: Execution,
        report: @escaping @Sendable (_ shortage: String) -> Void
    ) {
        self.report = report
        let byMemory = ledger.ceiling / 4 / Self.byteCount(ofConnectionWithTLS: false)
        connections = max(min(openFiles / 16, byMemory, 1024), 64)
        memory = HttpMemory(ledger)
        probes = RouteLimiter(
            slots: .max, WorkQueue(name: "strom-probes", .serial, execution: execution))
        pages = RouteLimiter(
            slots: connections / 4, WorkQueue(name: "strom-metrics", .serial, execution: execution)
        )
        logins = AuthenticationQueue(
            slots: connections / 8, delayMs: failedLoginDelayMs, execution: execution)
        services = RouteLimiter(sharing: connections / 2)
        catalog = RouteLimiter(sharing: connections / 4, within: services)
        apiSlots = connections / 5
        api = RouteLimiter(sharing: apiSlots, within: services)
        polls = RouteLimiter(sharing: apiSlots, within: services)
        stalls = RouteLimiter(
            slots: apiSlots / 4, WorkQueue(name: "strom-stalls", .serial, execution: execution),
            within: api)
    }

    /// Where the requests of a route wait.
    func limiter(of route: HttpRoute) -> RouteLimiter {
        switch route.service {
        case .metrics: route.isOpen ? probes : pages
        case .catalog: catalog
        case .api: api
        case .registry, .console: services
        }
    }

    /// Drops the work that has not begun, and waits for the rest.
    package func stop() {
        for limiter in [probes, pages, stalls] { limiter.stop() }
        logins.stop()
    }
}
