import Administration
import Bytes
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText
import Syscalls

/// A member's share session with one leader, and the records that it holds there.
///
/// No request is repeated: after a failure the next fetch begins a new session.
final class QueueSession {
    let leader: Int32
    private let member: QueueMember
    /// What the next fetch asks for, with the partitions of a topic next to each other.
    var wanted: [FetchedBatches.Position] = []
    /// The partitions that the leader has in this session.
    private var known: [FetchedBatches.Position] = []
    private var held: [HeldRecords] = []
    /// The session epoch of the next request; 0 begins a session, and -1 ends it.
    private var epoch: Int32 = 0
    private var lockMs: Int64 = 0
    private var lastLock: Instant = .now()
    /// Whether a quota has kept records from the last fetch.
    private(set) var isThrottled: Bool = false

    /// The limit on one fetch, which bounds the memory of the records held.
    private static let maxBytes: Int32 = 4 << 20
    /// Acquires no more records than asked for (KIP-1206): each surplus record would use up a delivery attempt.
    private static let recordLimit: Int8 = 1

    init(of member: QueueMember, leader: Int32) {
        self.member = member
        self.leader = leader
    }

    var holdsRecords: Bool { !held.isEmpty }

    /// The record to print next.
    var next: PrintedRecord? { current.flatMap { held[$0].next } }

    private var current: Int? { held.firstIndex { $0.printedCount < $0.records.count } }

    /// Notes that ``next`` is written out.
    func advance() { if let current { held[current].printedCount += 1 } }

    /// Acquires records; it holds those of the other partitions also if one fails.
    func fetch(atMost count: Int32, waitMs: Int32) throws(ClientError) {
        var request: ShareFetchRequest = .init(
            groupId: member.group, memberId: member.id,
            shareSessionEpoch: wanted == known ? epoch : 0, maxWaitMs: waitMs, minBytes: 1,
            maxBytes: Self.maxBytes, maxRecords: count, batchSize: count,
            shareAcquireMode: Self.recordLimit)
        for place in wanted {
            if request.topics.last?.topicId != place.topicID { request.topics.append(.init()) }
            let partition: ShareFetchRequest.Topics.Partitions = .init(
                partitionIndex: place.partition.index)
            request.topics[request.topics.count - 1].topicId = place.topicID
            request.topics[request.topics.count - 1].partitions.append(partition)
        }
        epoch = 0
        known = wanted
        let answer = try member.client.using(.broker(leader)) { broker throws(ClientError) in
            guard broker.version(of: ShareFetchRequest.self) ?? 0 >= 2 else {
                throw .notSupported(address: broker.address.description, api: .shareFetch)
            }
            return try broker.askKeepingFrame(request)
        }
        try note(answer.response.errorCode, answer.response.errorMessage, request.shareSessionEpoch)
        lockMs = Int64(answer.response.acquisitionLockTimeoutMs)
        isThrottled = answer.response.throttleTimeMs > 0
        var failure: ClientError?
        for topic in answer.response.responses {
            let name = wanted.first { $0.topicID == topic.topicId }?.partition.topic ?? ""
            for part in topic.partitions {
                do throws(ClientError) {
                    try hold(part, of: name, topic.topicId, in: answer.frame.bytes)
                } catch {
                    failure = error
                }
            }
        }
        if let failure { throw failure }
    }

    /// Keeps the acquired records; their batches also have records that others hold, or that are done with.
    private func hold(
        _ part: ShareFetchResponse.Responses.Partitions, of topic: String, _ id: Uuid,
        in frame: RawSpan
    ) throws(ClientError) {
        let partition = part.partitionIndex
        let base = held.count
        try member.client.check(
            part.errorCode, "partition \(partition) of \(topic)", part.errorMessage)
        var end: Int64 = 0
        for range in part.acquiredRecords {
            guard end <= range.firstOffset, range.firstOffset <= range.lastOffset,
                range.lastOffset < .max
            else { throw .malformedAnswer(address: "broker \(leader)", api: .shareFetch) }
            end = range.lastOffset + 1
            held.append(
                HeldRecords(
                    topicID: id, partition: partition, offsets: range.firstOffset..<end,
                    readEnd: range.firstOffset))
        }
        guard end > 0, case .inFrame(let bytes) = part.records else { return }
        let fetched = FetchedRecords(copying: frame.extracting(bytes), of: topic, partition)
        let acquired = Offset(rawValue: held[base].offsets.lowerBound)..<Offset(rawValue: end)
        var index = base
        let readEnd = try fetched.forEachRecord(in: acquired, admits: { _ in true }) {
            place, record in
            while held[index].offsets.upperBound <= place.offset.rawValue { index += 1 }
            guard held[index].offsets.contains(place.offset.rawValue) else { return true }
            var printed = PrintedRecord(record, at: place, of: topic, partition)
            printed.deliveryCount = part.acquiredRecords[index - base].deliveryCount
            held[index].records.append(printed)
            return true
        }
        for index in base..<held.count {
            held[index].readEnd = min(readEnd.rawValue, held[index].offsets.upperBound)
        }
    }

    /// Renews the locks when a third of their time has passed (KIP-1222).
    func keepLocks() throws(ClientError) {
        guard Instant.now().milliseconds(since: lastLock) >= lockMs / 3, member.mayRenew else {
            return
        }
        try settle(rest: .renew)
    }

    /// Accepts what was printed, and releases or renews the rest.
    ///
    /// If the locks are lost, it says so and drops the records: the group delivers them again.
    func settle(rest: HeldRecords.AcknowledgeType) throws(ClientError) {
        guard holdsRecords else { return }
        var request = ShareAcknowledgeRequest()
        var printedCount = 0
        for index in held.indices {
            printedCount += held[index].printedCount
            let batches = held[index].settle(rest: rest)
            if !batches.isEmpty { request.add(batches, of: held[index]) }
        }
        request.isRenewAck = rest == .renew
        if rest == .release { held = [] }
        do throws(ClientError) {
            try send(request)
        } catch {
            held = []
            if printedCount > 0 {
                Notice.print(
                    "\(Count.of(printedCount, "printed record")) may come again: \(error.message)")
            }
            if case .refused(.invalidRecordState, _, _) = error { return }
            guard member.client.canRetry(error) else { throw error }
        }
    }

    /// Ends the session; if that fails, it ends with the connection.
    func close() {
        guard epoch > 0 else { return }
        epoch = -1
        try? send(ShareAcknowledgeRequest())
        epoch = 0
    }

    private func send(_ request: ShareAcknowledgeRequest) throws(ClientError) {
        var request = request
        request.groupId = member.group
        request.memberId = member.id
        request.shareSessionEpoch = epoch
        epoch = 0
        let answer = try member.client.using(.broker(leader)) { broker throws(ClientError) in
            try broker.ask(request)
        }
        try note(answer.errorCode, answer.errorMessage, request.shareSessionEpoch)
        for topic in answer.responses {
            for part in topic.partitions {
                try member.client.check(part.errorCode, "group \(member.group)", part.errorMessage)
            }
        }
    }

    /// Continues the session if the leader has taken a request.
    private func note(_ code: Int16, _ message: String?, _ sentEpoch: Int32) throws(ClientError) {
        try member.client.check(code, "group \(member.group)", message)
        epoch = sentEpoch == .max ? 1 : sentEpoch + 1
        lastLock = .now()
    }
}

extension ShareAcknowledgeRequest {
    /// The ranges of a partition must follow each other.
    fileprivate mutating func add(_ batches: [HeldRecords.Batch], of held: HeldRecords) {
        var topic = topics.last?.topicId == held.topicID ? topics.removeLast() : .init()
        var part =
            topic.partitions.last?.partitionIndex == held.partition
            ? topic.partitions.removeLast() : .init()
        topic.topicId = held.topicID
        part.partitionIndex = held.partition
        part.acknowledgementBatches += batches
        topic.partitions.append(part)
        topics.append(topic)
    }
}
