import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// ListOffsets (key 2): offsets by time, or at the ends of the log.
///
/// - v2: isolation levels
/// - v4: leader epochs (KIP-320)
/// - v7: the record with the largest timestamp (KIP-734)
/// - v8, v9, v11: the ends of the local and of the tiered log (KIP-405, KIP-1005, KIP-1023)
/// - tagged fields of Strom: the ``Backlog`` of readers, and the id by which a broker rules out another topic of the same name
package enum ListOffsets: Api {
    package static let key = ApiKey.listOffsets
    package static let versions: ClosedRange<Int16> = 1...11

    typealias Asked = ListOffsetsRequest.Topics.Partitions
    typealias Entry = ListOffsetsResponse.Topics.Partitions

    package static func begin(
        _ request: ListOffsetsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        var pending = Pending(request, in: context)
        return pending.finish(in: context.loop).map(Outcome.reply) ?? .wait(pending)
    }

    /// A question that waits: about the end of logs, until all that was acknowledged before is on the disk, and therefore
    /// visible; about records in the object store, until they are here.
    struct Pending: Waiting {
        private let end: Instant
        /// Until when it waits for the object store.
        private let tierEnd: Instant
        private let request: ListOffsetsRequest
        private var context: RequestContext
        /// How far the high watermarks must get.
        private var goals: [(replica: Replica, end: Offset)] = []
        private var response: ListOffsetsResponse?
        /// The entries of ``response`` that wait for the object store.
        private var unfinished: [Unfinished] = []

        private struct Unfinished {
            let topic: Int
            let partition: Int
            let question: Asked
            let replica: Replica
        }

        init(_ request: ListOffsetsRequest, in context: RequestContext) {
            let requests = context.loop.configuration.requests
            end = context.loop.now.advanced(byMilliseconds: requests.timeoutMs)
            tierEnd = context.loop.now.advanced(
                byMilliseconds: request.timeoutMs > 0
                    ? Int64(request.timeoutMs) : requests.tierListOffsetsMs)
            self.request = request
            self.context = context
            self.context.forgetClient()
            guard request.replicaId == -1 else { return }
            for topic in request.topics {
                let image = context.image.topics[topic.name]
                for partition in topic.partitions where ListOffsets.isAboutEnd(partition) {
                    let route = context.loop.route(image, partition.partitionIndex)
                    guard case .here(let replica) = route, let end = replica.endAfterSync else {
                        continue
                    }
                    goals.append((replica, end))
                }
            }
        }

        var deadline: Instant { unfinished.isEmpty ? end : tierEnd }

        var watched: [ObjectIdentifier] {
            goals.map { ObjectIdentifier($0.replica) }
                + unfinished.map { ObjectIdentifier($0.replica) }
        }

        var isAwaitedAtStop: Bool { true }

        var keptByteCount: Int {
            request.topics.reduce(0) { $0 + $1.partitions.count * Self.partitionByteCount }
        }

        /// About what a partition takes while its ListOffsets waits.
        private static let partitionByteCount = 64

        mutating func finish(in loop: LoopContext) -> Reply? {
            while let (replica, goal) = goals.last {
                guard replica.watch(before: goal, tell: loop.mailbox) else {
                    goals.removeLast()
                    continue
                }
                guard loop.isDue(end) else { return nil }
                break
            }
            var response =
                response
                ?? ListOffsets.response(to: request, isLate: !goals.isEmpty, in: context)
            goals = []
            if self.response == nil { noteUnfinished(in: response, loop) }
            retryLookups(&response, in: loop)
            self.response = response
            return unfinished.isEmpty || loop.isDue(tierEnd) ? context.reply(response) : nil
        }

        /// Notes the partitions that have no answer yet.
        private mutating func noteUnfinished(in response: ListOffsetsResponse, _ loop: LoopContext)
        {
            for (place, topic) in response.topics.enumerated() {
                // The entries have the order of their questions, so each search goes on after the last.
                var questions: ArraySlice<Asked> = request.topics[place].partitions[...]
                for (index, entry) in topic.partitions.enumerated()
                where entry.errorCode == ErrorCode.requestTimedOut.rawValue {
                    let route = loop.route(
                        context.image.topics[topic.name], entry.partitionIndex)
                    questions = questions.drop { $0.partitionIndex != entry.partitionIndex }
                    guard case .here(let replica) = route, let question = questions.first else {
                        continue
                    }
                    unfinished.append(
                        Unfinished(
                            topic: place, partition: index, question: question, replica: replica))
                }
            }
        }

        /// Repeats those lookups; the loop is woken when another attempt may succeed.
        private mutating func retryLookups(
            _ response: inout ListOffsetsResponse, in loop: LoopContext
        ) {
            unfinished.removeAll { each in
                _ = each.replica.progress(tell: loop.mailbox)
                let entry = ListOffsets.entry(
                    each.question, of: context.image.topics[request.topics[each.topic].name],
                    request, isLate: false, in: context)
                response.topics[each.topic].partitions[each.partition] = entry
                return entry.errorCode != ErrorCode.requestTimedOut.rawValue
            }
        }
    }

    /// Whether a question is about the latest offset, the largest timestamp, or a time.
    private static func isAboutEnd(_ asked: Asked) -> Bool {
        asked.timestamp == -1 || isByTime(asked)
    }

    /// Whether a question is about a time, or about the largest timestamp.
    static func isByTime(_ asked: Asked) -> Bool {
        asked.timestamp >= 0 || asked.timestamp == -3
    }

    /// What is known now; `isLate` says that the disk was not waited for to the end.
    private static func response(
        to request: ListOffsetsRequest, isLate: Bool, in context: RequestContext
    ) -> ListOffsetsResponse {
        var response = ListOffsetsResponse()
        var positions = 0
        // A topic may be listed several times, so the mentions are counted over the whole request.
        var mentions: [String: [Int32: Int]] = [:]
        for asked in request.topics {
            var counts: [Int32: Int] = mentions.removeValue(forKey: asked.name) ?? [:]
            for partition in asked.partitions { counts[partition.partitionIndex, default: 0] += 1 }
            mentions[asked.name] = counts
        }
        response.topics = request.topics.map { asked in
            var topic: ListOffsetsResponse.Topics = .init(name: asked.name)
            var counts: [Int32: Int] = mentions.removeValue(forKey: asked.name) ?? [:]
            defer { mentions[asked.name] = counts }
            var image: TopicImage? = context.image.topics[asked.name]
            if !asked.topicId.isZero, asked.topicId != image?.id { image = nil }
            topic.partitions = asked.partitions.compactMap { partition in
                guard let count = counts.removeValue(forKey: partition.partitionIndex) else {
                    return nil
                }
                positions += partition.readerOffsets.count
                guard count == 1, positions <= Backlog.maxPositions else {
                    return refusal(.invalidRequest, of: partition)
                }
                return entry(partition, of: image, request, isLate: isLate, in: context)
            }
            return topic
        }
        return response
    }

    private static func refusal(_ error: ErrorCode, of partition: Asked) -> Entry {
        var entry = Entry()
        entry.partitionIndex = partition.partitionIndex
        entry.errorCode = error.rawValue
        return entry
    }

    private static func entry(
        _ asked: Asked, of topic: TopicImage?, _ request: ListOffsetsRequest, isLate: Bool,
        in context: RequestContext
    ) -> Entry {
        guard let question = OffsetSpec(asked.timestamp, version: context.version) else {
            return refusal(.unsupportedVersion, of: asked)
        }
        let allowsFollower = request.replicaId == Replica.debuggingID
        switch context.loop.route(
            topic, asked.partitionIndex, allowsFollower: allowsFollower,
            epoch: LeaderEpoch(rawValue: asked.currentLeaderEpoch))
        {
        case .refused(let error):
            return refusal(error, of: asked)
        case .here(let replica):
            do throws(ReplicaError) {
                guard !isLate || !isAboutEnd(asked) || replica.endAfterSync == nil else {
                    throw .offsetNotAvailable
                }
                return try look(up: question, in: replica, asked, request, context)
            } catch .offsetNotAvailable where context.version < 5 {
                return refusal(.leaderNotAvailable, of: asked)
            } catch {
                return refusal(error.code, of: asked)
            }
        }
    }

    private static func look(
        up question: OffsetSpec, in replica: Replica, _ asked: Asked, _ request: ListOffsetsRequest,
        _ context: RequestContext
    ) throws(ReplicaError) -> Entry {
        var entry: Entry = .init(partitionIndex: asked.partitionIndex)
        let memory = context.loop.memory
        memory.endExpansion()
        let found = try replica.offset(
            for: question.query,
            currentLeaderEpoch: LeaderEpoch(rawValue: asked.currentLeaderEpoch),
            isolation: ReadRequest.Isolation(rawValue: request.isolationLevel) ?? .readUncommitted,
            replicaID: request.replicaId, expandingTo: memory.maxExpandedBytes,
            taking: { memory.expand(to: $0) })
        guard let found else { return entry }
        entry.backlogs = asked.readerOffsets.compactMap {
            context.broker.lagMeter.backlogs.backlog(from: $0, in: replica)
        }
        entry.offset = found.offset.rawValue
        entry.timestamp = found.timestamp.rawValue
        entry.leaderEpoch = found.leaderEpoch.rawValue
        return entry
    }

    /// What a timestamp on the wire asks for; those below zero mean special places (F-15).
    private struct OffsetSpec {
        let query: OffsetQuery

        init?(_ timestamp: Int64, version: Int16) {
            switch timestamp {
            case 0...: query = .timestamp(Timestamp(rawValue: timestamp))
            case -1: query = .latest
            case -2: query = .earliest
            case -3 where version >= 7: query = .maxTimestamp
            case -4 where version >= 8: query = .earliestLocal
            case -5 where version >= 9: query = .latestTiered
            case -6 where version >= 11: query = .earliestPendingUpload
            default: return nil
            }
        }
    }
}
