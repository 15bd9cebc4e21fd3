import Bytes
import ClusterBroker
import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import ClusterReplication
import Configuration
package import KafkaMessages
package import KafkaProtocol
import LogEngine
import Syscalls

/// WriteTxnMarkers (key 27): the coordinator of a transaction, or an operator, ends it in partitions that
/// this broker leads (T-12, T-19, KIP-98).
///
/// - v2: the version of the transaction's protocol (KIP-1228)
/// - tagged: Strom's coordinators add the topic's id, and a ``LogEngine/MarkerFence`` for each partition
package enum WriteTxnMarkers: Api {
    package static let key = ApiKey.writeTxnMarkers
    package static let versions: ClosedRange<Int16> = 1...2

    package static func begin(
        _ request: WriteTxnMarkersRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var pending = Pending(context)
        for marker in request.markers {
            pending.write(marker, context)
        }
        return pending.finish(in: context.loop).map(Outcome.reply) ?? .wait(pending)
    }

    /// A request whose markers are appended, and which waits until they are committed.
    struct Pending: Waiting {
        let deadline: Instant
        private let header: ReplyHeader
        private var response = WriteTxnMarkersResponse()
        private var goals: [Goal] = []

        private struct Goal {
            let replica: Replica
            let batch: AppendedBatch
            let marker: Int
            let topic: Int
            let partition: Int
        }

        init(_ context: RequestContext) {
            deadline = context.loop.now.advanced(
                byMilliseconds: context.loop.configuration.requests.timeoutMs)
            header = context.replyHeader
        }

        var watched: [ObjectIdentifier] { goals.map { ObjectIdentifier($0.replica) } }

        var isAwaitedAtStop: Bool { true }

        mutating func finish(in loop: LoopContext) -> Reply? {
            let asked = goals
            goals = []
            for goal in asked {
                switch goal.replica.fate(of: goal.batch, tell: loop.mailbox) {
                case .durable: continue
                case .underWay: goals.append(goal)
                case .lost: fail(goal, .notLeaderOrFollower)
                }
            }
            guard goals.isEmpty || loop.isDue(deadline) else { return nil }
            for goal in goals { fail(goal, .requestTimedOut) }
            goals = []
            return header.reply(response)
        }

        private mutating func fail(_ goal: Goal, _ error: ErrorCode) {
            response.markers[goal.marker].topics[goal.topic].partitions[goal.partition].errorCode =
                error.rawValue
        }
    }
}

// MARK: - Writing

extension WriteTxnMarkers.Pending {
    mutating func write(
        _ asked: WriteTxnMarkersRequest.Markers, _ context: RequestContext
    ) {
        var answer: WriteTxnMarkersResponse.Markers = .init(producerId: asked.producerId)
        for (place, topic) in asked.topics.enumerated() {
            var row: WriteTxnMarkersResponse.Markers.Topics = .init(name: topic.name)
            for (position, index) in topic.partitionIndexes.enumerated() {
                var part: WriteTxnMarkersResponse.Markers.Topics.Partitions = .init(
                    partitionIndex: index)
                do throws(MarkerRefusal) {
                    let (replica, batch) = try append(asked, topic, position, context)
                    goals.append(
                        Goal(
                            replica: replica, batch: batch, marker: response.markers.count,
                            topic: place, partition: position))
                } catch {
                    part.errorCode = error.code.rawValue
                }
                row.partitions.append(part)
            }
            answer.topics.append(row)
        }
        response.markers.append(answer)
    }

    private struct MarkerRefusal: Error {
        let code: ErrorCode
    }

    /// - Returns: where it was appended, and what must be committed.
    private func append(
        _ asked: WriteTxnMarkersRequest.Markers, _ named: WriteTxnMarkersRequest.Markers.Topics,
        _ position: Int, _ context: RequestContext
    ) throws(MarkerRefusal) -> (Replica, AppendedBatch) {
        // A marker that names no producer would end nothing, and stay in the log forever.
        guard asked.producerId >= 0, asked.producerEpoch >= 0 else {
            throw MarkerRefusal(code: .invalidRequest)
        }
        guard let topic = context.image.topics[named.name],
            named.topicId.isZero || named.topicId == topic.id
        else { throw MarkerRefusal(code: .unknownTopicOrPartition) }
        let fence: MarkerFence? = named.leaderEpochs.dropFirst(position).first.map {
            MarkerFence(
                leaderEpoch: LeaderEpoch(rawValue: $0), decidedAt: Offset(rawValue: asked.decidedAt)
            )
        }
        switch context.loop.route(topic, named.partitionIndexes[position]) {
        case .refused(let code): throw MarkerRefusal(code: code)
        case .here(let replica):
            do throws(ReplicaError) {
                return (replica, try append(asked, to: replica, fence, context))
            } catch {
                throw MarkerRefusal(code: error.code)
            }
        }
    }

    /// Offsets that are pending in a partition of `__consumer_offsets` come into force with the marker, or
    /// are dropped.
    private func append(
        _ asked: WriteTxnMarkersRequest.Markers, to replica: Replica, _ fence: MarkerFence?,
        _ context: RequestContext
    ) throws(ReplicaError) -> AppendedBatch {
        let marker = TransactionMarker(
            isCommit: asked.transactionResult, coordinatorEpoch: asked.coordinatorEpoch)
        let producer = ProducerIdentity(asked.producerId, asked.producerEpoch)
        guard replica.partition.topic == TopicName.consumerOffsets else {
            return try replica.appendMarker(
                marker, producerID: producer.id, producerEpoch: producer.epoch,
                transactionVersion: asked.transactionVersion, fence: fence,
                now: context.loop.wallTime)
        }
        guard
            let groups = context.broker.groups.partition(at: replica.partition.partition.rawValue)
        else { throw .notLeader(leader: -1, epoch: replica.status.leaderEpoch) }
        return try groups.end(
            marker, of: producer.id, epoch: producer.epoch,
            transactionVersion: asked.transactionVersion, fence: fence, now: context.loop.wallTime)
    }
}
