internal import EventLoop
internal import KafkaGateway
package import KafkaProtocol
internal import Syscalls

/// What the gateway's loops have counted, and what they hold now.
package struct GatewayReport: Sendable {
    package fileprivate(set) var apis: [ApiKey: ApiFigures] = [:]
    /// The connections that are open.
    package fileprivate(set) var connections: [ClientKind: Int] = [:]
    /// How many there ever were.
    package fileprivate(set) var connectionsOpened = 0
    /// How many the broker has closed, by the reason.
    package fileprivate(set) var connectionsClosed: [(reason: String, count: Int)] = []
    /// How many clients were led away from a silent broker, by the kind of nudge.
    package fileprivate(set) var nudges: [String: Int] = [:]
    fileprivate var clients: [Client: ClientFigures] = [:]

    /// The clients that have kept the loops busiest lately, the busiest first.
    package var busiestClients: [(client: Client, figures: ClientFigures)] {
        clients.sorted { $0.value.recentNanoseconds > $1.value.recentNanoseconds }
            .prefix(20).map { ($0.key, $0.value) }
    }

    /// A client id from an address.
    package struct Client: Hashable, Sendable {
        package let id: String
        package let address: String
    }

    /// What clients have in common that are counted together.
    package struct ClientKind: Hashable, Sendable {
        package let listener: String
        /// As the client calls itself (KIP-511); empty where it does not.
        package let software: String
        package let version: String
    }
}

extension Gateway {
    /// Collects the counters of all loops; it blocks, so it must not be called on a loop's thread.
    ///
    /// - Returns: nil where a loop does not answer within a second.
    package func report() -> GatewayReport? {
        let inbox = ReportInbox()
        for loop in inboxes { loop.arrivals.post(.report(inbox)) }
        var report: GatewayReport? = inbox.wait(for: inboxes.count, milliseconds: 1000)
        let counts: [ConnectionEnd: Int] = closed.counts
        report?.connectionsClosed = ConnectionEnd.allCases.map { ($0.rawValue, counts[$0] ?? 0) }
        return report
    }
}

/// Collects the reports of the loops.
final class ReportInbox: Sendable {
    private let state = Monitor<(report: GatewayReport, loops: Int)>((GatewayReport(), 0))

    /// Adds the report of one loop.
    func add(
        _ apis: [ApiKey: ApiFigures], _ connections: [GatewayReport.ClientKind: Int], opened: Int,
        _ clients: [GatewayReport.Client: ClientFigures], nudges: [String: Int]
    ) {
        state.withLock { state in
            for (key, figures) in apis {
                state.report.apis[key, default: ApiFigures()].add(figures)
            }
            for (client, figures) in clients {
                state.report.clients[client, default: ClientFigures()].add(figures)
            }
            state.report.connections.merge(connections, uniquingKeysWith: +)
            state.report.connectionsOpened += opened
            state.report.nudges.merge(nudges, uniquingKeysWith: +)
            state.loops += 1
        }
        state.wakeOne()
    }

    fileprivate func wait(for loops: Int, milliseconds: Int64) -> GatewayReport? {
        state.wait(milliseconds: milliseconds) { state in
            state.loops == loops ? state.report : nil
        }
    }
}

extension GatewayLoop {
    /// Reports this loop's counters.
    func addReport(to inbox: ReportInbox) {
        var connections: [GatewayReport.ClientKind: Int] = [:]
        for info in infos {
            connections[kind(of: info, known: connections.count), default: 0] += 1
        }
        memory.enterDrift()
        inbox.add(
            meter.byKey, connections, opened: opened, meter.clients.busiest(100, at: events.now),
            nudges: context.nudgeCounts)
    }

    /// Classifies a connection; clients choose their software names, so after 100 kinds the rest count as `other`.
    private func kind(of info: ConnectionInfo, known: Int) -> GatewayReport.ClientKind {
        guard known < 100 else {
            return .init(listener: info.listener, software: "other", version: "")
        }
        return .init(
            listener: info.listener, software: info.clientSoftwareName,
            version: info.clientSoftwareVersion)
    }
}
