import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// DeleteRecords (key 21): deletes the oldest records of partitions (KIP-107).
///
/// The response waits until the new log start offsets are durable.
package enum DeleteRecords: Api {
    package static let key = ApiKey.deleteRecords
    package static let versions: ClosedRange<Int16> = 0...2

    package static func begin(
        _ request: DeleteRecordsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var pending = Pending(request, in: context)
        return pending.finish(in: context.loop).map(Outcome.reply) ?? .wait(pending)
    }

    /// Deletions that are under way, each partition on its own.
    struct Pending: Waiting {
        private var timeout: RequestDeadline
        private let header: ReplyHeader
        private var response = DeleteRecordsResponse()
        private var deletions: [Deletion] = []

        /// What is done with a partition, and its position in the response.
        private struct Deletion {
            let replica: Replica
            let topic: Int
            let partition: Int
            var step: Step

            /// What is waited for.
            enum Step {
                /// Acknowledged records must be synced before they are deleted; an `asked` of nil means
                /// the high watermark.
                case syncing(upTo: Offset, asked: Offset?)
                /// The records are gone for readers; the new start is on its way to the disk.
                case deleted(start: Offset)
            }
        }

        init(_ request: DeleteRecordsRequest, in context: RequestContext) {
            timeout = RequestDeadline(timeoutMs: request.timeoutMs, in: context.loop)
            header = context.replyHeader
            for asked in request.topics {
                let image = context.image.topics[asked.name]
                response.topics.append(DeleteRecordsResponse.Topics(name: asked.name))
                for partition in asked.partitions {
                    begin(partition, of: image, in: context)
                }
            }
        }

        private mutating func begin(
            _ asked: DeleteRecordsRequest.Topics.Partitions, of image: TopicImage?,
            in context: RequestContext
        ) {
            let topic = response.topics.count - 1
            var entry: DeleteRecordsResponse.Topics.Partitions = .init(
                partitionIndex: asked.partitionIndex, lowWatermark: -1)
            switch DeleteRecords.route(asked, of: image, in: context) {
            case .refused(let code): entry.errorCode = code.rawValue
            case .here(let replica):
                let end = replica.endAfterSync
                let offset = asked.offset == -1 ? end : Offset(rawValue: asked.offset)
                deletions.append(
                    Deletion(
                        replica: replica, topic: topic,
                        partition: response.topics[topic].partitions.count,
                        step: .syncing(upTo: min(offset ?? .zero, end ?? .zero), asked: offset)))
            }
            response.topics[topic].partitions.append(entry)
        }

        var deadline: Instant { timeout.deadline }

        var watched: [ObjectIdentifier] { deletions.map { ObjectIdentifier($0.replica) } }

        var isAwaitedAtStop: Bool { true }

        mutating func finish(in loop: LoopContext) -> Reply? {
            let end = timeout.end(in: loop)
            var open: [Deletion] = []
            for deletion in deletions {
                guard let step = proceed(with: deletion, in: loop) else { continue }
                guard !end.covers(deletion.replica) else {
                    fail(deletion, .requestTimedOut)
                    continue
                }
                open.append(deletion)
                open[open.count - 1].step = step
            }
            deletions = open
            return deletions.isEmpty ? header.reply(response) : nil
        }

        /// Advances a deletion as far as is possible without blocking.
        ///
        /// - Returns: the step at which it waits, or nil once its result is in the response.
        private mutating func proceed(
            with deletion: Deletion, in loop: LoopContext
        ) -> Deletion.Step? {
            let replica = deletion.replica
            let start: Offset
            switch deletion.step {
            case .deleted(let known): start = known
            case .syncing(let end, let asked):
                guard !replica.watch(before: end, tell: loop.mailbox) else { return deletion.step }
                do throws(ReplicaError) {
                    start = try loop.broker.checkpoints.deleteRecords(of: replica, before: asked)
                } catch {
                    fail(deletion, error.code)
                    return nil
                }
            }
            guard !replica.watch(durableStartBefore: start, tell: loop.mailbox) else {
                return .deleted(start: start)
            }
            if replica.isStartDurable(at: start) {
                response.topics[deletion.topic].partitions[deletion.partition].lowWatermark =
                    start.rawValue
            } else {
                fail(deletion, replica.status.isOnline ? .notLeaderOrFollower : .kafkaStorageError)
            }
            return nil
        }

        private mutating func fail(_ deletion: Deletion, _ error: ErrorCode) {
            response.topics[deletion.topic].partitions[deletion.partition].errorCode =
                error.rawValue
        }
    }

    /// The replica of which records are to be deleted, or why none may be.
    private static func route(
        _ asked: DeleteRecordsRequest.Topics.Partitions, of topic: TopicImage?,
        in context: RequestContext
    ) -> Route {
        guard topic?.isInternal != true else { return .refused(.invalidTopicException) }
        let route = context.loop.route(topic, asked.partitionIndex)
        guard case .here(let replica) = route, let topic else { return route }
        guard asked.offset >= -1 else { return .refused(.offsetOutOfRange) }
        // Strom's own clients have flushed the lake table, unless their user gives the rows up.
        guard topic.definition.isCreatedTable, !context.connection.isFromStrom,
            replica.hasUnreadRecords(
                before: Offset(rawValue: asked.offset == -1 ? .max : asked.offset))
        else { return route }
        context.loop.warnings.warn(
            about: "unflushed \(topic.name)", now: context.loop.now,
            "records are not deleted, because their lake table lacks them; `strom topic delete-records` flushes it first",
            ["topic": topic.name])
        return .refused(.policyViolation)
    }
}
