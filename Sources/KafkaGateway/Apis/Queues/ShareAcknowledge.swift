package import KafkaMessages
package import KafkaProtocol
import Queues
import Syscalls

/// ShareAcknowledge (key 79): accepts, releases or rejects records that a share consumer holds (KIP-932).
///
/// - v2: renews locks (KIP-1222)
package enum ShareAcknowledge: Api {
    package static let key = ApiKey.shareAcknowledge
    package static let versions: ClosedRange<Int16> = 1...2

    package static func begin(
        _ request: ShareAcknowledgeRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let partitions = request.topics.lazy.flatMap(\.partitions)
        guard
            context.hasRoom(
                for: partitions.reduce(0) { $0 + $1.acknowledgementBatches.weight }, each: 800)
        else { return .close(.responseSize) }
        do throws(ShareFailure) {
            let call = try ShareCall(group: request.groupId, member: request.memberId, in: context)
            guard request.shareSessionEpoch != 0 else {
                throw ShareFailure(.invalidShareSessionEpoch)
            }
            context.connection.hasShareSessions = true
            let session = try call.queues.sessions.advance(
                call.consumer, epoch: request.shareSessionEpoch,
                on: ObjectIdentifier(context.connection))
            var pending = Pending(
                call: call,
                deadline: context.loop.now.advanced(byMilliseconds: ShareAcknowledgements.timeoutMs)
            )
            for topic in request.topics {
                for partition in topic.partitions {
                    pending.acknowledgements.add(
                        partition.acknowledgementBatches,
                        of: ShareTarget(topic.topicId, partition.partitionIndex),
                        mayRenew: request.isRenewAck, by: session.owner, call)
                }
            }
            if request.shareSessionEpoch == -1 {
                call.queues.endSession(of: call.consumer, now: context.loop.now)
            }
            return pending.finish(in: context.loop).map(Outcome.reply) ?? .wait(pending)
        } catch {
            return .reply(context.reply(ShareAcknowledgeResponse(error)))
        }
    }

    private struct Pending: Waiting {
        let call: ShareCall
        let deadline: Instant
        var acknowledgements = ShareAcknowledgements()

        var watched: [ObjectIdentifier] { acknowledgements.watched }
        var isAwaitedAtStop: Bool { true }
        var keptByteCount: Int { call.byteCount + acknowledgements.parts.count * 128 }

        mutating func finish(in loop: LoopContext) -> Reply? {
            guard acknowledgements.settle(isLast: loop.isDue(deadline), in: loop) else {
                return nil
            }
            var response: ShareAcknowledgeResponse = .init(
                acquisitionLockTimeoutMs: Int32(clamping: call.rules.lockMs))
            for part in acknowledgements.parts {
                if response.responses.last?.topicId != part.target.topicID {
                    response.responses.append(.init())
                    response.responses[response.responses.count - 1].topicId = part.target.topicID
                }
                var entry: ShareAcknowledgeResponse.Responses.Partitions = .init(
                    partitionIndex: part.target.partition,
                    errorCode: part.failure?.code.rawValue ?? 0, errorMessage: part.failure?.message
                )
                (entry.currentLeader.leaderId, entry.currentLeader.leaderEpoch) = call.leader(
                    of: part.target, after: part.failure, &response.nodeEndpoints)
                response.responses[response.responses.count - 1].partitions.append(entry)
            }
            return call.context.reply(response)
        }
    }
}
