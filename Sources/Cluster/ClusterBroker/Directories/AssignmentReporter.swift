import ClusterController
import Syscalls

/// Tells the controller in which data directories replicas are, where it does not know that (KIP-858).
final class AssignmentReporter: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    var tasks: [PeriodicTask] {
        [PeriodicTask { [self] round in report(now: round.wallTime) }]
    }

    /// Sends what waits in ``DirectoryAssignments``, unless a request is under way.
    func report(now: Timestamp) {
        let assignments = core.storage.assignments
        let node = core.nodeID
        let epoch = core.epoch
        let image = core.image
        guard epoch >= 0, !assignments.withLock({ $0.isEmpty || $0.isUnderWay }) else { return }
        let request = assignments.withLock { assignments in
            assignments.drop(knownBy: image, on: node)
            let request = assignments.request(by: node, epoch: epoch)
            assignments.isUnderWay = request != nil
            return request
        }
        guard let request else { return }
        guard !core.controller.isActive else {
            // What is refused is tried again in the next round.
            _ = try? core.controller.assignReplicas(request, now: now)
            return assignments.withLock { $0.isUnderWay = false }
        }
        core.askController(request) { _ in assignments.withLock { $0.isUnderWay = false } }
    }
}
