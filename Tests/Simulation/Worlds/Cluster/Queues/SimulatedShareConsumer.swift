internal import Bytes
internal import ClusterBroker
internal import ClusterPeers
internal import ClusterReplication
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import Queues
internal import SimulationCore
internal import Syscalls

/// A member of a share group that gives all kinds of verdicts, and sometimes pauses until its locks have expired.
///
/// It stays with a broker as long as that gives it records, so it also uses a leader that was replaced. All of it runs
/// in the world's one thread.
final class SimulatedShareConsumer: @unchecked Sendable {
    private typealias Verdict = (target: ShareTarget, offset: Int64, kind: RecordVerdict.Kind)

    private final class Session: @unchecked Sendable {
        let connection: SimulatedConnection
        var epoch: Int32 = 0

        init(_ connection: SimulatedConnection) { self.connection = connection }
    }

    let name: String
    /// Whether it accepts all records at once.
    var isDiligent = false
    private let topics: [Uuid: SharedTopic]
    private let coordinators: SharedTopic
    private let checker: QueueChecker
    private let stage: ClusterStage
    private var memberEpoch: Int32 = 0
    private var assigned: [ShareTarget] = []
    private var sessions: [PeerAddress: Session] = [:]
    private var isOver = false

    init(_ name: String, of clients: QueueClients, on stage: ClusterStage) {
        self.name = name
        self.stage = stage
        coordinators = clients.coordinators
        checker = clients.checker
        topics = Dictionary(uniqueKeysWithValues: clients.topics.map { ($0.id, $0) })
        sendHeartbeat(to: nil)
        choosePartition()
    }

    /// Crashes; the brokers see its connections end if that `isNoticed`.
    func end(isNoticed: Bool) {
        isOver = true
        for session in sessions.values { session.connection.end(isNoticed: isNoticed) }
    }

    private func sendHeartbeat(to coordinator: PeerAddress?) {
        guard !isOver else { return }
        guard let coordinator else {
            return stage.findLeader(of: 0, of: coordinators, after: 100_000) { [self] in
                sendHeartbeat(to: $0?.address)
            }
        }
        var request = ShareGroupHeartbeatRequest()
        request.groupId = QueueClients.group
        request.memberId = name
        request.memberEpoch = memberEpoch
        request.subscribedTopicNames = topics.values.map(\.name).sorted()
        stage.request(request, to: coordinator, timeoutMs: 1500) { [self] response in
            let code = response.map { ErrorCode(rawValue: $0.errorCode) }
            if code == .unknownMemberId || code == .fencedMemberEpoch { memberEpoch = 0 }
            guard let response, response.errorCode == 0 else { return sendHeartbeat(to: nil) }
            memberEpoch = response.memberEpoch
            assigned =
                response.assignment?.topicPartitions.flatMap { topic in
                    topic.partitions.map { ShareTarget(topic.topicId, $0) }
                } ?? assigned
            stage.later(500_000) { [self] in sendHeartbeat(to: coordinator) }
        }
    }

    // MARK: Records

    private func choosePartition() {
        guard !isOver else { return }
        guard !assigned.isEmpty else { return stage.later(100_000) { [self] in choosePartition() } }
        let target = stage.draw { $0.pick(assigned) }
        guard let topic = topics[target.topicID] else { return }
        stage.findLeader(of: target.partition, of: topic, after: 100_000) { [self] route in
            guard !isOver, let address = route?.address else { return choosePartition() }
            let session =
                sessions[address].flatMap { $0.connection.isOpen ? $0 : nil }
                ?? Session(SimulatedConnection(to: address, on: stage))
            sessions[address] = session
            fetch(target, with: [], in: session)
        }
    }

    private func fetch(_ target: ShareTarget, with verdicts: [Verdict], in session: Session) {
        guard !isOver else { return }
        var request = request(for: target, with: verdicts)
        request.shareSessionEpoch = session.epoch
        session.epoch = session.epoch + 1
        for verdict in verdicts {
            checker.sent(verdict.kind, on: place(verdict.target, verdict.offset))
        }
        let askedAt = stage.now
        let witness = SimulatedConnection.Witness<PeerReply<ShareFetchResponse>>(answered: {
            [self] in
            check($0, from: $1, on: session.connection, askedAt: askedAt)
        })
        session.connection.send(EncodedRequest(request) { $0 }, timeoutMs: 2000, witness: witness) {
            [self] result in
            guard let response = try? result.get().response, response.errorCode == 0 else {
                session.connection.close()
                return choosePartition()
            }
            let next = take(response, to: verdicts)
            guard !next.isEmpty else { return choosePartition() }
            let pauses = !isDiligent && stage.draw { $0.happens(0.1) }
            stage.later(within: pauses ? 500_000..<6_000_000 : 0..<(isDiligent ? 1000 : 200_000)) {
                [self] in
                fetch(
                    target, with: stage.draw { pauses && $0.happens(0.5) } ? [] : next, in: session)
            }
        }
    }

    private func request(for target: ShareTarget, with verdicts: [Verdict]) -> ShareFetchRequest {
        var request = ShareFetchRequest()
        request.groupId = QueueClients.group
        request.memberId = name
        request.batchSize = 10
        request.isRenewAck = verdicts.contains { $0.kind == .renew }
        (request.maxWaitMs, request.maxBytes, request.maxRecords) =
            request.isRenewAck ? (0, 0, 0) : (200, 1 << 20, stage.draw { $0.pick([3, 20, 200]) })
        request.shareAcquireMode = stage.draw { $0.pick([0, 1]) }
        request.topics = Set(verdicts.map(\.target) + [target]).map { target in
            var partition = ShareFetchRequest.Topics.Partitions()
            partition.partitionIndex = target.partition
            partition.acknowledgementBatches = verdicts.filter { $0.target == target }.map {
                verdict in
                var batch = ShareFetchRequest.Topics.Partitions.AcknowledgementBatches()
                batch.firstOffset = verdict.offset
                batch.lastOffset = verdict.offset
                batch.acknowledgeTypes = [verdict.kind.rawValue]
                return batch
            }
            var topic = ShareFetchRequest.Topics()
            topic.topicId = target.topicID
            topic.partitions = [partition]
            return topic
        }
        return request
    }

    /// Returns the verdicts on the records that it holds now.
    private func take(_ response: ShareFetchResponse, to verdicts: [Verdict]) -> [Verdict] {
        response.parts.flatMap { target, part in
            let taken = verdicts.filter { $0.target == target && part.acknowledgeErrorCode == 0 }
            for verdict in taken {
                checker.confirmed(verdict.kind, on: place(target, verdict.offset), now: stage.now)
            }
            let held =
                taken.filter { $0.kind == .renew }.map(\.offset)
                + part.acquiredRecords.flatMap { $0.firstOffset...$0.lastOffset }
            return held.map { (target, $0, isDiligent ? .accept : judge($0)) }
        }
    }

    private func judge(_ offset: Int64) -> RecordVerdict.Kind {
        offset % 50 == 7
            ? .release
            : stage.draw {
                $0.happens(0.85) ? .accept : $0.pick([.release, .release, .reject, .renew])
            }
    }

    private func check(
        _ reply: PeerReply<ShareFetchResponse>, from process: SimulatedProcess,
        on connection: SimulatedConnection, askedAt: Int64
    ) {
        for (target, part) in reply.response.parts {
            let epoch =
                process.broker.replica(of: target.topicID, target.partition)?.leaderEpoch ?? .none
            let lock = QueueChecker.Lock(
                connection: connection,
                leader: connection.line == nil
                    ? [process.node, process.number, Int(epoch.rawValue)] : nil, askedAt: askedAt)
            let bytes = Array(reply.bytes(of: part.records))
            var (sent, position): (Set<Int64>, Int) = ([], 0)
            while let header = unsafe RecordBatchHeader(bytes.span.bytes, at: position) {
                sent.formUnion(header.baseOffset.rawValue..<header.nextOffset.rawValue)
                position += header.byteCount
            }
            for range in part.acquiredRecords {
                for offset in range.firstOffset...range.lastOffset {
                    checker.delivered(
                        place(target, offset), count: range.deliveryCount,
                        isSent: sent.contains(offset), lock, now: stage.now)
                }
            }
        }
    }

    private func place(_ target: ShareTarget, _ offset: Int64) -> QueueChecker.RecordID {
        .init(
            partition: TopicPartition(topics[target.topicID]?.name ?? "", target.partition),
            offset: offset)
    }
}

extension ShareFetchResponse {
    fileprivate var parts: [(ShareTarget, Responses.Partitions)] {
        responses.flatMap { topic in
            topic.partitions.map { (ShareTarget(topic.topicId, $0.partitionIndex), $0) }
        }
    }
}
