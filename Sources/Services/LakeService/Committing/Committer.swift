import Bytes
import ClusterBroker
import ClusterMetadata
import Encoding
import KafkaMessages
import Scheduling
import ServiceToolkit
import Syscalls
import Telemetry

/// The leader of partition 0 decides when its topic's table is synced and maintained, and reports failures.
///
/// One ``TableSync`` or ``TableMaintenance`` runs at a time. Correctness needs none of the committer's state: another
/// committer begins with the pointer alone.
final class Committer: Sendable {
    private struct State {
        /// The task that works on the table takes this value out, so there is only one such task.
        var maintenance: TableMaintenance?
        /// When the last sync began.
        var began: Instant?
        /// No flush starts a sync before this time.
        var quietUntil: Instant?
        /// The flushes that wait for a sync which has not begun.
        var waiting: [Reply] = []
        var syncFailures = FailureStreak()
        var maintenanceFailures = FailureStreak()
        /// Whether the last sync has committed, perhaps for some partitions only.
        var hasCommitted = false
        var isRetired = false
        /// The last closing of the topic that this committer has taken up.
        var closing: Int64?

        var isBusy: Bool { maintenance == nil }
    }

    /// Failures with no success between them.
    private struct FailureStreak {
        var count = 0
        var since: Instant?
        var last: (fault: LakeError, time: Instant)?

        mutating func note(_ fault: LakeError?, at now: Instant) {
            self =
                fault.map { FailureStreak(count: count + 1, since: since ?? now, last: ($0, now)) }
                ?? FailureStreak()
        }
    }

    let topicName: String
    let erasures: Erasures
    private let topicID: Uuid
    private let job: TableJob
    private let lake: Lake
    private let counts: Lock<LakeCounts>
    private let notes: Lock<TableNotes>
    private let state: Lock<State>

    /// Flushes cause at most one commit in this time, because each commit adds small files and a snapshot.
    private static let flushMs: Int64 = 1000
    /// This bounds the memory of flushes that pile up while the store hangs.
    private static let maxWaiting = 1024
    private static let backoff = Backoff(firstMs: 500, maxMs: 30_000)
    /// Transient errors raise the alert only after this time, since a failover needs no operator.
    private static let alertDelayMs: Int64 = 60_000
    /// The lake counts as stuck if none of its steps has ended for so long.
    private static let maxStallMs: Int64 = 120_000
    private static let stuck: LakeError = .permanent(
        "a call to the store or the disk does not return")

    init(of topic: TopicImage, in lake: Lake, _ counts: Lock<LakeCounts>, isResting: Bool = false) {
        topicName = topic.name
        topicID = topic.id
        job = TableJob(.lake, of: topic)
        self.lake = lake
        self.counts = counts
        notes = Lock(TableNotes(isResting: isResting, mark: lake.context.newID().low))
        let maintenance = TableMaintenance(of: topic.id, in: lake, notes)
        erasures = maintenance.erasures
        state = Lock(State(maintenance: maintenance))
    }

    /// Why the last sync or maintenance has failed.
    var lastFault: LakeError? {
        state.withLock { ($0.syncFailures.last ?? $0.maintenanceFailures.last)?.fault }
    }

    /// Why the job may not run, the reason of the last failure, or else a warning about the table.
    var currentProblem: String? {
        (lake.obstacle(to: job) ?? lastFault)?.reason ?? notes.withLock { $0.currentProblem }
    }

    /// The end of its interval if it only waits for that, so that ``proceed(everyMs:)`` would do nothing before.
    func endOfWait(forMs interval: Int64) -> Instant? {
        state.withLock { state in
            state.isBusy || state.syncFailures.count > 0
                ? nil : state.began?.advanced(byMilliseconds: interval)
        }
    }

    /// Begins a sync if one is due.
    func proceed(everyMs interval: Int64) {
        let now = lake.now
        if lake.runner.isStalled(forMs: Self.maxStallMs), state.withLock({ $0.isBusy }),
            lastFault?.cause != Self.stuck.cause
        {
            note(Self.stuck, in: \.syncFailures)
        }
        begin { state in
            guard let began = state.began else { return true }
            guard let last = state.syncFailures.last else {
                return now.milliseconds(since: began) >= interval
            }
            let delay = Self.backoff.delayMs(afterFailures: state.syncFailures.count)
            // A partition that fails does not hold back the others.
            let isPartial = state.hasCommitted || last.fault.isRetriable
            return now.milliseconds(since: last.time) >= (isPartial ? min(delay, interval) : delay)
        }
    }

    /// Returns when the table has every record that is stable now, or when the attempt has failed.
    func flush() async throws -> AskLakeResponse {
        do {
            return try await lake.runner.result { done in
                let ahead = state.withLock { state in
                    defer {
                        if state.waiting.count < Self.maxWaiting { state.waiting.append(done) }
                    }
                    return state.waiting.count
                }
                guard ahead < Self.maxWaiting else {
                    throw LakeError.permanent("too many flushes wait for the table")
                }
                if ahead == 0 { serveWaiting() }
            }
        } catch let error as LakeError {
            return AskLakeResponse(error)
        }
    }

    /// Begins to complete the table of a topic that is being deleted, unless it has begun.
    func finish(_ topic: TopicImage, for closing: Int64) {
        guard state.withLock({ exchange(&$0.closing, with: closing) }) != closing else { return }
        let closed = ClosedTopic(topic: topic, closing: closing, committer: self, lake: lake)
        lake.runner.start { try await closed.finish() }
    }

    var isRetired: Bool { state.withLock { $0.isRetired } }

    /// Makes the next sync accept the losses and the divergence that the table has noted so far; any thread may ask.
    func settle() {
        let positions = lake.broker.image.lakeTables[topic: topicID]?.pointer.positions ?? []
        notes.withLock {
            $0.settledCounts = positions.map(\.lossCount)
            $0.settledEvents = $0.divergence?.count ?? 0
        }
    }

    /// Clears the table's alerts, because this broker no longer commits it.
    func retire() {
        state.withLock { $0.isRetired = true }
        lake.broker.alerts.clear(.failingLake, subject: topicName)
        guard !notes.withLock({ $0.isResting }) else { return }
        lake.broker.alerts.clear(.divergedTable, subject: topicName)
    }

    private func serveWaiting() {
        let now = lake.now
        let quietUntil = state.withLock { $0.waiting.isEmpty ? nil : $0.quietUntil ?? now }
        guard let quietUntil else { return }
        lake.runner.startHere { [self] in
            try await lake.runner.sleep(until: quietUntil)
            begin { !$0.waiting.isEmpty }
        }
    }

    private func begin(if isDue: (State) -> Bool) {
        if let fault = lake.obstacle(to: job) {
            let waiting: [Reply] = state.withLock { exchange(&$0.waiting, with: []) }
            for done in waiting { done(AskLakeResponse(fault)) }
            return
        }
        let now = lake.now
        let taken = state.withLock { state -> (TableMaintenance, [Reply])? in
            guard isDue(state), let maintenance = state.maintenance.take() else { return nil }
            defer { state.waiting = [] }
            state.began = now
            return (maintenance, state.waiting)
        }
        guard let (idle, waiting) = taken else { return }
        lake.begunSyncs.withLock { $0 += 1 }
        lake.runner.start(as: job) { [self] in
            var maintenance = idle
            let sync = TableSync(topicID, in: lake, notes, isUrgent: !waiting.isEmpty)
            let result = try await sync.run(with: &maintenance)
            report(result, since: now, to: waiting)
            try await maintain(after: result, &maintenance)
            state.withLock { [maintenance] state in
                precondition(state.isBusy, "two tasks have worked on one table")
                state.maintenance = maintenance
            }
            serveWaiting()
        }
    }

    private func report(_ result: TableSync.Result, since start: Instant, to waiting: [Reply]) {
        counts.withLock { $0.add(result.counts) }
        note(result.fault, in: \.syncFailures)
        if !notes.withLock({ $0.isResting }) { reportLosses() }
        state.withLock { $0.hasCommitted = result.counts.commits > 0 }
        if result.counts.commits > 0 || result.fault != nil {
            state.withLock { $0.quietUntil = start.advanced(byMilliseconds: Self.flushMs) }
        }
        var response = result.fault.map { AskLakeResponse($0) } ?? AskLakeResponse()
        response.lacksDefaults = notes.withLock { $0.fillsDefaults }
        response.tables =
            lake.broker.image.lakeTables[topic: topicID].map { [.init($0, in: lake.broker.image)] }
            ?? []
        for done in waiting { done(response) }
    }

    private func maintain(after result: TableSync.Result, _ maintenance: inout TableMaintenance)
        async throws
    {
        let hasFailed = result.fault != nil && result.counts.commits == 0
        guard !hasFailed || result.fault?.isRetriable == false else { return }
        // A permanent error may come from a full store, so the jobs that delete still run.
        let report = try await maintenance.run(
            after: result.counts.commits, onlyDeleting: hasFailed
        ) {
            [state] in state.withLock { !$0.waiting.isEmpty }
        }
        if let report { note(report.fault, in: \.maintenanceFailures) }
    }

    // MARK: Failures

    /// The pointer has the losses, and the metadata the divergence, so the alert outlasts restarts and moves with the committer.
    private func reportLosses() {
        let alerts = lake.broker.alerts
        let table = lake.broker.image.lakeTables[topic: topicID]
        let divergence = notes.withLock { $0.divergence }
        guard let alert = table?.alert(with: divergence), !isRetired else {
            alerts.clear(.divergedTable, subject: topicName)
            return
        }
        alerts.raise(alert, log: lake.context.log)
    }

    private func note(
        _ fault: LakeError?, in kind: any WritableKeyPath<State, FailureStreak> & Sendable
    ) {
        let now = lake.now
        if fault != nil {
            counts.withLock { $0.failures += 1 }
            lake.forgetObjects(of: topicID)
        }
        let (permanent, isRetired) = state.withLock { state in
            state[keyPath: kind].note(fault, at: now)
            let permanent = [state.syncFailures, state.maintenanceFailures].lazy.compactMap {
                streak -> LakeError? in
                guard let since = streak.since, let fault = streak.last?.fault else { return nil }
                let isLong =
                    fault.cause == Self.stuck.cause
                    || now.milliseconds(since: since) >= Self.alertDelayMs
                return isLong || !fault.isRetriable && streak.count >= 3 ? fault : nil
            }
            return (permanent.first, state.isRetired)
        }
        guard !isRetired else { return }
        let isWritten: Bool = notes.withLock { !$0.isResting || $0.purge != nil }
        let reason: String? = isWritten ? permanent?.reason : nil
        let hasChanged: Bool = lake.broker.alerts.set(
            .failingLake, subject: topicName,
            problem: reason.map { "the table of \(topicName) cannot be written: \($0)" },
            advice: "Producers go on, and retention waits for the table while the disk has room. "
                + "Run `\(commandLine("lake status", topicName))`.", log: lake.context.log,
            isError: true)
        guard hasChanged, reason == nil else { return }
        lake.context.log.info("a table is written again", ["topic": topicName])
    }
}
