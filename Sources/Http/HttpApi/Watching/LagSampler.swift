import Administration
import ClusterBroker
import ClusterMetadata
import KafkaClient
import Scheduling
import Syscalls
import Telemetry

/// Fills the ``LagHistory`` of a broker that serves the API, on a thread of its own.
///
/// It asks as the first of `super.users`. With ACLs and no such user, nothing is sampled.
final class LagSampler: Sendable {
    let history: Lock<LagHistory> = Lock(LagHistory())
    private let isStopping: Monitor<Bool> = Monitor(false)

    /// Starts the thread; without one, the history stays empty.
    func start(_ broker: BrokerCore, connect: @escaping @Sendable (Caller) -> KafkaClient) {
        guard let caller = Caller(ownOf: broker) else { return }
        let account: ServiceAccount = broker.memory.openAccount("lags")
        try? ThreadGroup.startDetached(name: "strom-lags") { [self] in
            while isStopping.wait(milliseconds: LagHistory.intervalMs, for: { $0 ? true : nil })
                == nil
            {
                guard broker.image.topics[TopicName.consumerOffsets] != nil else { continue }
                // A sample that fails leaves a gap in the charts.
                try? sample(by: connect(caller))
                account.enter(history.withLock { $0.byteCount } - account.byteCount)
            }
        }
    }

    func stop() {
        isStopping.withLock { $0 = true }
        isStopping.wakeAll()
    }

    private func sample(by client: KafkaClient) throws {
        let poll: BrokerPoll = try BrokerPoll(client, topics: [])
        let groups: [GroupSummary] = GroupSummary.all(reading: nil, by: poll)
        try poll.findLeaders(of: Array(Set(groups.flatMap(\.topics))))
        let lags: [(group: String, unread: Int64?, topics: Set<String>)] = zip(
            groups, try GroupSummary.lags(of: groups, by: poll)
        ).map { ($0.listing.id, GroupProgress($1).unread, $0.topics) }
        let isComplete: Bool = poll.unreachable.isEmpty
        history.withLock { $0.add(lags, isComplete: isComplete, atMs: Timestamp.now().rawValue) }
    }
}
