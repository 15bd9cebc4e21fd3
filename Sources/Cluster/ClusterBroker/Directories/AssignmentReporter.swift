import Bytes
import ClusterController
import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import Syscalls

/// Tells the controller in which data directories replicas are, where it does not know that (KIP-858).
final class AssignmentReporter: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 10_000) { [self] _ in findWrongAssignments() },
            PeriodicTask { [self] round in report(now: round.wallTime) },
        ]
    }

    /// Notes the replicas that the image has in another directory, to which they are not moving.
    ///
    /// A request that has timed out can still arrive, and undo a later assignment.
    private func findWrongAssignments() {
        let storage: NodeStorage = core.storage
        guard storage.directories.count > 1 else { return }
        let topics: TopicTable = core.image.topics
        for replica in core.replicas.inUse {
            let key: PartitionKey = PartitionKey(replica)
            // The copy comes first, because it becomes the log at the end of a move.
            guard
                let id = topics[key.topic]?.anyPartition(key.partition)?.directory(on: core.nodeID),
                let assigned = storage.directories.first(where: { $0.id == id }),
                !replica.hasCopy(in: assigned.files),
                let actual = storage.directory(of: replica), actual.id != id
            else { continue }
            storage.assignments.withLock { if !$0.contains(key) { $0.note(actual.id, of: key) } }
        }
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
