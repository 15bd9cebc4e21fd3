import ClusterBroker
import Configuration
package import Telemetry
package import Scheduling
import Syscalls

/// What all sockets of the admin listener share: memory, threads, and the places of requests that wait.
///
/// A suspended connection cannot be closed to make room for a new one. So pages, logins and services together get
/// fewer places than a socket has connections, and a probe always finds one.
package final class HttpCapacity: Sendable {
    /// How many connections each socket keeps open.
    package let connections: Int
    let memory: HttpMemory
    let probes: RouteLane
    let pages: RouteLane
    let logins: LoginQueue
    let services: RouteLane
    /// Half of the services' places: a store that hangs must not keep producers from the registry.
    let catalog: RouteLane
    /// Fewer than the other half, for the same reason.
    let api: RouteLane
    package let apiPlaces: Int
    /// Is told why a request got 503 for lack of memory or places.
    let report: @Sendable (_ shortage: String) -> Void

    /// What a connection counts in the ledger: the library's buffer, and GnuTLS's session.
    static func byteCount(ofConnectionWithTLS usesTLS: Bool) -> Int { (usesTLS ? 80 : 32) << 10 }

    /// The capacity of a process that may have so many files open; threads start with their first work.
    package init(
        _ ledger: MemoryLedger, openFiles: Int, failedLoginDelayMs: Int64, execution: Execution,
        report: @escaping @Sendable (_ shortage: String) -> Void
    ) {
        self.report = report
        let byMemory = ledger.ceiling / 4 / Self.byteCount(ofConnectionWithTLS: false)
        connections = max(min(openFiles / 16, byMemory, 1024), 64)
        memory = HttpMemory(ledger)
        probes = RouteLane(
            places: .max, WorkQueue(name: "strom-probes", .serial, execution: execution))
        pages = RouteLane(
            places: connections / 4, WorkQueue(name: "strom-metrics", .serial, execution: execution)
        )
        logins = LoginQueue(
            places: connections / 8, delayMs: failedLoginDelayMs, execution: execution)
        services = RouteLane(places: connections / 2, nil)
        catalog = RouteLane(places: connections / 4, nil, within: services)
        apiPlaces = connections / 5
        api = RouteLane(places: apiPlaces, nil, within: services)
    }

    /// Where the requests of a route wait.
    func lane(of route: HttpRoute) -> RouteLane {
        switch route.service {
        case .metrics: route.isOpen ? probes : pages
        case .catalog: catalog
        case .api: api
        case .registry, .console: services
        }
    }

    /// Drops the work that has not begun, and waits for the rest.
    package func stop() {
        for lane in [probes, pages] { lane.stop() }
        logins.stop()
    }
}
