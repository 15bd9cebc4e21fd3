import ClusterBroker
import ClusterMetadata
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import ServiceToolkit

/// The way from a follower to the leader of its sources, which may be this broker.
struct SourceConnection {
    let link: SourceLink
    private let purpose: ConnectionKey.Purpose
    private let waits: ReplicaWaits

    /// A read from another broker fails if its answer is this late.
    static let timeoutMs: Int64 = 4500

    init(_ link: SourceLink, number: Int, _ waits: ReplicaWaits) {
        self.link = link
        purpose = .derivation(number)
        self.waits = waits
    }

    var isLocal: Bool { link.broker == waits.runner.broker.nodeID }

    /// Returns an answer for each turn; nil if the read has failed.
    func read(for turns: [Turn], of derivation: Derivation, maxWaitMs: Int32) async throws
        -> [ReadSourceResponse.Partitions]?
    {
        let request: ReadSourceRequest = .init(for: turns, of: derivation, maxWaitMs: maxWaitMs)
        let response: ReadSourceResponse? =
            if isLocal {
                try await SourceReader(request, waits).answer()
            } else {
                try await waits.runner.result { ask(request, $0) }
            }
        return response?.partitions.count == turns.count ? response?.partitions : nil
    }

    /// Sends a read to the other broker; `done` gets nil if that fails.
    func ask(
        _ request: ReadSourceRequest, _ done: @escaping @Sendable (ReadSourceResponse?) -> Void
    ) {
        waits.runner.broker.askBroker(
            link.broker, request, over: purpose,
            timeoutMs: Int64(max(request.maxWaitMs, SourceReader.waitMs.usual)) + Self.timeoutMs
        ) { done(try? $0.get()) }
    }
}

extension ReadSourceRequest {
    /// Asks for what follows the logs of these turns.
    init(for turns: [Turn], of derivation: Derivation, maxWaitMs: Int32) {
        self.init(topicId: derivation.source.id, firstEpoch: derivation.firstEpoch)
        self.maxWaitMs = maxWaitMs
        partitions = turns.map { turn in
            Partitions(
                index: turn.partition.sourceIndex, leaderEpoch: turn.report.sourceEpoch,
                offset: min(turn.log.end, turn.log.check?.next ?? turn.log.end).rawValue,
                committedEnd: turn.report.committedEnd,
                rowBytes: Int32(clamping: turn.log.rowBytes),
                expired: turn.expired ?? [])
        }
    }
}
