import Scheduling
import Syscalls
import Telemetry

/// What the thread `strom-otlp` does: one request at a time, with the broker's metrics or with those of clients.
///
/// The broker's metrics are cumulative, so a retry takes new figures and nothing of them waits.
final class Pusher {
    private let collector: Collector
    private let outbox: Outbox
    private let page: OtlpService.Page
    private let translation: PageTranslation
    private let log: Log
    /// The pushes of clients that were taken from the outbox: a list for each request, the next one last.
    private var batches: [[[UInt8]]] = []
    /// How often the next batch has failed, and how many requests in a row.
    private var attempts: Int = 0
    private var failures: Int = 0
    private var pausedUntil: Instant = .now()
    private var isQuick: Bool = false
    /// When each warning was last logged.
    private var warned: [String: Instant] = [:]
    private var isFailureLogged: Bool = false
    private var loggedDrops: Int = 0

    private static let backoff: Backoff = Backoff(firstMs: 500, longestMs: 30_000)
    private static let mostAttempts: Int = 10

    init(
        _ collector: Collector, _ outbox: Outbox, _ page: @escaping OtlpService.Page,
        _ translation: PageTranslation, _ log: Log
    ) {
        self.collector = collector
        self.outbox = outbox
        self.page = page
        self.translation = translation
        self.log = log
    }

    /// Pushes until the outbox is closed, and then once more.
    func run(everyMs intervalMs: Int64) {
        log.info("pushing metrics", ["collector": collector.name])
        var due = Instant.now()
        // A collector that cannot take the broker's large page may still take the pushes of clients.
        var (ownFailures, isTurnOfClients) = (0, false)
        while outbox.wait(until: pausedUntil, orPushes: false),
            outbox.wait(until: batches.isEmpty ? due : .now(), orPushes: true)
        {
            let now = Instant.now()
            if due <= now, !isTurnOfClients {
                ownFailures = pushOwn() ? 0 : ownFailures + 1
                let delayMs =
                    ownFailures == 0
                    ? intervalMs : Self.backoff.delayMs(afterFailures: ownFailures) / 2
                (due, isTurnOfClients) = (now.advanced(byMilliseconds: delayMs), true)
            }
            if pausedUntil <= .now() {
                _ = pushClients()
                isTurnOfClients = false
            }
            let drops = outbox.counts.dropped.value
            if drops > loggedDrops,
                warn(
                    "metrics of clients were dropped",
                    "the collector did not take \(drops - loggedDrops) pushes")
            {
                loggedDrops = drops
            }
        }
        if isQuick, pushOwn() {
            while isQuick, pushClients() {}
        }
        outbox.noteQuick(until: nil)
    }

    /// Returns false if it is to be tried again before the interval is over.
    private func pushOwn() -> Bool {
        guard let nextPiece = page() else { return false }
        let now = Timestamp.now()
        while let piece = nextPiece() {
            outbox.account.enter(piece.capacity)
            defer { outbox.account.enter(-piece.capacity) }
            var reader = PageReader(piece)
            while let request = translation.request(
                from: &reader, at: now, upTo: Collector.requestByteCount)
            {
                if let failure = send(request), !failure.isOfContent { return !failure.isPassing }
            }
        }
        return true
    }

    /// Sends one request; false if there was nothing to send.
    private func pushClients() -> Bool {
        if batches.isEmpty { keep(outbox.take()) }
        guard let batch = batches.popLast() else { return false }
        // Messages of Protobuf that follow each other are one message with all their resources.
        let failure = send(batch.reduce(into: [], +=))
        for push in batch { outbox.account.enter(-PushQueue.cost(push)) }
        attempts += 1
        if failure?.isPassing == true, attempts < Self.mostAttempts {
            keep(batch)
            return true
        }
        attempts = 0
        if failure?.isOfContent == true, batch.count > 1 {
            // Halving finds the push that the collector does not want.
            keep(Array(batch[(batch.count / 2)...]))
            keep(Array(batch[..<(batch.count / 2)]))
        } else {
            (failure == nil ? outbox.counts.forwarded : outbox.counts.dropped).add(batch.count)
        }
        return true
    }

    private func keep(_ batch: [[UInt8]]) {
        for push in batch { outbox.account.enter(PushQueue.cost(push)) }
        if !batch.isEmpty { batches.append(batch) }
    }

    private func send(_ request: [UInt8]) -> Collector.Failure? {
        let quickEnd = Instant.now().advanced(byMilliseconds: Outbox.quickMs)
        if isQuick { outbox.noteQuick(until: quickEnd) }
        outbox.account.enter(request.capacity)
        defer {
            outbox.account.enter(-request.capacity)
            isQuick = failures == 0 && Instant.now() < quickEnd
            outbox.noteQuick(until: isQuick ? .distantFuture : nil)
        }
        do throws(Collector.Failure) {
            noteSuccess(rejectedPoints: try collector.send(request))
            return nil
        } catch {
            note(error)
            return error
        }
    }

    private func noteSuccess(rejectedPoints: Int) {
        outbox.counts.accepted.add(1)
        outbox.counts.rejectedPoints.add(rejectedPoints)
        if rejectedPoints > 0 {
            _ = warn(
                "the collector leaves metrics out",
                "it rejected \(rejectedPoints) points of a request")
        }
        if isFailureLogged {
            log.info("the collector takes metrics again", ["collector": collector.name])
        }
        (failures, isFailureLogged) = (0, false)
    }

    private func note(_ failure: Collector.Failure) {
        outbox.counts.failed.add(1)
        if warn("cannot push metrics", failure.reason) { isFailureLogged = true }
        failures = failure.isPassing ? failures + 1 : 0
        guard failure.isPassing else { return }
        let delayMs = Self.backoff.delayMs(afterFailures: failures)
        let jitterMs = Int64(RandomBytes.integer() % UInt64(delayMs / 5))
        pausedUntil = Instant.now().advanced(
            byMilliseconds: max(delayMs - jitterMs, failure.retryAfterMs))
    }

    /// Logs each message once a minute, and returns whether it did.
    private func warn(_ message: String, _ reason: String) -> Bool {
        if let last = warned[message], Instant.now().milliseconds(since: last) < 60_000 {
            return false
        }
        warned[message] = .now()
        log.warning(message, ["collector": collector.name, "reason": reason])
        return true
    }
}
