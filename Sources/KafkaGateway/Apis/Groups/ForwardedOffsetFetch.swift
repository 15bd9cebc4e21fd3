import Bytes
import ClusterBroker
import ClusterGroups
import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

/// An OffsetFetch of librdkafka that gets the coordinator's answer, wherever it has arrived.
///
/// The admin client of librdkafka remembers a coordinator for minutes, and follows a null pointer at each error that
/// tells it to look for another one. So it never hears those errors: the request goes to the coordinator, and the
/// connection ends if none answers within `offsets.commit.timeout.ms`.
///
/// This broker has authorized the request, and the amendment in its context hides what the client may not see. The
/// coordinator gets a plain OffsetFetch, which Apache Kafka and older versions answer too.
struct ForwardedOffsetFetch: Waiting {
    private enum Attempt {
        case paused(until: Instant)
        case here(any Waiting)
        /// The answer is nil if the broker has given none that may be passed on to the client.
        case elsewhere(broker: Int32, Answer<OffsetFetch.GroupResponse?>)
    }

    private let request: OffsetFetchRequest
    private let group: OffsetFetch.Asked
    private let context: RequestContext
    private let time: Range<Instant>
    private var attempt: Attempt
    let keptByteCount: Int

    /// The errors that say that the coordinator is elsewhere, or not ready.
    private static let withheld: [ErrorCode] = [
        .notCoordinator, .coordinatorNotAvailable, .coordinatorLoadInProgress,
    ]

    /// Whether the client may be the admin client.
    ///
    /// A consumer sends the same bytes, so only its membership tells it apart. One that was given its partitions with
    /// `assign()` takes this way too.
    static func isNeeded(on connection: ConnectionInfo) -> Bool {
        connection.facts.group == nil && connection.isFromLibrdkafka
    }

    init(
        _ request: OffsetFetchRequest, for group: OffsetFetch.Asked, byteCount: Int,
        _ context: RequestContext
    ) {
        var kept = context
        kept.forgetClient()
        let now = context.loop.now
        let timeoutMs = context.loop.configuration.offsets.commitTimeoutMs
        self.request = request
        self.group = group
        self.context = kept
        time = now..<now.advanced(byMilliseconds: timeoutMs)
        attempt = .paused(until: now)
        keptByteCount = byteCount
    }

    /// The state of the request after this broker has tried to answer it.
    func outcome(after first: Outcome) -> Outcome {
        var waiting = self
        switch first {
        case .wait(let inner): waiting.attempt = .here(inner)
        case .reply(let reply) where Self.isWithheld(reply): break
        default: return first
        }
        return waiting.finish(in: context.loop).map(Outcome.reply) ?? .wait(waiting)
    }

    var deadline: Instant {
        guard case .paused(let end) = attempt else { return time.upperBound }
        return min(end, time.upperBound)
    }

    var watched: [ObjectIdentifier] {
        switch attempt {
        case .paused: []
        case .here(let waiting): waiting.watched
        case .elsewhere(_, let answer):
            [ObjectIdentifier(answer), ObjectIdentifier(context.loop.imageWatch)]
        }
    }

    var isAwaitedAtStop: Bool {
        if case .paused = attempt { false } else { true }
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        if let reply = proceed(in: loop) { return reply }
        guard loop.isDue(time.upperBound) else { return nil }
        // Not `Reply.endOfConnection`: a consumer takes that for a lasting error, and does not ask again.
        return .hangUp(.noAnswer)
    }

    private mutating func proceed(in loop: LoopContext) -> Reply? {
        switch attempt {
        case .paused(let end): return loop.now >= end ? begin(in: loop) : nil
        case .here(var waiting):
            let reply = waiting.finish(in: loop)
            attempt = .here(waiting)
            return reply.flatMap { accept($0, in: loop) }
        case .elsewhere(let broker, let answer):
            switch answer.current {
            case .some(let told?):
                return context.reply(OffsetFetch.response(request, [told], context))
            case .some(nil): pause(in: loop)
            // A coordinator that was replaced may stand still.
            case .none: if coordinator(in: loop.image) != broker { return begin(in: loop) }
            }
            return nil
        }
    }

    private mutating func begin(in loop: LoopContext) -> Reply? {
        if let broker = coordinator(in: loop.image), broker != loop.broker.nodeID {
            attempt = .elsewhere(broker: broker, ask(broker, in: loop))
            return nil
        }
        switch OffsetFetch.answerHere(request, context) {
        case .reply(let reply): return accept(reply, in: loop)
        case .wait(let waiting): attempt = .here(waiting)
        default: pause(in: loop)
        }
        return nil
    }

    private mutating func accept(_ reply: Reply, in loop: LoopContext) -> Reply? {
        guard Self.isWithheld(reply) else { return reply }
        pause(in: loop)
        return nil
    }

    /// Pauses for an eighth of the time so far: a handover takes milliseconds, and a failover seconds.
    private mutating func pause(in loop: LoopContext) {
        let pauseMs = 5 + loop.now.milliseconds(since: time.lowerBound) / 8
        attempt = .paused(until: loop.now.advanced(byMilliseconds: pauseMs))
    }

    private static func isWithheld(_ reply: Reply) -> Bool {
        reply.errors.contains { withheld.contains(ErrorCode(rawValue: $0.code)) }
    }

    private func coordinator(in image: MetadataImage) -> Int32? {
        guard let topic = image.topics[TopicName.consumerOffsets] else { return nil }
        let index = GroupCoordinator.partition(
            of: group.groupId, count: Int32(topic.partitions.count))
        return topic.partition(index).flatMap { $0.leader < 0 ? nil : $0.leader }
    }

    private func ask(_ broker: Int32, in loop: LoopContext) -> Answer<OffsetFetch.GroupResponse?> {
        let answer = Answer<OffsetFetch.GroupResponse?>(to: loop)
        var question = OffsetFetchByName()
        question.request.groups = [group]
        question.request.requireStable = request.requireStable
        loop.broker.core.askBroker(
            broker, question, over: .groupOffsets,
            timeoutMs: loop.configuration.offsets.commitTimeoutMs
        ) { result in
            let told = (try? result.get())?.groups.first
            let code = ErrorCode(rawValue: told?.errorCode ?? 0)
            // A refusal is about this broker's permissions, and says nothing of the client's.
            let isUsable = !Self.withheld.contains(code) && code != .groupAuthorizationFailed
            answer.give(isUsable ? told : nil)
        }
        return answer
    }
}

/// An OffsetFetch in the versions that have a list of groups, and topics by their names.
private struct OffsetFetchByName: RequestMessage {
    typealias Response = OffsetFetchResponse

    static let apiKey: Int16 = OffsetFetchRequest.apiKey
    static let versions: ClosedRange<Int16> = 8...9
    static let flexibleFrom: Int16 = OffsetFetchRequest.flexibleFrom

    var request: OffsetFetchRequest = OffsetFetchRequest()

    init() {}

    init(fieldsFrom reader: inout ByteReader, version: Int16) {
        request = OffsetFetchRequest(fieldsFrom: &reader, version: version)
    }

    func encode(to writer: inout ByteWriter, version: Int16) {
        request.encode(to: &writer, version: version)
    }
}
