package import ClusterShares
package import KafkaProtocol
import Syscalls

/// The progress of a share group in one partition.
package struct SharePosition: Sendable {
    /// The error that prevented reading the start offset or the lag.
    package var code: ErrorCode = .none
    package var startOffset: Int64 = -1
    package var leaderEpoch: Int32 = 0
    /// The number of records whose delivery is not complete (KIP-1226); -1 if unknown.
    package var lag: Int64 = -1

    package init() {}
}

/// Computes the lag of share groups (KIP-1226).
///
/// The lag is the partition's end offset, minus the group's start offset, minus the records in between whose delivery
/// is complete. The partition's leader knows the first number, and the share coordinator the other two. Either may be
/// another broker, so the results arrive asynchronously.
package final class ShareLagMeter: Sendable {
    private let core: BrokerCore
    private let states: ShareStateClient

    init(_ core: BrokerCore, states: ShareStateClient) {
        self.core = core
        self.states = states
    }

    /// Asks the share coordinators and the partition leaders; `then` is called once, on any thread.
    ///
    /// A partition in `added` that has no stored start offset yet is reported as starting at offset 0.
    package func positions(
        of keys: [SharePartitionKey], added: Set<SharePartitionKey>,
        then: @escaping @Sendable ([SharePosition]) -> Void
    ) {
        states.ask(all: keys.map { ShareStateCall(.summarize, $0) }) { [weak self] answers in
            var summaries = Array(zip(keys, answers))
            for (index, key) in keys.enumerated()
            where answers[index].state.startOffset < 0 && added.contains(key) {
                summaries[index].1.state = ShareState(startOffset: 0, deliveryCompleteCount: 0)
            }
            self?.measure(summaries, then: then)
        }
    }

    /// The positions whose state this broker coordinates; it waits up to a second for other brokers.
    func coordinatedPositions() -> [(SharePartitionKey, SharePosition)] {
        let summaries = core.shareCoordinator.served.flatMap(\.summaries)
        let found = Monitor<[SharePosition]?>(nil)
        measure(summaries, timeoutMs: 500) { positions in
            found.withLock { $0 = positions }
            found.wakeAll()
        }
        return zip(summaries, found.wait(milliseconds: 1000) { $0 } ?? []).map { ($0.0, $1) }
    }

    private func measure(
        _ summaries: [(SharePartitionKey, ShareStateAnswer)], timeoutMs: Int64 = 5000,
        then: @escaping @Sendable ([SharePosition]) -> Void
    ) {
        let image = core.image
        let isMeasured: @Sendable (SharePartitionKey, ShareStateAnswer) -> Bool = { key, summary in
            summary.code == .none && summary.state.startOffset >= 0
                && summary.state.deliveryCompleteCount >= 0 && key.exists(in: image)
        }
        let keys = summaries.filter { isMeasured($0.0, $0.1) }.map { $0.0 }
        PartitionEnds(core, countsUnsynced: true, timeoutMs: timeoutMs).ask(for: keys) { ends in
            then(
                summaries.map { key, summary in
                    var position = SharePosition(summary)
                    guard isMeasured(key, summary) else { return position }
                    if let end = ends[key] {
                        let finished = Int64(summary.state.deliveryCompleteCount)
                        position.lag = max(0, max(0, end - position.startOffset) - finished)
                    } else {
                        position.code = .leaderNotAvailable
                    }
                    return position
                })
        }
    }
}

extension SharePosition {
    /// As in Kafka, a partition that does not exist has no position and no error.
    fileprivate init(_ summary: ShareStateAnswer) {
        self.init()
        switch summary.code {
        case .none:
            startOffset = summary.state.startOffset
            leaderEpoch = summary.leaderEpoch
        case .unknownTopicOrPartition, .invalidRequest: break
        default: code = summary.code
        }
    }
}
