import ClusterBroker
import ClusterReplication
import GatewayNetwork
import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls

/// Fills the ``NodeHistory`` of a broker, on a thread of its own.
package final class HistorySampler: Sendable {
    private let broker: LocalBroker
    private let gateway: Gateway
    private let isStopping: Monitor<Bool> = Monitor(false)

    /// Starts to sample a broker whose gateway is metered.
    init(_ broker: LocalBroker, _ gateway: Gateway) throws(Errno) {
        self.broker = broker
        self.gateway = gateway
        // The thread is detached, because a disk that hangs may block it.
        try ThreadGroup.startDetached(name: "strom-history") { [self] in run() }
    }

    /// Asks the thread to end.
    package func stop() {
        isStopping.withLock { $0 = true }
        isStopping.wakeAll()
    }

    private func run() {
        let interval = NodeHistory.intervalMs
        var before = NodeCounts(at: .now())
        while true {
            let now = Timestamp.now().rawValue
            // The rates of a very short interval would mean little.
            let due = ((now + 1000) / interval + 1) * interval
            let stops: Bool? = isStopping.wait(milliseconds: due - now) { $0 ? true : nil }
            guard stops == nil else { return }
            guard let counts = counts() else { continue }
            var sample = counts.sample(since: before)
            sample.timeMs = due
            if !broker.disks.diskFaults.contains(where: { $0.fault == .hanging }),
                let space = try? broker.directories.diskSpace()
            {
                sample.diskTotal = space.total
                sample.diskUsed = space.total - space.available
            }
            broker.history.add(sample)
            before = counts
        }
    }

    private func counts() -> NodeCounts? {
        guard let apis = gateway.report()?.apis else { return nil }
        var counts = NodeCounts(at: .now())
        counts.requests = apis.values.reduce(0) { $0 + $1.requests }
        counts.fetchedBytes = apis[.fetch]?.replyBytes ?? 0
        if let produce = apis[.produce] {
            counts.served = produce.serving
            counts.waited = produce.waiting
        }
        for replica in broker.replicas.inUse {
            let status = replica.status
            counts.logBytes += status.byteCount
            guard status.appended.records > 0 else { continue }
            counts.appended[ObjectIdentifier(replica)] = (
                status.appended.records, status.appended.bytes
            )
        }
        return counts
    }
}
