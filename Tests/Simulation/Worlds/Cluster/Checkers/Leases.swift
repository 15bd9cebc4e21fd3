internal import ClusterBroker
internal import ClusterController
internal import ClusterRaft
internal import KafkaProtocol
internal import Raft
internal import SimulationCore
internal import Syscalls

/// PA5: no controller holds its lease while a successor decides, whether it runs or is paused.
enum Leases {
    static func check(_ nodes: [ClusterNode]) throws(Breach) {
        let controllers: [(life: SimulatedProcess, epoch: LeaderEpoch)] = nodes.compactMap { node in
            node.life.flatMap { life in life.broker.controller.epoch.map { (life, $0) } }
        }
        guard controllers.count > 1, let newest = controllers.map(\.epoch).max() else { return }
        for (life, epoch) in controllers where epoch < newest {
            // The lease of version 0.5.0 lasts 750 ms longer.
            let extraMs: Int64 = nodes[life.node].hasLastRelease ? 750 : 0
            let now: Moment = Moment(life.now.advanced(byMilliseconds: -extraMs))
            try hold(
                "PA5", !life.broker.quorum.state.withLock { $0.node.holdsLease(at: now) },
                "node \(life.node + 1) holds the lease of epoch \(epoch) in epoch \(newest)")
        }
    }
}
