package import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
package import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls
package import Telemetry

/// Automatic balancing: each broker reports its load, and the node whose controller leads runs the ``Balancer``.
///
/// While `strom.balance` is off it has no thread and no state.
package final class BalanceService: Service {
    package static let factory: ServiceFactory = ServiceFactory(metrics: BalanceStatus.metrics) {
        BalanceService($0)
    }

    private struct State {
        var isAtWork: Bool = false
        var wasOn: Bool = false
        var reports: LoadReports = LoadReports()
        var balancer: Balancer?
    }

    private let state: Lock<State> = Lock(State())
    private let reporter: LoadReporter = LoadReporter()
    private let work: WorkQueue
    private let log: Log
    private let memory: ServiceAccount

    private init(_ context: ServiceContext) {
        work = WorkQueue(
            name: "strom-balance", .background(threads: 1), execution: context.execution)
        log = context.log
        memory = context.memory.openAccount("balance")
    }

    package func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 200) { [self] _ in
                let image = broker.image
                let settings = image.usesOwnRecords ? broker.balancing : nil
                let hasWork =
                    settings != nil || !image.overrides(of: BalancerMoves.resource).isEmpty
                let begins = state.withLock { state in
                    guard !state.isAtWork, hasWork || state.wasOn else { return false }
                    state.isAtWork = true
                    state.wasOn = hasWork
                    return true
                }
                guard begins else { return }
                work.add { [self] in
                    if let settings { run(broker, settings) } else { switchOff(broker) }
                    let kept = state.withLock {
                        $0.reports.byteCount + ($0.balancer?.byteCount ?? 0)
                    }
                    memory.enter(kept + reporter.byteCount - memory.byteCount)
                    state.withLock { $0.isAtWork = false }
                }
            }
        ]
    }

    private func switchOff(_ broker: BrokerCore) {
        reporter.forget()
        state.withLock {
            $0.reports = LoadReports()
            $0.balancer = nil
        }
        _ = try? broker.controller.decide(now: broker.wallTime) { draft in
            var empty = MoveHistory()
            empty.store(in: &draft)
            return MoveQueue.tidy(&draft, rate: nil) { _ in true }
        }
    }

    private func run(_ broker: BrokerCore, _ settings: BalanceConfiguration) {
        let image = broker.image
        if image.brokers[broker.nodeID]?.isFenced == false {
            reporter.report(of: broker, settings) { [self, weak broker] report, done in
                guard let broker else { return }
                broker.controller.isActive
                    ? done(answer(report, at: broker)) : broker.askController(report, done)
            }
        }
        guard let epoch = broker.controller.epoch else {
            return state.withLock {
                $0.reports = LoadReports()
                $0.balancer = nil
            }
        }
        // A plan may take seconds, so it is made from copies.
        let (reports, known) = state.withLock { state in
            state.reports.forgetDeleted(in: image)
            return (state.reports, state.balancer)
        }
        var balancer =
            known.flatMap { $0.epoch == epoch ? $0 : nil }
            ?? Balancer(
                epoch: epoch, returnsLeaders: broker.configuration.replication.returnsLeaders)
        // What cannot be written now is tried again.
        let begun = try? balancer.step(
            broker.controller, reports, settings, at: broker.clock(), wallTime: broker.wallTime)
        state.withLock { [balancer] in $0.balancer = balancer }
        for move in begun ?? [] {
            log.info(
                "the balancer moves a partition",
                [
                    "partition": "\(move.topic)-\(move.key.partition)", "from": "\(move.from)",
                    "to": "\(move.to)",
                ])
        }
    }

    /// Takes a broker's report, if this node's balancer runs.
    package func answer(_ report: ReportLoadRequest, at broker: BrokerCore) -> ReportLoadResponse {
        let image = broker.image
        let now = broker.clock()
        var refusal = ReportLoadResponse()
        guard broker.controller.isActive, let settings = broker.balancing else {
            refusal.errorCode = ErrorCode.notController.rawValue
            return refusal
        }
        guard image.brokers[report.brokerId]?.epoch == report.brokerEpoch else {
            refusal.errorCode = ErrorCode.staleBrokerEpoch.rawValue
            return refusal
        }
        return state.withLock {
            $0.reports.note(report, in: image, windowMs: settings.windowMs, at: now)
        }
    }

    /// Returns the balancer's status; nil if the active controller on another node must answer.
    package func answer(_ request: DescribeBalanceRequest, at broker: BrokerCore)
        -> DescribeBalanceResponse?
    {
        let image = broker.image
        var status = BalanceStatus()
        if broker.balancing != nil {
            status.state = .paused
            if !image.usesOwnRecords {
                status.detail =
                    image.isMigrating
                    ? "it begins after `strom migrate finish`"
                    : "it begins after `strom cluster upgrade`"
            } else if broker.controller.isActive {
                status.detail = "no node has reported its load"
                status = state.withLock { $0.balancer?.status } ?? status
            } else {
                return nil
            }
        }
        return status.response(includesPlan: request.includePlan, in: image)
    }

    package func writeMetrics(of broker: BrokerCore, to page: inout MetricsPage) {
        (state.withLock { $0.balancer?.status } ?? BalanceStatus()).write(to: &page)
    }

    package func stop() { work.stop(waitingMs: 1000) }
}
