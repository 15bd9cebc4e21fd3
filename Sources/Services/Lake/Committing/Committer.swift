import Bytes
import ClusterAlerts
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls
import Telemetry

/// The leader of partition 0 decides when its topic's table is filled and looked after, and tells of failures.
///
/// One round or chore runs at a time. None of its state is needed for correctness: another committer begins
/// with the pointer alone.
final class Committer: Sendable {
    private struct State {
        var isBusy = false
        /// When the last filling began.
        var began: Instant?
        /// Those who wait get no filling before this.
        var quietUntil: Instant?
        /// Who waits for a filling that has not begun.
        var waiting: [Reply] = []
        var filling = Trouble()
        var upkeep = Trouble()
        /// Whether the last filling has committed, perhaps for some partitions only.
        var hasCommitted = false
        var isRetired = false
    }

    /// Failures with no success between them.
    private struct Trouble {
        var count = 0
        var since: Instant?
        var last: (fault: LakeFault, time: Instant)?

        mutating func note(_ fault: LakeFault?, at now: Instant) {
            self =
                fault.map { Trouble(count: count + 1, since: since ?? now, last: ($0, now)) }
                ?? Trouble()
        }
    }

    let topicName: String
    private let topicID: Uuid
    private let lake: Lake
    private let upkeep: Upkeep
    private let counts: Lock<LakeCounts>
    private let notes: Lock<TableNotes>
    private let state = Lock(State())

    /// The least time from one commit that clients ask for to the next.
    private static let flushMs: Int64 = 1000
    private static let mostWaiting = 1024
    private static let backoff = Backoff(firstMs: 500, longestMs: 30_000)
    /// Failures that may pass need no operator before this time.
    private static let patienceMs: Int64 = 60_000
    private static let stuck: LakeFault = .lasting(
        "a call to the store or the disk does not return")

    init(of topic: TopicImage, in lake: Lake, _ counts: Lock<LakeCounts>) {
        (topicName, topicID) = (topic.name, topic.id)
        self.lake = lake
        self.counts = counts
        notes = Lock(TableNotes(mark: lake.work.newID().low))
        upkeep = Upkeep(of: topic.id, in: lake, notes)
    }

    /// Why the last filling or upkeep has failed.
    var lastFault: LakeFault? { state.withLock { ($0.filling.last ?? $0.upkeep.last)?.fault } }

    /// That, or what is wrong with its partitions.
    var complaint: String? { lastFault?.reason ?? notes.withLock { $0.complaint } }

    /// Begins a filling if one is due.
    func proceed(everyMs interval: Int64) {
        let now = lake.work.now
        if lake.work.isStuck, state.withLock({ $0.isBusy }), lastFault != Self.stuck {
            note(Self.stuck, in: \.filling)
        }
        begin { state in
            guard let began = state.began else { return true }
            guard let last = state.filling.last else {
                return now.milliseconds(since: began) >= interval
            }
            let delay = Self.backoff.delayMs(afterFailures: state.filling.count)
            // A partition that fails does not hold back the others.
            let isPartial = state.hasCommitted || last.fault.mayPass
            return now.milliseconds(since: last.time) >= (isPartial ? min(delay, interval) : delay)
        }
    }

    /// Answers when the table has all that is stable now; any thread may ask.
    func flush(_ done: @escaping Reply) {
        let ahead = state.withLock { state in
            defer { if state.waiting.count < Self.mostWaiting { state.waiting.append(done) } }
            return state.waiting.count
        }
        if ahead == 0 { serveWaiting() }
        if ahead == Self.mostWaiting {
            done(AskLakeResponse(.lasting("too many flushes wait for the table")))
        }
    }

    /// Ends its work when this broker no longer commits the table.
    func retire() {
        state.withLock { $0.isRetired = true }
        lake.broker.alerts.clear(.failingLake, subject: topicName)
    }

    private func serveWaiting() {
        let now = lake.work.now
        let quietUntil = state.withLock { $0.waiting.isEmpty ? nil : $0.quietUntil ?? now }
        guard let quietUntil else { return }
        lake.work.wait(until: { false }, during: now..<max(now, quietUntil)) { [self] _ in
            begin { !$0.waiting.isEmpty }
        }
    }

    private func begin(if isDue: (State) -> Bool) {
        let now = lake.work.now
        let waiting = state.withLock { state -> [Reply]? in
            guard !state.isBusy, isDue(state) else { return nil }
            defer { (state.isBusy, state.began, state.waiting) = (true, now, []) }
            return state.waiting
        }
        guard let waiting else { return }
        let filling = Filling(topicID, in: lake, notes, upkeep, isUrgent: !waiting.isEmpty) {
            [self] result in
            end(result, since: now, for: waiting)
        }
        lake.work.run { filling.begin() }
    }

    private func end(_ result: Filling.Result, since start: Instant, for waiting: [Reply]) {
        counts.withLock { $0.add(result.counts) }
        note(result.fault, in: \.filling)
        state.withLock { $0.hasCommitted = result.counts.commits > 0 }
        if result.counts.commits > 0 || result.fault != nil {
            state.withLock { $0.quietUntil = start.advanced(byMilliseconds: Self.flushMs) }
        }
        var response = result.fault.map { AskLakeResponse($0) } ?? AskLakeResponse()
        response.tables =
            lake.broker.image.lakeTables[topic: topicID].map { [.init($0, in: lake.broker.image)] }
            ?? []
        for done in waiting { done(response) }
        let hasFailed = result.fault != nil && result.counts.commits == 0
        guard !hasFailed || result.fault?.mayPass == false else { return rest() }
        // The cause may be a lack of room.
        upkeep.run(after: result.counts.commits, onlyDeleting: hasFailed) { [self] in
            state.withLock { !$0.waiting.isEmpty }
        } done: { [self] hasWorked, fault in
            if hasWorked { note(fault, in: \.upkeep) }
            rest()
        }
    }

    private func rest() {
        state.withLock { $0.isBusy = false }
        serveWaiting()
    }

    // MARK: Failures

    private func note(_ fault: LakeFault?, in kind: any WritableKeyPath<State, Trouble> & Sendable)
    {
        let (now, alerts) = (lake.work.now, lake.broker.alerts)
        if fault != nil { counts.withLock { $0.failures += 1 } }
        let (lasting, isRetired) = state.withLock { state in
            state[keyPath: kind].note(fault, at: now)
            let lasting = [state.filling, state.upkeep].lazy.compactMap { trouble -> LakeFault? in
                guard let since = trouble.since, let fault = trouble.last?.fault else { return nil }
                let isLong =
                    fault == Self.stuck || now.milliseconds(since: since) >= Self.patienceMs
                return isLong || !fault.mayPass && trouble.count >= 3 ? fault : nil
            }
            return (lasting.first, state.isRetired)
        }
        guard !isRetired else { return }
        guard let lasting else {
            guard alerts.clear(.failingLake, subject: topicName) else { return }
            return lake.work.log.info("a table is written again", ["topic": topicName])
        }
        let alert = NodeAlert(
            .failingLake, subject: topicName,
            problem: "the table of \(topicName) cannot be written: \(lasting.reason)",
            advice: "Producers go on, and retention waits for the table while the disk has room. "
                + "Run `strom lake status \(topicName)`.")
        guard alerts.raise(alert) else { return }
        lake.work.log.error(
            "cannot write a table; trying again", ["topic": topicName, "reason": lasting.reason])
    }
}
