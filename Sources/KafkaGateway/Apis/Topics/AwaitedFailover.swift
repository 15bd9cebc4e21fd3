import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry

/// A Metadata request that waits, because its answer would name a broker whose process has ended.
///
/// A client asks as soon as it has lost a connection, a few milliseconds before there are new leaders. If it hears
/// the old ones, it backs off: librdkafka for up to a second.
struct AwaitedFailover: Waiting {
    private(set) var deadline: Instant
    /// The request, and the room that it was given for its answer.
    let keptByteCount: Int
    private let latest: Instant
    private let probes: [Int]
    private let request: MetadataRequest
    private let context: RequestContext

    /// Nil if the request can be answered now, or if there is no memory to keep it.
    init?(_ request: MetadataRequest, in context: RequestContext) {
        guard context.image.brokers.count > 1 else { return nil }
        let loop = context.loop
        probes = context.connection.isFromLibrdkafka ? Self.probeLeaders(of: request, loop) : []
        latest = loop.now.advanced(byMilliseconds: BrokerLiveness.maxWaitMs)
        guard let end = Self.waitEnd(for: probes, loop) else { return nil }
        let kept = (request.topics ?? []).reduce(context.header.clientID?.utf8.count ?? 0) {
            $0 + ApiTable.partByteCount + ($1.name?.utf8.count ?? 0)
        }
        guard kept <= loop.memory.allowance, loop.memory.ledger.hasRoom(forReplyOf: kept) else {
            return nil
        }
        keptByteCount = kept
        deadline = min(end, latest)
        self.request = request
        self.context = context
    }

    var watched: [ObjectIdentifier] {
        [ObjectIdentifier(context.loop.imageWatch), ObjectIdentifier(context.broker.liveness)]
    }

    var canEndEarly: Bool { true }

    mutating func finish(in loop: LoopContext) -> Reply? {
        guard !loop.isDue(latest), let end = Self.waitEnd(for: probes, loop) else {
            return Metadata.reply(to: request, in: context)
        }
        deadline = min(end, latest)
        return nil
    }

    private static func waitEnd(for probes: [Int], _ loop: LoopContext) -> Instant? {
        loop.broker.liveness.waitEnd(for: probes, in: loop.image, at: loop.now, tell: loop.mailbox)
    }

    /// Probes the leaders of the topics that a request names.
    ///
    /// librdkafka asks only once, and often before this broker has seen one of its own connections end.
    private static func probeLeaders(of request: MetadataRequest, _ loop: LoopContext) -> [Int] {
        let image = loop.image
        var topics = Set<String>()
        var leaders = Set<Int32>()
        for asked in request.topics ?? [] {
            guard
                let topic = image.topics[asked.topicId] ?? asked.name.flatMap({ image.topics[$0] }),
                topics.insert(topic.name).inserted
            else { continue }
            for partition in topic.allPartitions { leaders.insert(partition.leader) }
        }
        return leaders.sorted().compactMap { leader in
            image.brokers[leader].flatMap { loop.broker.liveness.probe($0, at: loop.now) }
        }
    }
}
