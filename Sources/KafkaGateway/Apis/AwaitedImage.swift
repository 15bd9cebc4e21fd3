import ClusterBroker
import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The answer to a change of metadata, held back until the image that holds the change is in force
/// on this loop: who is told that a topic exists can use it.
struct AwaitedImage<Response: ResponseMessage>: Waiting {
    let deadline: Instant
    let watched: [ObjectIdentifier]
    private let offset: Offset
    /// The epoch of the record at the offset; nil if the controller was replaced at once.
    private let epoch: LeaderEpoch?
    private let header: ReplyHeader
    private let response: Response
    /// What is answered where the time is up first, or another controller has overruled this one: what was
    /// asked for may be done later, or never.
    private let late: Response

    /// Answers at once where the image is there, else waits for it as long as `request.timeout.ms` lets it.
    ///
    /// A client's own time-out does not end the wait: in Apache Kafka, too, it only limits how long a change
    /// may wait before it is made.
    static func outcome(
        _ response: Response, at offset: Offset, late: Response, in context: RequestContext
    ) -> Outcome {
        guard context.image.offset < offset else { return .reply(context.reply(response)) }
        return .wait(
            AwaitedImage(
                deadline: context.loop.now.advanced(
                    byMilliseconds: context.loop.configuration.requests.timeoutMs),
                watched: [ObjectIdentifier(context.loop.imageWatch)], offset: offset,
                epoch: context.broker.quorum.epoch(ofDecisionAt: offset),
                header: context.replyHeader,
                response: response, late: late))
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        if loop.image.offset >= offset {
            let isKept = epoch.map { loop.broker.quorum.hasKept(offset, from: $0) } ?? false
            return header.reply(isKept ? response : late)
        }
        return loop.isDue(deadline) ? header.reply(late) : nil
    }
}
