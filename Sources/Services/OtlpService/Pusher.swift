import Scheduling
import ServiceToolkit
import Syscalls
import Telemetry

/// Sends one request at a time on the thread `strom-otlp`, with the broker's metrics or with those of clients.
///
/// The broker's metrics are cumulative, so a retry takes new figures and none are queued.
final class Pusher {
    private let collector: Collector
    private let outbox: Outbox
    private let page: OtlpService.Page
    private let translation: PageTranslation
    private let log: Log
    /// The pushes of clients that were taken from the outbox, and are to be sent again.
    private var batch: [[UInt8]] = []
    /// How often that batch has failed, and how many requests in a row.
    private var attempts: Int = 0
    private var failures: Int = 0
    private var pausedUntil: Instant = .now()
    /// Whether the last request succeeded so quickly that a stop may wait for a final push.
    private var isQuick: Bool = false
    /// When each warning was last logged.
    private var warned: [String: Instant] = [:]
    private var isFailureLogged: Bool = false
    private var loggedDrops: Int = 0

    private static let backoff: Backoff = Backoff(firstMs: 500, maxMs: 30_000)
    /// A batch is dropped after so many attempts, so that it cannot block newer pushes for ever.
    private static let maxAttempts: Int = 10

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
        var ownFailures = 0
        var isTurnOfClients = false
        while outbox.wait(until: pausedUntil, orPushes: false),
            outbox.wait(until: batch.isEmpty ? due : .now(), orPushes: true)
        {
            let now = Instant.now()
            if due <= now, !isTurnOfClients {
                ownFailures = pushOwn() ? 0 : ownFailures + 1
                let delayMs =
                    ownFailures == 0
                    ? intervalMs : Self.backoff.delayMs(afterFailures: ownFailures) / 2
                due = now.advanced(byMilliseconds: delayMs)
                isTurnOfClients = true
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

    /// Pushes the broker's metrics, and returns false if that should be repeated before the interval is over.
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
                if let failure = send(request), !failure.cause.isOfContent {
                    return !failure.isRetriable
                }
            }
        }
        return true
    }

    /// Sends one request; false if there was nothing to send.
    ///
    /// Nothing of a refused request is sent again: clients push deltas, which a collector may have passed on already.
    private func pushClients() -> Bool {
        if batch.isEmpty {
            batch = outbox.take()
            for push in batch { outbox.account.enter(PushQueue.cost(push)) }
        }
        guard !batch.isEmpty else { return false }
        // Messages of Protobuf that follow each other are one message with all their resources.
        let failure = send(batch.reduce(into: [], +=))
        attempts += 1
        if failure?.isRetriable == true, attempts < Self.maxAttempts { return true }
        for push in batch { outbox.account.enter(-PushQueue.cost(push)) }
        (failure == nil ? outbox.counts.forwarded : outbox.counts.dropped).add(batch.count)
        batch = []
        attempts = 0
        return true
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
        failures = 0
        isFailureLogged = false
    }

    private func note(_ failure: Collector.Failure) {
        outbox.counts.failed.add(1)
        if warn("cannot push metrics", failure.cause.reason) { isFailureLogged = true }
        failures = failure.isRetriable ? failures + 1 : 0
        guard failure.isRetriable else { return }
        let delayMs = Self.backoff.delayMs(afterFailures: failures)
        let jitterMs = Int64(RandomBytes.integer() % UInt64(delayMs / 5))
        pausedUntil = Instant.now().advanced(
            byMilliseconds: max(delayMs - jitterMs, failure.cause.retryAfterMs))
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
