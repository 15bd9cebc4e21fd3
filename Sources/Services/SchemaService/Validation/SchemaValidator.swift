package import Bytes
import ClusterBroker
import ClusterMetadata
package import Configuration
import Encoding
package import KafkaProtocol
import KeyedTables
import LakeColumns
import MergeEngines
import Scheduling
import SchemaClient
import SchemaRegistry
import ServiceToolkit
import Syscalls
import Telemetry

/// Decides whether the records that producers send have the schemas that their topics ask for.
///
/// An event loop only compares records with the schemas that have passed before (``known(in:_:)``). Every other batch,
/// and each whose payloads are checked or go into a merged or a created table, is a ``BatchCheck`` on another thread.
package final class SchemaValidator: Sendable {
    private struct Cache {
        /// The revision of the registry's copy for which it holds.
        var revision: Int = 0
        var topics: BoundedCache<Uuid, PassedSchemas>
    }

    /// One try to judge a batch.
    private struct Attempt: Sendable {
        weak var check: BatchCheck?
        let topic: Uuid
        let checksPayloads: Bool
        let start: Instant
        /// Whether the copy has tried to catch up since the start, and why that has failed.
        var hasAsked: Bool = false
        var failure: RegistryFailure?
        /// The form of the table's keys, which may be newer than the batch.
        var keyForm: String?
        var progress = BatchScan.Progress()
    }

    /// How long a Produce request waits for its verdicts.
    package static let timeoutMs: Int64 = 10_000
    /// How long a batch waits for a leader of `_schemas`, as a read of the registry does.
    private static let leaderMs: Int64 = 5000
    /// After this time, a report about a table is sent again.
    private static let reportMs: Int64 = 500
    /// How long a batch may keep a thread before other topics get it.
    private static let timeSliceMs: Int64 = 100

    private let runner: ServiceRunner
    private let copy: RegistryCopy
    private let catchUp: CatchUp
    private let alerts: RegistryAlerts
    private let memory: ServiceAccount
    /// Checks of ids have their own queue, so they never wait for payloads; large payloads are decoded one at a time.
    private let lanes: (ids: TopicQueues, payloads: TopicQueues, large: TopicQueues)
    private let cache: Lock<Cache>
    private let mergeChecks: MergeChecks
    private let rowChecks: RowChecks
    /// The limit for the cache, and for one payload as JSON.
    private let maxBytes: Int
    private let stops = Tally()
    let refusedBatches = Tally()

    init(
        _ copy: RegistryCopy, _ catchUp: CatchUp, _ runner: ServiceRunner, _ alerts: RegistryAlerts,
        _ context: ServiceContext, _ memory: ServiceAccount
    ) {
        self.copy = copy
        self.catchUp = catchUp
        self.runner = runner
        self.alerts = alerts
        self.memory = memory
        let checks: PlanPool = PlanPool(memory, context.memory)
        mergeChecks = MergeChecks(copy, checks)
        rowChecks = RowChecks(copy, checks)
        maxBytes = context.memory.ceiling / 16
        lanes = (
            TopicQueues(.serial, context.execution),
            TopicQueues(.background(threads: 4), context.execution),
            TopicQueues(.background(threads: 1), context.execution)
        )
        cache = Lock(Cache(topics: BoundedCache(limit: maxBytes)))
    }

    /// The schemas whose records a topic takes without a ``BatchCheck``; nil if there are none.
    package func known(in topic: Uuid, _ validation: SchemaValidation) -> KnownSchemas? {
        guard !validation.checksPayloads, !validation.checksRows else { return nil }
        return passed(in: topic, validation, at: copy.figures.revision)?.known
    }

    /// Has a batch judged; after ``timeoutMs`` there may be no verdict.
    package func begin(_ check: BatchCheck) {
        add(
            Attempt(
                check: check, topic: check.topicID,
                checksPayloads: check.validation.checksPayloads || check.table != nil
                    || check.rows != nil || check.keyedTable?.checkedKeyForm != nil,
                start: runner.now, keyForm: check.keyedTable?.checkedKeyForm))
    }

    func stop() {
        stops.add(1)
        for each in [lanes.ids, lanes.payloads, lanes.large] { each.stop() }
    }

    private func add(_ attempt: Attempt, atFront: Bool = false) {
        let decoding = attempt.progress.isLarge ? lanes.large : lanes.payloads
        let lanes = attempt.checksPayloads ? decoding : lanes.ids
        lanes.add(for: attempt.topic, atFront: atFront) { [self, weak broker = runner.broker] in
            guard let broker, let check = attempt.check else { return }
            var attempt = attempt
            do throws(BatchScan.Interruption) {
                let verdict = try verdict(on: check, &attempt, broker)
                switch verdict {
                case .refused(.records), .unfit: refusedBatches.add(1)
                case .refused, .passed, .undecided: break
                }
                check.done(verdict)
            } catch {
                switch error {
                case .behind: withExtendedLifetime(broker) { catchUp(for: attempt) }
                // If batches took turns too, an overloaded topic would finish none in time.
                case .paused: add(attempt, atFront: true)
                case .large: add(attempt)
                case .keyForm(let form):
                    withExtendedLifetime(broker) { store(form, of: check.tableID, for: attempt) }
                case .uncheckedKeys:
                    withExtendedLifetime(broker) {
                        report(.uncheckedKeys, of: check.tableID, for: attempt) {
                            [table = check.topicName, attempt] in
                            $0.overrides(of: .topic(table))[UncheckedKeys.name] == nil
                                ? nil : attempt
                        }
                    }
                case .late: break
                }
            }
        }
    }

    private func verdict(on check: BatchCheck, _ attempt: inout Attempt, _ broker: BrokerCore)
        throws(BatchScan.Interruption) -> BatchCheck.Verdict
    {
        let hasCaughtUp = attempt.hasAsked && attempt.failure == nil
        let end = attempt.start.advanced(byMilliseconds: Self.timeoutMs)
        var endOfSlice: Instant?
        var scan = BatchScan(
            after: attempt.progress, hasCaughtUp: hasCaughtUp, maxBytes: maxBytes, memory
        ) {
            [copy] identifier, rule in
            let image: MetadataImage = broker.image
            return copy.use { contents in
                contents.mayAnswer(hasCaughtUp: hasCaughtUp, in: image)
                    ? contents.registry.schemas(identifier, for: rule) : nil
            }
        } interruption: { [stops, clock = broker.clock] in
            let now = clock()
            guard stops.value == 0, now < end else { return .late }
            if let endOfSlice { return now < endOfSlice ? nil : .paused }
            endOfSlice = now.advanced(byMilliseconds: Self.timeSliceMs)
            return nil
        }
        scan.needsRegistry =
            attempt.keyForm != nil && !attempt.hasAsked
            && broker.image.topics[SchemasTopic.name] != nil
            && !copy.use { [image = broker.image] in $0.mayAnswer(hasCaughtUp: false, in: image) }
        let keyForm: String? = attempt.keyForm
        // The revision is read before the registry, so what is learned is never older than its revision.
        let revision = copy.figures.revision
        var schemas =
            passed(in: check.topicID, check.validation, at: revision)
            ?? PassedSchemas(of: check.topicName, check.validation)
        defer {
            attempt.progress = scan.progress
            if scan.hasLearned { keep(schemas, of: check.topicID, at: revision) }
            if let pattern = scan.uncheckedPattern {
                alerts.noteUnchecked(pattern, in: check.topicName)
            }
        }
        return try mergeChecks.with(ruleFor: check, hasCaughtUp: hasCaughtUp) {
            rule throws(BatchScan.Interruption) in
            try rowChecks.with(checkFor: check, hasCaughtUp: hasCaughtUp, on: broker) {
                rows throws(BatchScan.Interruption) in
                try scan.verdict(
                    on: check, &schemas, merging: rule, decoding: rows
                ) {
                    rowChecks.check(
                        of: keyForm, for: check, beside: rows, showsKeys: $0, on: broker)
                }
            }
        }
    }

    /// Proposes a form for a table's keys, and has the batch judged again by the form that the controller then has.
    ///
    /// No key is acknowledged before its form is stored, so of two first writers that differ, one is refused.
    private func store(_ form: String, of table: Uuid, for attempt: Attempt) {
        report(.keyForm(form), of: table, for: attempt) { image in
            var next: Attempt = attempt
            next.keyForm = image.topics[table]?.definition.keyForm
            // This image can be older than the one with which the batch came.
            return next.keyForm?.utf8.count ?? 0 > attempt.keyForm?.utf8.count ?? 0 ? next : nil
        }
    }

    /// Repeats a report to the controller until `next` finds its effect in the metadata, and goes on with the attempt that it returns.
    private func report(
        _ report: TopicReport, of table: Uuid, for attempt: Attempt,
        until next: @escaping @Sendable (MetadataImage) -> Attempt?
    ) {
        let end: Instant = attempt.start.advanced(byMilliseconds: Self.timeoutMs)
        runner.startHere { [self] in
            while case let now = runner.now, now < end, attempt.check != nil {
                runner.broker.report(report, of: table)
                try await runner.wait(during: now..<now.advanced(byMilliseconds: Self.reportMs)) {
                    next(runner.broker.image) != nil
                }
                if let found = next(runner.broker.image) { return add(found) }
            }
        }
    }

    /// Has the batch judged again when the copy has caught up, unless there is no hope of that.
    private func catchUp(for attempt: Attempt) {
        let again: @Sendable () -> Void = { [self] in
            catchUp.then { [self] failure in
                var next = attempt
                next.hasAsked = true
                next.failure = failure
                add(next)
            }
        }
        guard attempt.hasAsked else { return again() }
        let failure = attempt.failure ?? .noLeader
        if failure.isRetriable, runner.now.milliseconds(since: attempt.start) < Self.leaderMs {
            return runner.startHere { [runner] in
                try await runner.backOff(since: attempt.start)
                again()
            }
        }
        alerts.note(failure.cause, at: runner.now)
        let reason = JSON(reading: failure.cause.body)?["message"]?.string ?? ""
        attempt.check?.done(.undecided("The schema registry cannot answer. \(reason)."))
    }

    // MARK: What has passed

    private func passed(in topic: Uuid, _ validation: SchemaValidation, at revision: Int)
        -> PassedSchemas?
    {
        let found = cache.withLock { $0.revision == revision ? $0.topics[topic] : nil }
        return found?.validation == validation ? found : nil
    }

    private func keep(_ schemas: PassedSchemas, of topic: Uuid, at revision: Int) {
        let growth = cache.withLock { cache in
            guard revision >= cache.revision else { return 0 }
            let before = cache.topics.sum
            if revision > cache.revision {
                cache = Cache(revision: revision, topics: BoundedCache(limit: maxBytes))
            }
            cache.topics.keep(schemas, for: topic, cost: schemas.memory)
            return cache.topics.sum - before
        }
        memory.enter(growth)
    }
}

extension RegistryCopy.Contents {
    /// Whether a batch may be judged by them.
    func mayAnswer(hasCaughtUp: Bool, in image: MetadataImage) -> Bool {
        hasCaughtUp ? isWhole : isServable(of: image.topics[SchemasTopic.name]?.id)
    }
}
