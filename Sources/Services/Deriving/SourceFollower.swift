import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import KeyIndex
import LogEngine
import ServiceMessages
import ServiceToolkit
import Syscalls
import Telemetry

/// Keeps the derived partitions of a topic up with the sources that one broker leads, for as long as there are any.
///
/// In each round it reads a page of every source from its derived log's end on, and appends what follows from that. An
/// append counts only if the log still ends where the page begins, so each record of a source is applied exactly once.
///
/// Between the rounds of a merged table that is idle or stuck lies a ``FollowerSleep``.
final class SourceFollower {
    private typealias Report = ControlTableRequest.Reports

    private let link: SourceLink
    private let source: SourceConnection
    private let sleep: FollowerSleep
    private let runner: ServiceRunner
    private let idle: IdleLinks
    private let context: DerivingContext
    private let merger: ChangeMerger
    private var logs: [Int32: DerivedLog] = [:]
    /// What each source has said last.
    private var sourceEnds: [Int32: Int64] = [:]
    private var enteredBytes: Int = 0
    private var advancedAt: Instant = .distantFuture
    private var roundCount: Int = 0
    /// Whether this round follows a sleep, and so need not wait for records.
    private var hasSlept: Bool = false
    private var reportedAt: Instant?
    private let isReporting: Lock<Bool> = Lock(false)

    /// So long a source waits for records.
    ///
    /// A rescaling asks more often, because its switch waits for the reports.
    private static let waitMs: (merging: Int32, copying: Int32) = (SourceReader.waitMs.usual, 50)
    /// No more is read while so much is not committed.
    private static let maxUncommittedBytes: Int = 16 << 20
    /// A table that has had no change for so long gives up its recent rows.
    private static let idleMs: Int64 = 1000
    /// The pause after a round that could not read.
    private static let retryMs: Int64 = 20

    init(_ link: SourceLink, connection: Int, _ idle: IdleLinks, _ context: DerivingContext) {
        self.link = link
        source = SourceConnection(link, number: connection, idle.waits)
        sleep = FollowerSleep(source, idle, context)
        runner = idle.waits.runner
        self.idle = idle
        self.context = context
        merger = ChangeMerger(runner, context)
    }

    deinit {
        context.alerts.set([], owner: self)
        context.note(lag: nil, of: link)
        context.memory.enter(-enteredBytes)
    }

    func run() async throws {
        while let derivation = Derivation(link.topic, in: runner.broker.image),
            runner.broker.jobs.mayRun(derivation.job, in: runner.broker.image),
            case let partitions = derivation.partitions(ledBy: runner.broker.nodeID).filter({
                $0.source.leader == link.broker
            }), !partitions.isEmpty
        {
            let begun: Instant = runner.now
            let marks: IdleLinks.Marks = idle.marks(on: runner.broker)
            var turns: [Turn] = turns(of: partitions)
            for turn in turns where turn.log.check == nil {
                turn.log.check = derivation.check(by: turn.partition)
            }
            let hasAdvanced: Bool = try await proceed(&turns, of: derivation)
            if hasAdvanced { advancedAt = runner.now }
            conclude(turns, of: derivation, among: partitions)
            let sleepMs: Int64? = sleep.lengthMs(
                after: turns, among: partitions, of: derivation, hasAdvanced: hasAdvanced,
                hasTimedWork: enteredBytes > 0 || merger.hasUnsavedSkips)
            hasSlept = sleepMs != nil
            try await runner.yield()
            if let sleepMs {
                try await sleep.wait(forMs: sleepMs, after: turns, of: derivation, seeing: marks) {
                    _ = try await merger.prepare([], of: derivation)
                    conclude(turns, of: derivation, among: partitions)
                }
            } else if !hasAdvanced, turns.allSatisfy({ $0.expired == nil }) {
                try await runner.sleep(until: begun.advanced(byMilliseconds: Self.retryMs))
            }
        }
    }

    /// Returns the partitions whose logs are ready; they take turns in being the first.
    private func turns(of partitions: [Derivation.Partition]) -> [Turn] {
        let known: [Int32: DerivedLog] = exchange(&logs, with: [:])
        roundCount += 1
        let first: Int = roundCount % partitions.count
        return (partitions[first...] + partitions[..<first]).compactMap { partition in
            guard let replica = runner.broker.replica(of: link.topic, partition.index),
                let ends = replica.leaderEnds, ends.epoch == partition.own.leaderEpoch,
                let log = known[partition.index].flatMap({ $0.follow(replica, ends) ? $0 : nil })
                    ?? DerivedLog(replica, ends)
            else { return nil }
            logs[partition.index] = log
            var report: Report = .init(
                index: partition.index, leaderEpoch: ends.epoch.rawValue,
                committedEnd: ends.highWatermark.rawValue,
                sourceEpoch: partition.source.leaderEpoch.rawValue, sourceEnd: -1)
            // A child's files may be those of an earlier one, if this broker was away when that was given up.
            let born: Int32? = ends.scaling?.firstEpoch(of: partition.index)
            report.isStopped = ends.firstEpoch?.rawValue ?? .max < born ?? 0
            return Turn(partition: partition, log: log, report: report)
        }
    }

    /// Reads and appends, and returns whether any log has grown.
    private func proceed(_ turns: inout [Turn], of derivation: Derivation) async throws -> Bool {
        for place in turns.indices where derivation.hasLoss(turns[place].partition) {
            turns[place].report.stop("its input has lost records")
        }
        let places: [Int] = turns.indices.filter { !turns[$0].report.isStopped }
        let byteCount: Int = logs.values.reduce(0) { $0 + $1.byteCount }
        if context.isShortOfMemory || advancedAt < runner.now.advanced(byMilliseconds: -Self.idleMs)
        {
            for log in logs.values { log.forgetCommittedRows() }
        }
        let heldBytes: Int = logs.values.reduce(byteCount) { $0 + $1.recentBytes }
        context.memory.enter(heldBytes - exchange(&enteredBytes, with: heldBytes))
        guard !places.isEmpty, byteCount < Self.maxUncommittedBytes else { return false }
        try await scan(&turns, at: places, of: derivation.topic)
        let answers: [ReadSourceResponse.Partitions]? = try await read(
            for: places.map { turns[$0] }, of: derivation)
        for (number, place) in places.enumerated() where turns[place].expired?.isEmpty == false {
            turns[place].log.expiry?.note(
                tombstonesEnd: Offset(rawValue: answers?[number].expiredEnd ?? 0),
                in: turns[place].partition.source.leaderEpoch, now: runner.now)
        }
        guard let answers else { return false }
        let before: [Offset] = turns.map(\.log.end)
        var pages: [(place: Int, page: SourcePage)] = []
        for (place, answer) in zip(places, answers) {
            let page: SourcePage = SourcePage(log: turns[place].log, answer: answer)
            if accept(page, in: &turns[place], of: derivation) { pages.append((place, page)) }
        }
        let oldRows: OldRows = try await merger.prepare(pages.map(\.page), of: derivation)
        for (place, page) in pages {
            do {
                try await derive(page, turns[place].partition, of: derivation, oldRows)
            } catch let error as ReadError {
                turns[place].report.problem = error.isRetriable ? nil : error.cause
            } catch is ReplicaError {
                // The replica's own alerts tell of a lasting error.
            }
        }
        return before != turns.map(\.log.end)
    }

    /// Looks for expired rows in at most one partition, so that changes wait for at most one page of that.
    private func scan(_ turns: inout [Turn], at places: [Int], of table: TopicImage) async throws {
        for place in places {
            let log: DerivedLog = turns[place].log
            log.expiry =
                table.definition.expiresRows
                ? log.expiry ?? ExpiryScan(after: log) : nil
            turns[place].expired = try await log.expiry?.step(
                in: log, turns[place].partition, of: table, by: context, runner)
            if turns[place].expired != nil { return }
        }
    }

    private func read(for turns: [Turn], of derivation: Derivation) async throws
        -> [ReadSourceResponse.Partitions]?
    {
        let isComplete: Bool = derivation.attempt == nil && turns.count == sourceEnds.count
        // Further pages or partitions may be due.
        let isHurried: Bool = hasSlept || turns.contains { $0.expired != nil }
        return try await source.read(
            for: turns, of: derivation,
            maxWaitMs: isHurried ? 0 : isComplete ? Self.waitMs.merging : Self.waitMs.copying)
    }

    /// Notes what a source has said, and returns whether the derived log can go on with its page.
    private func accept(_ page: SourcePage, in turn: inout Turn, of derivation: Derivation) -> Bool
    {
        let answer: ReadSourceResponse.Partitions = page.answer
        let end: Offset = page.log.end
        turn.report.problem = answer.problem
        if answer.errorCode == ErrorCode.offsetOutOfRange.rawValue {
            turn.report.stop("its source ends before offset \(end)")
        }
        guard answer.errorCode == 0 else { return false }
        sourceEnds[page.partition] = answer.stableEnd
        turn.report.sourceEnd = answer.stableEnd
        turn.report.round = answer.round
        turn.report.isQuiet = answer.isQuiet
        turn.report.isSettled = answer.isSettled
        if derivation.attempt != nil { checkParent(page, in: &turn, of: derivation.topic) }
        guard end.rawValue >= answer.startOffset else {
            let accepted: Int64 =
                derivation.input?.resumption(of: page.partition).offset ?? (end == .zero ? .max : 0)
            guard answer.startOffset > accepted else { return true }
            turn.report.sourceEnd = answer.startOffset
            turn.report.stop(
                "the records from offset \(end) to \(answer.startOffset) were deleted from its source"
            )
            return false
        }
        guard answer.nextOffset > end.rawValue else { return false }
        guard derivation.attempt != nil else { return true }
        let purge: PurgeMark = PurgeMark(
            end: Offset(rawValue: answer.purgeEnd), digest: answer.purgeDigest)
        guard end == .zero || purge.allowsCopy(from: end, with: page.log.purge) else {
            turn.report.stop("its parent has purged tombstones that it may lack")
            return false
        }
        page.log.purge = purge
        return true
    }

    /// Lets a child be ready for the switch only if that would hide no row of its parent.
    private func checkParent(_ page: SourcePage, in turn: inout Turn, of topic: TopicImage) {
        let isPlaced: Bool = page.log.check?.read(page.answer) ?? true
        let hasLake: Bool =
            topic.definition.lake != nil
            || runner.broker.image.lakeTables[topic: topic.id]?.state == .active
        let lacksRows: Bool = hasLake && page.answer.startOffset > 0
        turn.report.isReady =
            isPlaced && !lacksRows && page.log.check?.next ?? page.log.end >= page.log.end
        turn.report.problem =
            lacksRows
            ? "its parent's log has lost its beginning, so some rows may be only in the lake table"
            : turn.report.problem ?? page.log.check?.problem(of: topic.name)
    }

    private func derive(
        _ page: SourcePage, _ partition: Derivation.Partition, of derivation: Derivation,
        _ oldRows: OldRows
    ) async throws {
        let log: DerivedLog = page.log
        let start: Offset = Offset(rawValue: page.answer.startOffset)
        var batches: DerivedBatches = DerivedBatches(from: log.end)
        var merged: MergedPage = MergedPage()
        if log.end < start {
            if log.end == .zero { batches.begin(before: start) } else { batches.end(at: start) }
        } else if let attempt = derivation.attempt {
            guard let hash = KeyPartitioner(rawValue: derivation.topic.scaling?.partitioner ?? "")
            else { throw ReadError.permanent("its partitioner is not known") }
            batches = try page.copies(
                placedBy: PartitionKeyFilter(
                    hash, partition: partition.index, of: Int(attempt.children.upperBound)))
        } else if let input = derivation.input {
            guard try await merger.merge(page, of: input, with: oldRows, into: &batches, &merged)
            else { return }
        }
        // Once the input has another leader, the table may have reported the end at which it has stopped.
        let source: PartitionImage? = runner.broker.image.topics[derivation.source.id]?
            .anyPartition(
                partition.sourceIndex)
        guard source?.leaderEpoch == partition.source.leaderEpoch,
            try log.append(batches, merged.rows, now: runner.broker.wallTime)
        else { return }
        if let input = derivation.input { merger.noteAppend(of: merged, from: page, of: input) }
    }

    // MARK: Telling

    /// Tells the metrics, the alerts and the controller how the round has ended.
    private func conclude(
        _ turns: [Turn], of derivation: Derivation, among partitions: [Derivation.Partition]
    ) {
        let topic: String = derivation.topic.name
        if sourceEnds.count != partitions.count || turns.count != partitions.count {
            sourceEnds = Dictionary(
                uniqueKeysWithValues: partitions.map { ($0.index, sourceEnds[$0.index] ?? 0) })
        }
        let lag: Int64 = turns.reduce(0) {
            $0 + max(0, (sourceEnds[$1.partition.index] ?? 0) - $1.log.end.rawValue)
        }
        context.note(lag: (topic, lag), of: link)
        let troubled: [Turn] = turns.filter { $0.report.problem != nil }
        let raised: [NodeAlert] =
            troubled.compactMap { $0.report.alert(of: derivation) }
            + turns.compactMap { $0.log.expiry?.alert(of: "\(topic)-\($0.partition.index)") }
            + merger.conclude(partitions.map(\.index), of: derivation)
        context.alerts.set(raised, owner: self, log: context.log)
        if derivation.attempt != nil {
            let isIndexed: Bool =
                runner.broker.service(IndexService.self)?.isReady(
                    partitions.map(\.index), of: derivation.topic, on: runner.broker) ?? true
            let isReady: Bool = turns.map(isTiered).allSatisfy { $0 } && isIndexed
            send(turns, of: derivation) { report, _ in report.isReady = report.isReady && isReady }
        } else if reportedAt.map({ runner.now.milliseconds(since: $0) >= 200 }) ?? true {
            send(troubled, of: derivation) { report, ends in report.isSettled = ends.isSettled }
        }
    }

    /// Has the tier take what it has of a child's parent, because a restore hides the parent's records of the child's keys.
    private func isTiered(_ turn: Turn) -> Bool {
        let settings: TopicConfiguration = turn.log.replica.configuration
        let goal: Offset = turn.log.tieredEnd ?? turn.partition.source.tier?.endOffset ?? .zero
        turn.log.tieredEnd = goal
        guard settings.copiesToTier, !settings.definition.isDiskless,
            turn.partition.own.tier?.endOffset ?? .zero < goal
        else { return true }
        turn.log.replica.closeSegment(reaching: goal)
        return false
    }

    private func send(
        _ turns: [Turn], of derivation: Derivation, completing: (inout Report, LeaderEnds) -> Void
    ) {
        var request: ControlTableRequest = ControlTableRequest(
            .report, topic: derivation.topic.name)
        request.topicId = link.topic
        request.reports = turns.compactMap { turn in
            guard let ends = turn.log.replica.leaderEnds, ends.epoch == turn.log.epoch else {
                return nil
            }
            var report: Report = turn.report
            report.committedEnd = ends.highWatermark.rawValue
            completing(&report, ends)
            return report
        }
        guard !request.reports.isEmpty, context.control.answer(request, on: runner.broker) == nil,
            !isReporting.withLock({ exchange(&$0, with: true) })
        else { return }
        reportedAt = runner.now
        runner.broker.askController(request) { [isReporting] _ in
            isReporting.withLock { $0 = false }
        }
    }
}

extension ControlTableRequest.Reports {
    fileprivate mutating func stop(_ reason: String) {
        isStopped = true
        problem = reason
    }

    /// A child that stops needs no operator, because the controller begins its rescaling again.
    fileprivate func alert(of derivation: Derivation) -> NodeAlert? {
        let topic: String = derivation.topic.name
        let subject: String = "\(topic)-\(index)"
        guard derivation.attempt == nil else {
            return isStopped
                ? nil
                : NodeAlert(
                    .failingRescaling, subject: subject,
                    problem: "the new partition \(subject) cannot copy its keys: \(problem ?? "")",
                    advice: "Remove the cause, or run `strom topic rescale \(topic) --cancel`.")
        }
        return NodeAlert(
            .failingMerge, subject: subject,
            problem: "the merging of \(subject) has stopped: \(problem ?? "")",
            advice: isStopped
                ? "The table keeps what it has merged. Run `strom topic resume \(topic)`, and then send the lost changes again if the table lacks them."
                : "Its input keeps the changes. Remove the cause, and the broker goes on.")
    }
}
