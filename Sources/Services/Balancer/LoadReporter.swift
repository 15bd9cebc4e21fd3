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

    /// Heartbeats share the connection, so a report goes in pieces, one after the other.
    private static let replicasInPiece: Int = 1000

    private let state: Lock<(time: Instant?, replicas: [PartitionKey: Known])> = Lock((nil, [:]))

    /// About what it keeps in memory.
    var byteCount: Int { state.withLock { $0.replicas.capacity * 96 } }

    func forget() { state.withLock { $0 = (nil, [:]) } }

    /// Sends a report if one is due.
    func report(of broker: BrokerCore, _ settings: BalanceConfiguration, by send: @escaping Send) {
        let (now, last) = (broker.clock(), state.withLock { $0 })
        let elapsedMs = last.time.map { now.milliseconds(since: $0) } ?? settings.intervalMs
        guard elapsedMs >= settings.intervalMs else { return }
        var known: [PartitionKey: Known] = [:]
        let replicas = broker.replicas.all.map { replica in
            var entry = ReportLoadRequest.Replicas()
            (entry.topicId, entry.partition) = (
                replica.topicID, replica.partition.partition.rawValue
            )
            let key = PartitionKey(topic: entry.topicId, partition: entry.partition)
            let (status, before) = (replica.status, last.replicas[key] ?? Known())
            (entry.traffic, entry.peakBytes) = (before.load.traffic, before.load.peakBytes)
            entry.measuredMs = before.load.measuredMs
            let leads = status.isLeader && status.isOnline
            known[key] = Known(
                led: leads ? (status.leaderEpoch, status.appended.bytes) : nil, load: before.load)
            if leads { entry.sizeBytes = status.byteCount }
            if leads, let led = before.led, led.epoch == status.leaderEpoch {
                (entry.writtenBytes, entry.elapsedMs) = (
                    status.appended.bytes - led.bytes, elapsedMs
                )
            }
            return entry
        }
        state.withLock { [known] in $0 = (now, known) }
        var head = ReportLoadRequest()
        (head.brokerId, head.brokerEpoch) = (
            broker.nodeID, broker.image.brokers[broker.nodeID]?.epoch ?? -1
        )
        let spaces = broker.partitionSpaces
        head.capacityBytes = spaces.reduce(0) { $0 + min($1.total, .max - $0) }
        // Any directory may get the replicas.
        head.roomBytes =
            spaces.map { $0.available - $0.total / 100 * (100 - settings.mostDiskPercent) }.min()
            ?? -1
        deliver(replicas[...], head, by: send)
    }

    private func deliver(
        _ replicas: ArraySlice<ReportLoadRequest.Replicas>, _ head: ReportLoadRequest,
        by send: @escaping Send
    ) {
        var piece = head
        let rest = replicas.dropFirst(Self.replicasInPiece)
        (piece.replicas, piece.isLast) = (
            Array(replicas.prefix(Self.replicasInPiece)), rest.isEmpty
        )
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
