import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import SchemaRegistry
import ServiceToolkit
import Syscalls

/// Decides changes on the leader of `_schemas`, one at a time.
///
/// A decision rests on the whole log, all of it committed. Its records are appended only if the log still ends there in
/// the same epoch, and it is answered when they are committed. So no id is given twice, whoever else writes or leads.
final class ChangeDecider: Sendable {
    /// A decision, and the log that it rests on.
    private struct Proposal: Sendable {
        let decision: Registry.Decision
        let replica: Replica
        let epoch: LeaderEpoch
        let end: Offset
    }

    private let runner: ServiceRunner
    private let copy: RegistryCopy
    private let alerts: RegistryAlerts
    /// Where its last records have ended.
    private let written: Lock<(replica: ObjectIdentifier, epoch: LeaderEpoch, end: Offset)?> = Lock(
        nil)
    private let oneAtATime = Semaphore(permits: 1)
    /// Above this memory use, the registry accepts only deletions and changes of settings.
    private let maxBytes: Int

    init(_ copy: RegistryCopy, _ runner: ServiceRunner, _ alerts: RegistryAlerts, maxBytes: Int) {
        self.alerts = alerts
        self.copy = copy
        self.runner = runner
        self.maxBytes = maxBytes
    }

    /// Decides a change when all earlier ones have ended.
    func decide(_ change: Change) async throws -> Change.Outcome {
        try await oneAtATime.withPermit {
            try await runner.retrying(during: change.time) {
                while true {
                    if let outcome = try await attempt(change) { return outcome }
                }
            } orElse: { (refusal: RegistryResponse) -> Change.Outcome in
                .answered(refusal)
            }
        }
    }

    /// Returns nil if the change must be decided again, because the copy or the log has moved on.
    private func attempt(_ change: Change) async throws -> Change.Outcome? {
        // An image from before the election may not have counted the records that the election has lost.
        guard let log = SchemasLog(on: runner.broker), let replica = log.replica,
            case let status = replica.status, status.isLeader,
            status.leaderEpoch <= log.partition.leaderEpoch
        else { return .notLeader }
        guard try copy.apply(log.page(after: copy.position, leadingSince: status.leaderEpoch))
        else {
            try await runner.yield()
            return nil
        }
        let end = Offset(rawValue: copy.position.nextOffset)
        let (decision, needed) = copy.use { contents in
            contents.registry.note(losses: log.losses, atMs: runner.broker.wallTime.rawValue)
            return change.decision(of: &contents.registry)
        }
        guard needed.isEmpty else { return .needs(needed) }
        guard decision.answer != .unprepared else {
            return try await prepare(until: change.time.upperBound) ? nil : .answered(.unprepared)
        }
        guard !decision.batches.isEmpty else { return .answered(decision.answer) }
        if let objection = MergedSubject(of: change.request, in: runner.broker.image)?.objection(
            in: copy.use { $0.registry })
        {
            return .answered(.refusedByTable(objection))
        }
        if let objection = try await decision.objection(to: change.request, in: copy, on: runner) {
            return .answered(.refusedByTable(objection))
        }
        if let topicProblem = log.topicProblem { throw topicProblem }
        try checkRoom(for: change)
        if replica.status.endOffset == end {
            try await OtherRegistries.check(with: runner)
            let proposal = Proposal(
                decision: decision, replica: replica, epoch: status.leaderEpoch, end: end)
            if let outcome = try await commit(proposal, until: change.time.upperBound) {
                return outcome
            }
        }
        return try await awaitEarlierRecords(in: replica, during: change.time)
            ? nil : .answered(.timedOut("Earlier records of _schemas are not committed"))
    }

    /// Parses the schemas of other writers in steps, between which reads run; it returns false if the time is up.
    private func prepare(until deadline: Instant) async throws -> Bool {
        while runner.now < deadline {
            let isDone = copy.use { $0.registry.prepare() }
            try await runner.yield()
            if isDone { return true }
        }
        return false
    }

    private func checkRoom(for change: Change) throws(RegistryFailure) {
        guard change.request.method == "POST", copy.use({ $0.registry.memory }) > maxBytes else {
            return
        }
        throw .permanent(
            .storeFailed(
                "The schemas fill half of strom.memory.bytes; delete some for good, or raise it"))
    }

    /// Waits until records that the decision has not seen are committed; it returns false if the time is up.
    private func awaitEarlierRecords(in replica: Replica, during time: Range<Instant>) async throws
        -> Bool
    {
        while runner.now < time.upperBound {
            try await runner.backOff(since: time.lowerBound)
            let status = replica.status
            guard status.isOnline, status.isLeader, status.highWatermark < status.endOffset else {
                return true
            }
        }
        return false
    }

    /// Appends a decision's records and waits for their commit; it returns nil if the log no longer ends where it did.
    private func commit(_ proposal: Proposal, until deadline: Instant) async throws
        -> Change.Outcome?
    {
        let replica = proposal.replica
        let now = runner.broker.wallTime
        var last: AppendedBatch?
        for records in proposal.decision.batches {
            var batch = RecordBatchBuilder()
            for record in records {
                batch.append(timestamp: now.rawValue, key: record.key, value: record.value)
            }
            let appended: AppendedBatch?
            do throws(ReplicaError) {
                appended = try replica.append(
                    batch, at: last?.end ?? proposal.end, in: proposal.epoch, now: now)
            } catch {
                guard last == nil else { return .unknown }
                throw RegistryFailure(error)
            }
            guard let appended else { return last == nil ? nil : .unknown }
            let before = written.withLock {
                exchange(&$0, with: (ObjectIdentifier(replica), proposal.epoch, appended.end))
            }
            if last == nil, let before, before.replica == ObjectIdentifier(replica),
                before.epoch == proposal.epoch,
                copy.figures.lastSchemaOffset >= before.end.rawValue
            {
                alerts.noteOtherWriter(at: runner.now)
            }
            last = appended
        }
        guard let last else { preconditionFailure("a proposal has records") }
        let start = runner.now
        while true {
            switch replica.fate(of: last, tell: nil) {
            case .durable: return .answered(proposal.decision.answer)
            case .underWay where runner.now < deadline: try await runner.backOff(since: start)
            case .underWay, .lost: return .unknown
            }
        }
    }
}
