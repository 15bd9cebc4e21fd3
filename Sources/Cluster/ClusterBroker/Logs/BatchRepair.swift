import ClusterMetadata
import ClusterPeers
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Copies of damaged batches that other brokers have sent.
private struct BatchRepairs {
    var arrived: [(replica: Replica, bytes: [UInt8], sender: Int32)] = []
    /// How many batches were replaced since the start.
    var count = 0
    /// How many rounds of requests there have been.
    var rounds: Int = 0
}

/// Replaces damaged record batches with intact copies from other replicas.
///
/// Every ten seconds, each replica with a known damaged offset fetches that one batch from another broker. The response
/// is only queued; a periodic task writes it, so that the network thread does no disk I/O.
package final class BatchRepair: Sendable {
    private let core: BrokerCore
    private let repairs = Lock(BatchRepairs())

    init(_ core: BrokerCore) {
        self.core = core
    }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 10_000) { [self] _ in
                let round: Int = repairs.withLock { repairs in
                    repairs.rounds += 1
                    return repairs.rounds
                }
                for replica in core.replicas.inUse {
                    guard let offset = replica.damagedOffset else { continue }
                    askForCopy(replica, at: offset, round: round)
                }
            },
            PeriodicTask { [self] _ in repair() },
        ]
    }

    /// How many damaged batches were replaced since the start.
    package var repairedBatches: Int { repairs.withLock { $0.count } }

    /// Asks another broker for the batch: one that is in sync, if there is one.
    ///
    /// The brokers take turns from round to round, because the copy of one may be damaged too.
    private func askForCopy(_ replica: Replica, at offset: Offset, round: Int) {
        let image = core.image
        guard
            let partition = image.topics[replica.topicID]?.anyPartition(
                replica.partition.partition.rawValue)
        else { return }
        func canSend(_ id: Int32) -> Bool {
            id != core.nodeID && image.brokers[id]?.isFenced == false
        }
        let inSync: [Int32] = partition.isr.filter(canSend)
        let senders: [Int32] = inSync.isEmpty ? partition.replicas.filter(canSend) : inSync
        guard !senders.isEmpty else { return }
        let sender: Int32 = senders[round % senders.count]
        guard let endpoint = image.brokers[sender].flatMap(core.nodeEndpoint) else { return }
        core.member.peers.send(
            FetchRequest(oneBatchOf: replica, at: offset),
            over: ConnectionKey(to: .node(sender), for: .copies),
            to: [PeerAddress(host: endpoint.host, port: endpoint.port)],
            timeoutMs: core.configuration.requests.timeoutMs, minimumVersion: 13
        ) { [weak self] result in
            guard let self, let reply = try? result.get(),
                let part = reply.response.responses.first?.partitions.first, part.errorCode == 0
            else { return }
            let bytes = Array(reply.bytes(of: part.records))
            guard !bytes.isEmpty else { return }
            repairs.withLock { $0.arrived.append((replica, bytes, sender)) }
            core.signal.wake()
        }
    }

    private func repair() {
        let arrived = repairs.withLock { repairs in
            guard !repairs.arrived.isEmpty else { return [(Replica, [UInt8], Int32)]() }
            defer { repairs.arrived = [] }
            return repairs.arrived.map { ($0.replica, $0.bytes, $0.sender) }
        }
        for (replica, bytes, sender) in arrived where (try? replica.repair(with: bytes)) == true {
            repairs.withLock { $0.count += 1 }
            core.brokerLog.log.warning(
                "replaced a damaged batch by the copy of another broker",
                ["partition": "\(replica.partition)", "broker": "\(sender)"])
        }
    }
}

extension FetchRequest {
    /// A consumer fetch of only the batch at `offset`: a limit of one byte still returns the first batch whole.
    fileprivate init(oneBatchOf replica: Replica, at offset: Offset) {
        self.init()
        maxBytes = 1
        var topic: Topics = .init(topicId: replica.topicID)
        topic.partitions = [
            Topics.Partitions(
                partition: replica.partition.partition.rawValue, fetchOffset: offset.rawValue,
                partitionMaxBytes: 1)
        ]
        topics = [topic]
    }
}
