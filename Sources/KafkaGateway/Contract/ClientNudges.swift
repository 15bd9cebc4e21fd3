import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages
import Syscalls

/// Leads the clients of one loop away from a broker that has fallen silent (decision 35).
///
/// A lost machine resets no connection, so its clients wait for their own timeouts, long after there are new leaders.
/// To go on, a client must ask for metadata, and a producer must also give up its requests to that broker and send them
/// again. The silent broker may return and store both copies. So a producer without idempotence is left alone until
/// other brokers lead all partitions of the silent one: no survivor knows to which of them it writes.
///
/// A *round* begins with each image that takes leaderships from a silent broker. A connection that is older than the
/// round is nudged at most once in it.
final class ClientNudges {
    /// A way to make a client act; the metric counts them by these names.
    enum Nudge: String, CaseIterable {
        /// A successful Produce gives the lost broker port 0 (KIP-951), so that librdkafka drops that connection.
        case hint
        /// A Fetch gets NOT_LEADER_OR_FOLLOWER for a healthy partition, so that the consumer asks for metadata.
        case refusal
    }

    /// A silent broker that has lost leaderships.
    private struct Loss {
        let epoch: Int64
        let end: Instant
        /// The topics in which it has lost some.
        let moved: Set<Uuid>
        /// Whether it still leads a partition, or may return to one that has no leader.
        var isNeeded: Bool
    }

    /// By then an idle client has refreshed its metadata by itself.
    private static let lossMs: Int64 = 300_000
    /// Each refusal brings a few Metadata requests, so a broker gives only so many in a millisecond, after the first ones.
    ///
    /// Hints have no such limit, because a producer that flushes sends no further request.
    private static let maxRefusalsPerMs: Int = 5
    private static let maxRefusalsAtOnce: Int = 100
    /// Consumers first get the records that have waited for the silent broker, because a refusal pauses its partition.
    private static let fetchDelayMs: Int = 100

    /// The number of the latest round, which is all that a request looks at in a healthy cluster.
    private(set) var round: Int = 0
    private(set) var counts: [Nudge: Int] = [:]
    var forecast: RoundForecast
    private var losses: [Int32: Loss] = [:]
    private var roundStart: Instant?
    private var refusalsInRound: Int = 0
    private let unanswering: () -> Set<Int32>

    /// `unanswering` returns the brokers that do not answer this broker's probes.
    init(unanswering: @escaping () -> Set<Int32>) {
        self.unanswering = unanswering
        forecast = RoundForecast(unanswering: unanswering)
    }

    /// Begins a round if `new` takes leaderships from a silent broker.
    func note(from old: MetadataImage, to new: MetadataImage, in loop: LoopContext) {
        // Other witnesses may be a few probes ahead of this broker.
        let silent: Set<Int32> = unanswering().filter { id in
            new.brokers[id]?.heldOut == .silent || new.brokers[id]?.isFenced == true
        }
        guard !silent.isEmpty || !losses.isEmpty else { return }
        losses = losses.filter { isLost($0.key, $0.value, in: new, loop) }
        for id in silent.union(losses.keys) {
            guard let broker = new.brokers[id] else { continue }
            let (moved, isNeeded) = Self.leaderships(of: id, from: old, to: new)
            let wasNeeded: Bool = losses[id]?.isNeeded ?? false
            losses[id]?.isNeeded = isNeeded
            guard !moved.isEmpty || wasNeeded && !isNeeded else { continue }
            losses[id] = Loss(
                epoch: broker.epoch, end: loop.now.advanced(byMilliseconds: Self.lossMs),
                moved: moved.union(losses[id]?.moved ?? []), isNeeded: isNeeded)
            round += 1
            roundStart = loop.now
            refusalsInRound = 0
            forecast.noteVerdict()
        }
    }

    /// The topics in which a broker has lost leaderships between two images, and whether it is still needed after that.
    private static func leaderships(
        of broker: Int32, from old: MetadataImage, to new: MetadataImage
    )
        -> (moved: Set<Uuid>, isNeeded: Bool)
    {
        var moved: Set<Uuid> = []
        var isNeeded: Bool = false
        for topic in new.topics.all {
            let before: PartitionList? = old.topics[topic.id]?.allPartitions
            for index in 0..<Int32(topic.allPartitions.count) {
                guard let leader = topic.allPartitions.leader(of: index) else { continue }
                if leader != broker, before?.leader(of: index) == broker { moved.insert(topic.id) }
                if leader == broker
                    || leader < 0 && topic.allPartitions[Int(index)].replicas.contains(broker)
                {
                    isNeeded = true
                }
            }
        }
        return (moved, isNeeded)
    }

    private func isLost(_ id: Int32, _ loss: Loss, in image: MetadataImage, _ loop: LoopContext)
        -> Bool
    {
        guard loop.now < loss.end, let broker = image.brokers[id], broker.epoch == loss.epoch else {
            return false
        }
        return broker.isFenced || unanswering().contains(id)
    }

    /// The lost brokers by ascending id; none for a client that is to be left alone.
    private func lost(for context: RequestContext) -> [(broker: BrokerImage, loss: Loss)] {
        guard !losses.isEmpty, context.mayBeNudged else { return [] }
        let loop: LoopContext = context.loop
        return losses.sorted { $0.key < $1.key }.compactMap { id, loss in
            guard isLost(id, loss, in: loop.image, loop) else { return nil }
            return loop.image.brokers[id].map { ($0, loss) }
        }
    }
}

extension RequestContext {
    /// Whether the connection has not had its turn in the latest round; this is on the way of every record.
    var awaitsNudge: Bool { connection.nudgedRound != loop.nudges.round }

    /// Whether nudges were seen to be harmless for this client; those that know virtual brokers are left alone.
    var mayBeNudged: Bool {
        guard loop.configuration.requests.nudgesClients, loop.isServing,
            connection.route?.asksForVirtualBrokers != true
        else { return false }
        return switch connection.library {
        case .librdkafka, .java: true
        case .kafkaPython: connection.hasLibraryVersion(atLeast: [3])
        case nil: false
        }
    }
}

// MARK: - Produce, Fetch and Metadata

extension ClientNudges {
    /// Uses the connection's turn for a hint, and returns the brokers that the producer can leave without harm.
    func takeHint(in context: RequestContext) -> [BrokerImage] {
        context.connection.nudgedRound = round
        let brokers: [BrokerImage] = lost(for: context)
            .filter { !$0.loss.isNeeded || context.connection.isIdempotent == true }.map(\.broker)
        if !brokers.isEmpty { counts[.hint, default: 0] += 1 }
        return brokers
    }

    /// Uses the connection's turn for a refusal, and returns the topics in which lost brokers have lost leaderships.
    ///
    /// With nil the Fetch is not refused. If it has only come too early, a later one gets the turn.
    func takeRefusal(in context: RequestContext) -> Set<Uuid>? {
        let known: [Loss] = lost(for: context).map(\.loss)
        guard let roundStart, !known.isEmpty else {
            context.connection.nudgedRound = round
            return nil
        }
        let elapsedMs: Int = Int(context.loop.now.milliseconds(since: roundStart))
        let share: Int =
            elapsedMs * Self.maxRefusalsPerMs / LoopContext.loops(of: context.loop.configuration)
        guard elapsedMs >= Self.fetchDelayMs, refusalsInRound < Self.maxRefusalsAtOnce + share
        else { return nil }
        context.connection.nudgedRound = round
        refusalsInRound += 1
        counts[.refusal, default: 0] += 1
        return known.reduce(into: []) { $0.formUnion($1.moved) }
    }

    /// Takes the lost brokers out of an answer, so that librdkafka 2.10 and later drops them, also as coordinators.
    ///
    /// One that is still needed stays until it is fenced, from when on Kafka omits it too.
    func amend(_ response: inout MetadataResponse, in context: RequestContext) {
        let ids: [Int32] = lost(for: context).filter { !$0.loss.isNeeded || $0.broker.isFenced }
            .map(\.broker.id)
        response.brokers.removeAll { ids.contains($0.nodeId) }
        if ids.contains(response.controllerId) {
            response.controllerId = response.brokers.first?.nodeId ?? -1
        }
    }
}
