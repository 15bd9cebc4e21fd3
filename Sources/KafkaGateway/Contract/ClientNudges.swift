import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Relaying
import Syscalls

/// Leads the clients of one loop away from a broker that has fallen silent (decision 35).
///
/// A lost machine resets no connection, so its clients wait for their own timeouts, long after there are new leaders.
/// To go on, a client must ask for metadata, and release its requests to that broker. Each library needs its own cause
/// for that, and is harmed by some others: ``table`` has those that were seen to be harmless.
///
/// A *round* begins with each image that takes leaderships from a silent broker. A connection that is older than the
/// round is nudged once in it.
final class ClientNudges {
    /// A way to make a client act; the metric counts them by these names.
    enum Nudge: String, CaseIterable {
        /// A successful Produce gives the lost broker port 0 (KIP-951), so that the client drops that connection.
        case hint
        /// NOT_LEADER_OR_FOLLOWER for a healthy partition. It would reorder records without sequence numbers.
        case refusal
    }

    /// How Metadata has a lost broker.
    enum Listing {
        case omitted
        /// A client that keeps omitted brokers drops the connection to one whose address has changed.
        case portZero
    }

    /// What a client library gets from one of its versions on.
    struct Row {
        let library: ClientLibrary
        let since: [Int]
        let produce: Nudge?
        let fetch: Nudge?
        let listing: Listing
    }

    /// The first row that fits a client counts; a client without a row gets nothing.
    private static let table: [Row] = [
        Row(
            library: .librdkafka, since: [2, 10], produce: .hint, fetch: .refusal, listing: .omitted
        ),
        Row(
            library: .librdkafka, since: [2, 5], produce: .hint, fetch: .refusal, listing: .portZero
        ),
        Row(
            library: .librdkafka, since: [], produce: .refusal, fetch: .refusal, listing: .portZero),
        Row(library: .java, since: [], produce: nil, fetch: .refusal, listing: .omitted),
        Row(library: .kafkaPython, since: [3], produce: nil, fetch: .refusal, listing: .omitted),
    ]

    /// A silent broker that has lost leaderships.
    private struct Loss {
        let epoch: Int64
        let end: Instant
        /// The topics in which it has lost some, and those in which it still has some.
        let moved: Set<Uuid>
        var led: Set<Uuid> = []

        /// Whether a client of these topics can leave the broker; one that still needs it would only repeat its writes.
        func frees(clientOf topics: [Uuid]) -> Bool {
            led.isEmpty
                || topics.contains(where: moved.contains) && !topics.contains(where: led.contains)
        }
    }

    /// By then an idle client has refreshed its metadata by itself.
    private static let lossMs: Int64 = 300_000
    /// Each nudge brings a few Metadata requests, so a broker gives only so many in a millisecond, after the first ones.
    private static let maxPerMs: Int = 5
    private static let maxAtOnce: Int = 100
    /// Consumers first get the records that have waited for the silent broker, because a refusal pauses its partition.
    private static let fetchDelayMs: Int = 100

    /// The number of the latest round, which is all that a request looks at in a healthy cluster.
    private(set) var round: Int = 0
    private(set) var counts: [Nudge: Int] = [:]
    private var losses: [Int32: Loss] = [:]
    private var roundStart: Instant?
    private var givenInRound: Int = 0
    private let unanswering: () -> Set<Int32>

    /// `unanswering` returns the brokers that do not answer this broker's probes.
    init(unanswering: @escaping () -> Set<Int32>) {
        self.unanswering = unanswering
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
            let (moved, led) = Self.topics(of: id, from: old, to: new)
            if !moved.isEmpty {
                let earlier: Set<Uuid> = losses[id]?.moved ?? []
                losses[id] = Loss(
                    epoch: broker.epoch, end: loop.now.advanced(byMilliseconds: Self.lossMs),
                    moved: moved.union(earlier))
                round += 1
                roundStart = loop.now
                givenInRound = 0
            }
            losses[id]?.led = led
        }
    }

    private static func topics(of broker: Int32, from old: MetadataImage, to new: MetadataImage)
        -> (moved: Set<Uuid>, led: Set<Uuid>)
    {
        var moved: Set<Uuid> = []
        var led: Set<Uuid> = []
        for topic in new.topics.all {
            let before: PartitionList? = old.topics[topic.id]?.allPartitions
            for index in 0..<Int32(topic.allPartitions.count) {
                guard let leader = topic.allPartitions.leader(of: index), leader >= 0 else {
                    continue
                }
                if leader == broker {
                    led.insert(topic.id)
                } else if before?.leader(of: index) == broker {
                    moved.insert(topic.id)
                }
            }
        }
        return (moved, led)
    }

    private func isLost(_ id: Int32, _ loss: Loss, in image: MetadataImage, _ loop: LoopContext)
        -> Bool
    {
        guard loop.now < loss.end, let broker = image.brokers[id], broker.epoch == loss.epoch else {
            return false
        }
        return broker.isFenced || unanswering().contains(id)
    }

    /// The client's row; nil if it is to be left alone, as are those that know virtual brokers.
    private func row(for context: RequestContext) -> Row? {
        let connection: ConnectionInfo = context.connection
        guard !losses.isEmpty, context.loop.configuration.requests.nudgesClients,
            context.loop.isServing,
            connection.route?.asksForVirtualBrokers != true, let library = connection.library
        else { return nil }
        return Self.table.first {
            $0.library == library && connection.hasLibraryVersion(atLeast: $0.since)
        }
    }

    /// The lost brokers that a client of these topics can do without.
    private func lost(toClientOf topics: [Uuid], in loop: LoopContext) -> [BrokerImage] {
        losses.filter {
            isLost($0.key, $0.value, in: loop.image, loop) && $0.value.frees(clientOf: topics)
        }
        .keys.sorted().compactMap { loop.image.brokers[$0] }
    }
}

// MARK: - Produce and Fetch

extension RequestContext {
    /// Whether the connection has not had its turn in the latest round; this is on the way of every record.
    var awaitsNudge: Bool { connection.nudgedRound != loop.nudges.round }
}

extension ClientNudges {
    /// Returns the nudge that the client's library gets for this request; without one, the connection's turn is over.
    func planned(for context: RequestContext) -> Nudge? {
        let row: Row? = row(for: context)
        let nudge: Nudge? = context.header.apiKey == .produce ? row?.produce : row?.fetch
        let loop: LoopContext = context.loop
        guard let nudge,
            losses.contains(where: { isLost($0.key, $0.value, in: loop.image, loop) })
        else {
            context.connection.nudgedRound = round
            return nil
        }
        return nudge
    }

    /// Uses the connection's turn for a request about these topics, and returns the brokers that the client is to leave.
    ///
    /// If there are none, the caller gives no nudge, and a later request may get it.
    func take(_ nudge: Nudge, about topics: [Uuid], in context: RequestContext) -> [BrokerImage] {
        let loop: LoopContext = context.loop
        let elapsedMs: Int = roundStart.map { Int(loop.now.milliseconds(since: $0)) } ?? 0
        let share: Int = elapsedMs * Self.maxPerMs / LoopContext.loops(of: loop.configuration)
        guard givenInRound < Self.maxAtOnce + share,
            context.header.apiKey != .fetch || elapsedMs >= Self.fetchDelayMs
        else { return [] }
        let brokers: [BrokerImage] = lost(toClientOf: topics, in: loop)
        guard !brokers.isEmpty else { return [] }
        context.connection.nudgedRound = round
        givenInRound += 1
        counts[nudge, default: 0] += 1
        return brokers
    }
}

// MARK: - Metadata

extension ClientNudges {
    /// Takes the lost brokers out of an answer.
    ///
    /// Port 0 is only for requests that name their topics, because admin clients call every broker that is listed.
    func amend(
        _ response: inout MetadataResponse, to request: MetadataRequest, in context: RequestContext
    ) {
        guard let row = row(for: context) else { return }
        let lost: [BrokerImage] = lost(toClientOf: response.topics.map(\.topicId), in: context.loop)
        guard !lost.isEmpty else { return }
        let ids: [Int32] = lost.map(\.id)
        response.brokers.removeAll { ids.contains($0.nodeId) }
        if ids.contains(response.controllerId) {
            response.controllerId = response.brokers.first?.nodeId ?? -1
        }
        if row.listing == .portZero, request.topics?.isEmpty == false {
            response.brokers += lost.compactMap(context.closedAddress).map { .init($0) }
        }
    }
}

extension RequestContext {
    /// A broker's host with port 0, at which a client is refused at once.
    func closedAddress(of broker: BrokerImage) -> NodeAddress? {
        address(of: broker).map { NodeAddress(broker, host: $0.host, port: 0) }
    }
}
