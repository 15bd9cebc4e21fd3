import ClusterController
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import KafkaMessages
import Scheduling
import Syscalls
import Telemetry

/// Reports the state of this broker's logs to the controller for elections, and times the controller's wait for such
/// reports.
final class ElectionReporter: Sendable {
    private let core: BrokerCore
    private let inSync: InSyncProposer
    private let awaitedElections = Lock(AwaitedElections())

    init(_ core: BrokerCore, inSync: InSyncProposer) {
        self.core = core
        self.inSync = inSync
    }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask { [self] round in
                answerController(again: true)
                guard core.controller.isActive else { return }
                // What cannot be written now is tried again in the next round.
                try? core.controller.electOverdueLeaders(at: round.now, now: round.wallTime)
            },
            PeriodicTask(everyMs: 1000) { [self] _ in logElections() },
        ]
    }

    /// Confirms in-sync sets to the controller, and reports the log ends of leaderless partitions, without blocking.
    ///
    /// With `again`, confirmations that were sent before are repeated.
    func answerController(again: Bool = false) {
        let unconfirmed = core.undecided.withLock { $0.takeUnconfirmed(again: again) }
        inSync.requestInSync(
            unconfirmed.compactMap { core.replica(of: $0.topic, $0.partition) }
                .filter(\.mustConfirmInSync))
        reportLogs()
    }

    private func reportLogs() {
        guard core.undecided.withLock({ $0.hasReports }),
            let own = core.image.brokers[core.nodeID],
            own.isUsable, own.incarnation == core.member.registration.incarnation
        else { return }
        let now = core.clock()
        guard let due = core.undecided.withLock({ $0.beginReport(at: now) ? $0 : nil })
        else {
            return
        }
        let reports =
            due.leaderless.compactMap { core.replica(of: $0.topic, $0.partition)?.leaderlessReport }
            + due.refusals.values.map(\.report) + due.ahead.values
        let request: AssignReplicasToDirsRequest = .init(
            brokerId: core.nodeID, brokerEpoch: own.epoch,
            logs: reports.sorted { $0.partition < $1.partition }.map { .init($0) })
        send(request)
    }

    /// What is refused or lost is repeated after a while.
    private func send(_ request: AssignReplicasToDirsRequest) {
        guard core.controller.isActive else {
            return core.member.ask(request, of: core.quorum) { [weak self] _ in self?.endReport() }
        }
        core.quorum.decisions.add(mayWait: false) { [weak self] in
            guard let self else { return }
            _ = try? core.controller.assignReplicas(request, now: core.quorum.wallTime)
            endReport()
        }
    }

    private func endReport() {
        core.undecided.withLock { $0.endReport() }
        reportLogs()
    }

    private func logElections() {
        let image = core.image
        let undecided = core.undecided.withLock { $0 }
        let logs = core.controller.isActive ? core.controller.reportedLogs.withLock { $0 } : nil
        let changes = awaitedElections.withLock {
            [$0.update(logs, in: image), $0.update(undecided, in: image, on: core.nodeID)]
        }
        for change in changes { change.tell(core.alerts, core.brokerLog.log) }
    }
}
