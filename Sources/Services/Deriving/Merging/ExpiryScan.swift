import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import KeyIndex
import MergeEngines
import ServiceToolkit
import Spooling
import Syscalls
import Telemetry

/// Finds the expired rows of one partition of a merged table.
///
/// A log has its rows in the order of their last changes. So the scan reads from the log's start to the first row that is
/// not due, and then reads nothing until that row is. The rows behind it cost nothing, however many there are. Of the rows
/// that are due, it reports those that the index knows as current, and the input's leader writes their tombstones.
///
/// Each row before ``next`` has been replaced or deleted, or is ``postponed``. A tombstone that comes twice or too late is
/// harmless (``ExpiryTombstone``), so nothing is stored, and a new leader begins at the start. Ages are measured by the
/// clock that retention trusts, so one that jumps ahead does not empty the table.
final class ExpiryScan {
    typealias Row = ReadSourceRequest.Partitions.Expired

    /// The rows that are due in a page of the log.
    private struct Page {
        var rows: [Row] = []
        var next: Offset
        /// Whether a row that is not due has ended it.
        var isLast: Bool = false
    }

    private var next: Offset = .zero
    /// When the row at ``next`` was changed, if the scan has stopped there.
    private var changed: Timestamp = .distantPast
    /// The first of the rows that were passed because their times lie in the future, and the earliest of those times.
    private var postponed: (offset: Offset, changed: Timestamp)?
    /// Where the scan goes on once the rows that it has reported are deleted.
    private var reportedEnd: Offset = .zero
    /// The end of their tombstones in the input, which only that leader epoch vouches for.
    private var tombstones: (end: Offset, epoch: LeaderEpoch)?
    private var pausedUntil: Instant = .distantPast
    /// When this leader last merged rows without their times; it learns of an expiry a moment after the controller.
    private let untimed: Timestamp
    /// Why the scan cannot go on until an operator acts.
    private var problem: String?

    /// Each page waits for two commits, so those of a backlog are large.
    private static let pageBytes: (first: Int, further: Int) = (64 << 10, 512 << 10)
    /// The tombstones of a page are one batch, in which each takes at most this much besides its key.
    private static let tombstoneBytes: Int = 128
    /// Rows that fall due within this time are deleted together, and a failed step is repeated after it.
    private static let pauseMs: Int64 = 1000
    /// The start of an expiry is noted by a clock that is read only a few times a second.
    private static let graceMs: Int64 = 250
    /// A time that is further ahead comes from a wrong clock, and must not hold up the rows behind it.
    private static let maxSkewMs: Int64 = 60_000

    init(after log: DerivedLog) { untimed = log.appendedAt ?? .distantPast }

    /// Takes a step if one is due, and returns the rows to delete; nil if it has read nothing.
    func step(
        in log: DerivedLog, _ partition: Derivation.Partition, of table: TopicImage,
        by context: DerivingContext, _ runner: ServiceRunner
    ) async throws -> [Row]? {
        if let tombstones {
            let isKept: Bool = tombstones.epoch == partition.source.leaderEpoch
            guard !isKept || log.end >= tombstones.end else { return nil }
            if isKept { next = reportedEnd }
            self.tombstones = nil
        }
        guard let (start, limit) = times(of: table, in: context.round.withLock { $0 }),
            start <= limit, pausedUntil <= runner.now
        else { return nil }
        if let postponed, postponed.changed <= limit {
            (next, changed, self.postponed) = (postponed.offset, .distantPast, nil)
        }
        let now: Timestamp = context.wallTime(on: runner.broker)
        // A clock that is set back can put that row into the future.
        guard changed <= limit || Self.isSkewed(changed, at: now), next < log.committedEnd
        else { return nil }
        let maxBytes: Int =
            pausedUntil == .distantPast ? Self.pageBytes.further : Self.pageBytes.first
        changed = .distantPast
        pausedUntil = runner.now.advanced(byMilliseconds: Self.pauseMs)
        do {
            var page: Page = try read(log, maxBytes: maxBytes, dueUpTo: limit, now: now)
            try await keepCurrentRows(of: &page, in: log, partition.index, of: table, runner)
            problem = nil
            if page.next > next, !page.isLast { pausedUntil = .distantPast }
            if page.rows.isEmpty { next = page.next } else { reportedEnd = page.next }
            return page.rows
        } catch let error as ReadError {
            problem = error.isRetriable ? nil : error.cause
            return nil
        }
    }

    /// Returns the time from which rows count at the earliest, and the time of the last change that is due; nil if none can be.
    private func times(of table: TopicImage, in round: SchedulerRound?) -> (
        start: Timestamp, limit: Timestamp
    )? {
        guard let expiryMs = table.definition.mergeOptions.expiryMs,
            let startMs = table.definition.state.expiryStartMs, let round, round.trustsStamps
        else { return nil }
        let trusted: Timestamp = round.trustedTime.earlier(byMilliseconds: Self.graceMs)
        return (
            max(Timestamp(rawValue: startMs), untimed), trusted.earlier(byMilliseconds: expiryMs)
        )
    }

    private static func isSkewed(_ time: Timestamp, at now: Timestamp) -> Bool {
        time.milliseconds(since: now) > maxSkewMs
    }

    /// Returns when the next step is due, unless the log or the settings change or a clock jumps.
    func nextStep(
        in log: DerivedLog, of table: TopicImage, by context: DerivingContext, now: Instant
    ) -> Instant {
        guard tombstones == nil, let round = context.round.withLock({ $0 }) else { return now }
        guard let (start, limit) = times(of: table, in: round) else { return .distantFuture }
        var first: Timestamp = postponed?.changed ?? .distantFuture
        if next < log.committedEnd {
            first = Self.isSkewed(changed, at: round.wallTime) ? .distantPast : min(first, changed)
        }
        return now.advanced(byMilliseconds: max(first, start).milliseconds(since: limit))
    }

    /// Notes where the tombstones of the last step end in the input; zero if its leader may not have written them.
    func note(tombstonesEnd end: Offset, in epoch: LeaderEpoch, now: Instant) {
        if end > .zero {
            tombstones = (end, epoch)
        } else {
            pausedUntil = now.advanced(byMilliseconds: Self.pauseMs)
        }
    }

    /// Returns the alert of the partition with this name; nil unless the scan needs an operator.
    func alert(of name: String) -> NodeAlert? {
        problem.map {
            NodeAlert(
                .failingMerge, subject: "expiry of \(name)",
                problem: "the rows of \(name) do not expire: \($0)",
                advice: "Changes are still merged. Remove the cause, and the broker goes on.")
        }
    }

    /// Reads from ``next`` on; a row without a time is older than the table's expiry, and so is due.
    private func read(_ log: DerivedLog, maxBytes: Int, dueUpTo limit: Timestamp, now: Timestamp)
        throws(ReadError) -> Page
    {
        next = max(next, log.replica.leaderEnds?.start ?? next)
        let records: CommittedPage = try CommittedPage(
            log.replica.readCommitted(at: next, in: log.epoch, maxBytes: maxBytes))
        var page: Page = Page(next: log.committedEnd)
        guard !records.isAtEnd else { return page }
        var room: Int = min(2 * maxBytes, log.replica.configuration.maxMessageBytes)
        page.next = try records.forEachRecord(from: next) { record, _, offset in
            guard record.value != nil, let key = record.key else { return true }
            let time: Timestamp =
                ChangeTime.milliseconds(of: record).map { Timestamp(rawValue: $0) } ?? .distantPast
            if Self.isSkewed(time, at: now) {
                postponed = (postponed?.offset ?? offset, min(postponed?.changed ?? time, time))
                return true
            }
            guard time <= limit else {
                page.isLast = true
                // Rows before it may have to be reported again, so the scan must not sleep past them.
                if page.rows.isEmpty { changed = time }
                return false
            }
            room -= key.byteCount + Self.tombstoneBytes
            guard room >= 0 || page.rows.isEmpty else { return false }
            page.rows.append(
                Row(
                    key: key.array, keySchema: ExpiryTombstone.keySchema(of: record),
                    offset: offset.rawValue))
            return true
        }.next
        return page
    }

    /// Removes the rows that later ones have replaced, and ends the page where the index's answer ends.
    private func keepCurrentRows(
        of page: inout Page, in log: DerivedLog, _ index: Int32, of table: TopicImage,
        _ runner: ServiceRunner
    ) async throws {
        guard !page.rows.isEmpty else { return }
        // A lookup would wait for the index, and hold up the merging.
        guard
            runner.broker.service(IndexService.self)?.isReady([index], of: table, on: runner.broker)
                == true
        else { throw ReadError.transient("its index is being built") }
        let current: OldRows = try await OldRows(
            of: page.rows.map(\.key), in: [index: log], of: table.name, readsTombstones: false,
            runner)
        if let failure = current.failure { throw failure }
        var kept: [Row] = []
        for row in page.rows {
            guard let found = current.rows[KeyHash(inProcessOf: row.key)] else {
                (page.next, page.isLast) = (Offset(rawValue: row.offset), false)
                break
            }
            if found.offset.rawValue == row.offset { kept.append(row) }
        }
        page.rows = kept
    }
}
