import ClusterBroker
import ClusterMetadata
import ClusterRaft
import Configuration
package import KafkaMessages
package import KafkaProtocol
package import Syscalls

/// The response to a metadata change, delayed until this loop's metadata image contains the change.
///
/// A client that is told that a topic exists can therefore use it at once.
package struct AwaitedImage<Response: ResponseMessage>: Waiting {
    package let deadline: Instant
    package let watched: [ObjectIdentifier]
    private let offset: Offset
    /// The epoch of the record at the offset; nil if the controller was replaced at once.
    private let epoch: LeaderEpoch?
    private let header: ReplyHeader
    /// Gives the response for an image that has the change, or nil to wait for a later one.
    private let response: (MetadataImage) -> Response?
    /// The response after a timeout, or if a new controller has replaced the record; the change may or may not happen.
    private let late: Response

    /// Replies at once if the image has reached `offset`, and otherwise waits for up to `request.timeout.ms`.
    ///
    /// A client's own time-out does not end the wait: in Apache Kafka, too, it only limits how long a change
    /// may wait before it is made.
    package static func outcome(
        _ response: Response, at offset: Offset, late: Response, in context: RequestContext
    ) -> Outcome {
        outcome(at: offset, late: late, in: context) { _ in response }
    }

    /// Waits for a change that later records complete; `response` returns nil until an image has those.
    static func outcome(
        at offset: Offset, late: Response, in context: RequestContext,
        _ response: @escaping (MetadataImage) -> Response?
    ) -> Outcome {
        if context.image.offset >= offset, let response = response(context.image) {
            return .reply(context.reply(response))
        }
        return .wait(
            AwaitedImage(
                deadline: context.loop.now.advanced(
                    byMilliseconds: context.loop.configuration.requests.timeoutMs),
                watched: [ObjectIdentifier(context.loop.imageWatch)], offset: offset,
                epoch: context.broker.quorum.epoch(ofDecisionAt: offset),
                header: context.replyHeader,
                response: response, late: late))
    }

    package mutating func finish(in loop: LoopContext) -> Reply? {
        if loop.image.offset >= offset {
            let isKept = epoch.map { loop.broker.quorum.hasKept(offset, from: $0) } ?? false
            if let answer = isKept ? response(loop.image) : late { return header.reply(answer) }
        }
        return loop.isDue(deadline) ? header.reply(late) : nil
    }
}
