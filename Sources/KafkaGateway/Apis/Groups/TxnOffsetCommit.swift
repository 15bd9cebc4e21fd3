import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import ClusterReplication
package import KafkaMessages
package import KafkaProtocol
import LogEngine

/// TxnOffsetCommit (key 28): a producer notes in its transaction how far a group has read; that counts when
/// the transaction is committed (KIP-98).
///
/// - v2: the leader epoch of the record (KIP-320)
/// - v3: the member for which it is done (KIP-447)
/// - v4: a transaction that aborting would help (KIP-890)
/// - v5: the group is added to the transaction by it (KIP-890)
/// - v6: topics by id, and the errors of KIP-848 (KIP-1319)
package enum TxnOffsetCommit: Api {
    package static let key = ApiKey.txnOffsetCommit
    package static let versions: ClosedRange<Int16> = 0...6

    package static func begin(
        _ request: TxnOffsetCommitRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let byteCount: Int = frame.byteCount
        var request: TxnOffsetCommitRequest = request
        for index in request.topics.indices where context.version >= 6 {
            request.topics[index].name =
                context.image.topics[request.topics[index].topicId]?.name ?? ""
        }
        guard context.isRescaling(request.topics.lazy.map(\.name)) else {
            return begin(request, byteCount: byteCount, isCurrent: true, context)
        }
        return context.withLatestMetadata(keptByteCount: byteCount) { [request] isCurrent in
            begin(request, byteCount: byteCount, isCurrent: isCurrent, context)
        }
    }

    private static func begin(
        _ request: TxnOffsetCommitRequest, byteCount: Int, isCurrent: Bool,
        _ context: RequestContext
    ) -> Outcome {
        let commit = Commit(request, context)
        guard !commit.isEmpty else { return .reply(commit.reply()) }
        do throws(GroupError) {
            guard isCurrent, !context.connection.hasEnded else { throw .notAvailable }
            try context.checkClosure(
                ofGroupsIn: request.topics.lazy.compactMap { context.image.topics[$0.name]?.id })
            let partition = try context.namedGroup(request.groupId)
            var append = TransactionalAppend(usesNewProtocol: commit.producer.client == .implicit)
            let check = try partition.transactionCheck(
                by: commit.producer.identity, now: context.loop.wallTime)
            guard case .verify(let verificationGuard) = check else {
                return commit.write(to: partition, append, in: context.loop)
            }
            append.verificationGuard = verificationGuard
            guard commit.producer.mustAskCoordinator(in: context.loop) else {
                return commit.write(to: partition, append, in: context.loop)
            }
            return verify(commit, in: partition, append, keeping: byteCount, context.loop)
        } catch {
            return .reply(commit.reply(commit.code(of: error)))
        }
    }

    /// Asks the coordinator to add the group's partition to the transaction, or to confirm that it
    /// was, before anything is written.
    private static func verify(
        _ commit: Commit, in partition: OffsetsPartition, _ append: TransactionalAppend,
        keeping byteCount: Int, _ loop: LoopContext
    ) -> Outcome {
        var append = append
        let verification = TransactionVerification(
            [partition.replica.partition], of: commit.producer, in: loop
        ) { now in
            let check = try? partition.transactionCheck(by: commit.producer.identity, now: now)
            let renewed: VerificationGuard? =
                if case .verify(let verificationGuard)? = check { verificationGuard } else { nil }
            defer { append.verificationGuard = renewed }
            return renewed != append.verificationGuard
        }
        var awaited = DelayedWrite(after: verification, keptByteCount: byteCount) { answer, loop in
            if let refusal = answer[0] {
                return .reply(commit.reply(commit.producer.client.code(of: refusal)))
            }
            let left = commit.ofTopicsLeft(in: loop.image)
            guard !left.isEmpty else { return .reply(left.reply()) }
            return left.write(to: partition, append, in: loop)
        }
        return awaited.finish(in: loop).map(Outcome.reply) ?? .wait(awaited)
    }
}

// MARK: - What is committed

extension TxnOffsetCommit {
    /// The request, with what is known of its partitions.
    private struct Commit {
        let producer: TransactionalProducer
        private let request: TxnOffsetCommitRequest
        private let context: RequestContext
        /// The partitions that exist, and their positions in the request.
        private var rows: [Row]
        /// Those whose topics were deleted while it waited: as if they had been committed before, and had gone
        /// with their topics.
        private var gone: [Row] = []

        private struct Row {
            let topic: Int
            let partition: Int
            let place: TopicPartition
            let committed: CommittedOffset
        }

        init(_ request: TxnOffsetCommitRequest, _ context: RequestContext) {
            self.request = request
            self.context = context
            producer = TransactionalProducer(
                transactionalID: request.transactionalId,
                identity: ProducerIdentity(request.producerId, request.producerEpoch),
                client: TransactionProtocol(txnOffsetCommitVersion: context.version))
            let now = context.loop.wallTime
            rows = request.topics.enumerated().flatMap { topicIndex, topic -> [Row] in
                let known: TopicImage? =
                    context.version >= 6
                    ? context.image.topics[topic.topicId] : context.image.topics[topic.name]
                // An id that was unknown at first has not been authorized.
                guard let known, known.name == topic.name else { return [] }
                return topic.partitions.enumerated().compactMap { index, asked in
                    guard known.partition(asked.partitionIndex) != nil else { return nil }
                    var committed = CommittedOffset(
                        offset: asked.committedOffset, commitTimestamp: now)
                    committed.leaderEpoch = asked.committedLeaderEpoch
                    committed.metadata = asked.committedMetadata ?? ""
                    committed.topicID = known.id
                    return Row(
                        topic: topicIndex, partition: index,
                        place: TopicPartition(
                            topic: known.name,
                            partition: PartitionIndex(rawValue: asked.partitionIndex)),
                        committed: committed)
                }
            }
        }

        /// Whether none of its partitions exists.
        var isEmpty: Bool { rows.isEmpty }

        /// Returns the commit without the topics that were deleted while it waited.
        ///
        /// An offset of theirs would hide what was committed since of a topic that has the name now. A client
        /// that is told of an error tries again, and would do just that.
        func ofTopicsLeft(in image: MetadataImage) -> Commit {
            var left = self
            left.gone = rows.filter { image.topics[$0.committed.topicID] == nil }
            left.rows.removeAll { image.topics[$0.committed.topicID] == nil }
            return left
        }

        /// Commits, and waits until that is on the disk.
        func write(
            to partition: OffsetsPartition, _ append: TransactionalAppend, in loop: LoopContext
        ) -> Outcome {
            do throws(GroupError) {
                let outcome = try partition.commit(
                    committing, for: request.groupId,
                    in: TransactionalCommit(producer: producer.identity, append: append),
                    now: loop.now, wallTime: loop.wallTime)
                return AwaitedRecords.outcome(
                    response(outcome.value.map { $0?.code ?? .none }), after: outcome.goal,
                    in: partition,
                    late: response(rows.map { _ in .coordinatorNotAvailable }), context)
            } catch {
                guard error == .rescaled else { return .reply(reply(code(of: error))) }
                loop.warnings.warn(
                    about: "rescaled \(request.groupId.prefix(255))", now: loop.now,
                    "a transaction must be repeated, because a rescaling may have moved the records that it has read",
                    ["group": request.groupId, "transactionalId": request.transactionalId])
                return context.refusing(request, in: partition, with: reply(code(of: error)))
            }
        }

        private var committing: CommitRequest {
            var committing = CommitRequest()
            committing.memberID = request.memberId
            committing.instanceID = request.groupInstanceId
            committing.generation = request.generationId
            committing.knowsMemberEpochs = context.version >= 6
            committing.scalings = context.scalings(of: request.topics.lazy.map(\.name))
            committing.offsets = rows.map { ($0.place, $0.committed) }
            return committing
        }

        /// What the client is told of a group that refused: those before v2 end at a coordinator that loads,
        /// instead of trying again (KAFKA-7296).
        func code(of error: GroupError) -> ErrorCode {
            switch error {
            case .loading where context.version < 2: .coordinatorNotAvailable
            case .recordsTooLarge: .invalidCommitOffsetSize
            default: error.code
            }
        }

        /// The reply in which all partitions that exist have the code.
        func reply(_ code: ErrorCode = .none) -> Reply {
            context.reply(response(rows.map { _ in code }))
        }

        /// Every partition of the request in its order: those that exist with their codes, the others unknown.
        private func response(_ codes: [ErrorCode]) -> TxnOffsetCommitResponse {
            var response = TxnOffsetCommitResponse()
            response.topics = request.topics.map { asked in
                var topic = TxnOffsetCommitResponse.Topics()
                topic.name = asked.name
                topic.topicId = asked.topicId
                let isKnown: Bool = context.version < 6 || !asked.name.isEmpty
                let unknown: ErrorCode = isKnown ? .unknownTopicOrPartition : .unknownTopicId
                topic.partitions = asked.partitions.map { partition in
                    var answer = TxnOffsetCommitResponse.Topics.Partitions()
                    answer.partitionIndex = partition.partitionIndex
                    answer.errorCode = unknown.rawValue
                    return answer
                }
                return topic
            }
            let told = zip(rows, codes).map { ($0, $1) } + gone.map { ($0, ErrorCode.none) }
            for (row, code) in told {
                response.topics[row.topic].partitions[row.partition].errorCode = code.rawValue
            }
            return response
        }
    }
}
