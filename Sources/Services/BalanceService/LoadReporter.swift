import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// Measures this broker's replicas for the controller, from counters that they keep anyway.
final class LoadReporter: Sendable {
    /// Brings a report to the controller, and calls back with the answer or nil.
    typealias Send =
        @Sendable (ReportLoadRequest, @escaping @Sendable (ReportLoadResponse?) -> Void) -> Void

    private struct Known {
        /// The epoch in which this broker led at the last report, and what it had appended by then.
        var led: (epoch: LeaderEpoch, bytes: Int64)?
        var load: ReportLoadResponse.Loads = ReportLoadResponse.Loads()
    }

    /// A report is sent in pieces of this many replicas, so that heartbeats on the same connection do not wait long.
    private static let replicasInPiece: Int = 1000

    private let state: Lock<(time: Instant?, replicas: [PartitionKey: Known])> = Lock((nil, [:]))

    /// About what it keeps in memory.
    var byteCount: Int { state.withLock { $0.replicas.capacity * 96 } }

    func forget() { state.withLock { $0 = (nil, [:]) } }

    /// Sends a report if one is due.
    func report(of broker: BrokerCore, _ settings: BalanceConfiguration, by send: @escaping Send) {
        let now = broker.clock()
        let last = state.withLock { $0 }
        let elapsedMs = last.time.map { now.milliseconds(since: $0) } ?? settings.intervalMs
        guard elapsedMs >= settings.intervalMs else { return }
        var known: [PartitionKey: Known] = [:]
        let replicas = broker.replicas.all.map { replica in
            var entry: ReportLoadRequest.Replicas = .init(
                topicId: replica.topicID, partition: replica.partition.partition.rawValue)
            let key = PartitionKey(topic: entry.topicId, partition: entry.partition)
            let status = replica.status
            let before = last.replicas[key] ?? Known()
            entry.traffic = before.load.traffic
            entry.peakBytes = before.load.peakBytes
            entry.measuredMs = before.load.measuredMs
            let leads = status.isLeader && status.isOnline
            known[key] = Known(
                led: leads ? (status.leaderEpoch, status.appended.bytes) : nil, load: before.load)
            if status.isOnline { entry.sizeBytes = status.byteCount }
            if leads, let led = before.led, led.epoch == status.leaderEpoch {
                entry.writtenBytes = status.appended.bytes - led.bytes
                entry.elapsedMs = elapsedMs
            }
            return entry
        }
        state.withLock { [known] in $0 = (now, known) }
        var head: ReportLoadRequest = .init(
            brokerId: broker.nodeID, brokerEpoch: broker.image.brokers[broker.nodeID]?.epoch ?? -1)
        let spaces = broker.partitionSpaces
        head.capacityBytes = spaces.reduce(0) { $0 + min($1.total, .max - $0) }
        // A new replica may be placed in any directory that is not cordoned, so the one with the least room counts.
        let isCordoned: Bool = spaces.allSatisfy(\.isCordoned)
        head.roomBytes =
            spaces.filter { isCordoned || !$0.isCordoned }.map {
                DiskRoom.bytes(
                    available: $0.available, of: $0.total, upToPercent: settings.maxDiskPercent)
            }.min() ?? -1
        deliver(replicas[...], head, by: send)
    }

    private func deliver(
        _ replicas: ArraySlice<ReportLoadRequest.Replicas>, _ head: ReportLoadRequest,
        by send: @escaping Send
    ) {
        var piece = head
        let rest = replicas.dropFirst(Self.replicasInPiece)
        piece.replicas = Array(replicas.prefix(Self.replicasInPiece))
        piece.isLast = rest.isEmpty
        send(piece) { [self] response in
            guard let response, response.errorCode == 0 else { return }
            state.withLock { state in
                for (replica, load) in zip(replicas, response.loads) {
                    state.replicas[
                        PartitionKey(topic: replica.topicId, partition: replica.partition)]?.load =
                        load
                }
            }
            if !rest.isEmpty { deliver(rest, head, by: send) }
        }
    }
}
