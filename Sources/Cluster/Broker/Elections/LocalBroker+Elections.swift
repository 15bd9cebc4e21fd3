import Bytes
import ClusterAlerts
import ClusterController
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls

/// This broker's part in elections, and the controller's wait for it.
extension LocalBroker {
    static var electionTasks: [PeriodicTask] {
        [
            PeriodicTask { broker, round in
                broker.answerController(again: true)
                guard broker.controller.isActive else { return }
                // What cannot be written now is tried again in the next round.
                try? broker.controller.electOverdueLeaders(at: round.now, now: round.wallTime)
            },
            PeriodicTask(everyMs: 1000) { broker, _ in broker.tellOfElections() },
        ]
    }

    /// Tells the controller what it waits for: that this leader runs, and where leaderless logs end.
    ///
    /// With `again` also what was said before. It does not wait.
    func answerController(again: Bool = false) {
        let unconfirmed = reconciler.undecided.withLock { $0.takeUnconfirmed(again: again) }
        requestInSync(
            unconfirmed.compactMap { replica(of: $0.topic, $0.partition) }
                .filter(\.mustConfirmInSync))
        reportLogs()
    }

    private func reportLogs() {
        guard reconciler.undecided.withLock({ $0.hasReports }), let own = image.brokers[nodeID],
            own.isUsable, own.incarnation == member.registration.incarnation
        else { return }
        let now = clock()
        guard let due = reconciler.undecided.withLock({ $0.beginReport(at: now) ? $0 : nil }) else {
            return
        }
        let reports =
            due.leaderless.compactMap { replica(of: $0.topic, $0.partition)?.leaderlessReport }
            + due.refusals.values.map(\.report) + due.ahead.values
        var request = AssignReplicasToDirsRequest()
        request.brokerId = nodeID
        request.brokerEpoch = own.epoch
        request.logs = reports.sorted { $0.partition < $1.partition }.map { .init($0) }
        send(request)
    }

    /// What is refused or lost is repeated after a while.
    private func send(_ request: AssignReplicasToDirsRequest) {
        guard controller.isActive else {
            return member.ask(request, of: quorum) { [weak self] _ in self?.endReport() }
        }
        quorum.decisions.add(mayWait: false) { [weak self] in
            guard let self else { return }
            _ = try? controller.assignReplicas(request, now: quorum.wallTime)
            endReport()
        }
    }

    private func endReport() {
        reconciler.undecided.withLock { $0.endReport() }
        reportLogs()
    }

    private func tellOfElections() {
        let (image, undecided) = (image, reconciler.undecided.withLock { $0 })
        let logs = controller.isActive ? controller.reportedLogs.withLock { $0 } : nil
        let changes = awaitedElections.withLock {
            [$0.update(logs, in: image), $0.update(undecided, in: image, on: nodeID)]
        }
        for change in changes { change.tell(alerts, brokerLog.log) }
    }
}
