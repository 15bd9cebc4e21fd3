import ClusterBroker
import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaProtocol
import Syscalls

/// Tells whether a round of ``ClientNudges`` is about to begin, so that the answer to a Produce can wait for its hint.
///
/// A producer that flushes or commits sends nothing while it waits for the lost broker. Its only hint rides on the
/// answers that the survivors owe it, and those are ready as soon as the silent follower leaves the in-sync set. That is
/// before the round in two ways. A leader may drop the follower as slow, just before the controller's verdict. And
/// replicas follow a new image before the loops get it.
struct RoundForecast {
    /// The longest wait for a round, which never comes if only a link between two brokers is cut.
    static let maxWaitMs: Int64 = 500
    /// Much less than the time between a broker's late probes and its leaving the in-sync sets.
    private static let quietMs: Int64 = 50

    private let unanswering: () -> Set<Int32>
    /// Until then all brokers are taken to answer, so that a Produce in a healthy cluster takes no lock.
    private var quietEnd: Instant?
    /// When the loop stops waiting for the controller's verdict; it waits once for each silence.
    private var verdictDeadline: Instant?

    init(unanswering: @escaping () -> Set<Int32>) {
        self.unanswering = unanswering
    }

    /// The brokers that do not answer and are not fenced yet.
    mutating func suspects(in loop: LoopContext) -> [BrokerImage] {
        guard loop.image.brokers.count > 1, quietEnd.map({ $0 <= loop.now }) ?? true else {
            return []
        }
        let found: [BrokerImage] = unanswering().compactMap { loop.image.brokers[$0] }
            .filter { !$0.isFenced }
        if found.isEmpty {
            quietEnd = loop.now.advanced(byMilliseconds: Self.quietMs)
            verdictDeadline = nil
        }
        return found
    }

    /// Whether records that were committed without these suspects may be ahead of a round.
    mutating func expectsRound(about suspects: [BrokerImage], in loop: LoopContext) -> Bool {
        guard !suspects.isEmpty else { return false }
        if loop.broker.quorum.log.highWatermark > loop.image.end { return true }
        guard loop.configuration.membership.silenceTimeoutMs != nil,
            suspects.contains(where: { $0.heldOut != .silent })
        else { return false }
        let deadline: Instant = verdictDeadline ?? loop.now.advanced(byMilliseconds: Self.maxWaitMs)
        verdictDeadline = deadline
        return loop.now < deadline
    }

    /// Notes that a round has begun.
    mutating func noteVerdict() { verdictDeadline = nil }
}
