import ClusterBroker
import Syscalls
import Telemetry

/// What the parts of the service share: the controller's part, the log, the alerts and the metrics.
final class DerivingContext: Sendable {
    private struct Figures {
        var changeCount: Int64 = 0
        var skippedCount: Int64 = 0
        var expiredCount: Int64 = 0
        var lags: [SourceLink: (topic: String, offsets: Int64)] = [:]
    }

    let control: TableControl
    let log: Log
    let memory: ServiceAccount
    let alerts: NodeAlerts
    /// The last round of periodic tasks, which has read the clocks.
    let round: Lock<SchedulerRound?> = Lock(nil)
    private let ledger: MemoryLedger
    private let figures: Lock<Figures> = Lock(Figures())

    init(_ context: ServiceContext) {
        control = TableControl(context.log)
        log = context.log
        memory = context.memory.openAccount("derived")
        ledger = context.memory
        alerts = context.alerts
    }

    /// Whether the merged tables together keep too many recent rows.
    var isShortOfMemory: Bool { memory.byteCount > ledger.ceiling / 8 }

    /// The wall clock, to the millisecond; ``BrokerCore/wallTime`` is as old as the last round, which a pause can delay.
    func wallTime(on broker: BrokerCore) -> Timestamp {
        round.withLock { $0 }.map {
            $0.wallTime.advanced(byMilliseconds: broker.clock().milliseconds(since: $0.now))
        } ?? broker.wallTime
    }

    /// Does the controller's periodic work.
    func proceed(on broker: BrokerCore) {
        alerts.set(control.proceed(on: broker), owner: self, log: log)
    }

    func count(changes: Int, skipped: Int, expired: Int) {
        figures.withLock { figures in
            figures.changeCount += Int64(changes)
            figures.skippedCount += Int64(skipped)
            figures.expiredCount += Int64(expired)
        }
    }

    /// Notes how many offsets of their sources the partitions of a link lack; nil when the link has ended.
    func note(lag: (topic: String, offsets: Int64)?, of link: SourceLink) {
        figures.withLock { $0.lags[link] = lag }
    }

    func writeMetrics(to page: inout MetricsPage) {
        let known: Figures = figures.withLock { $0 }
        for (metric, value) in zip(
            Self.metrics, [known.changeCount, known.skippedCount, known.expiredCount])
        {
            page.begin(metric)
            page.sample(value: value)
        }
        page.begin(Self.metrics[3])
        let lags: [String: Int64] = Dictionary(
            known.lags.values.map { ($0.topic, $0.offsets) }, uniquingKeysWith: +)
        for topic in lags.keys.sorted() { page.sample(topic, value: lags[topic] ?? 0) }
    }

    static let metrics: [Metric] = [
        Metric(
            "strom_merge_changes_total", .counter,
            help: "Changes that this broker has read for merged tables."),
        Metric(
            "strom_merge_skipped_changes_total", .counter,
            help: "Those of them that it could not merge."),
        Metric(
            "strom_merge_expired_rows_total", .counter,
            help: "Rows that this broker has deleted for strom.merge.expiry.ms."),
        Metric(
            "strom_derived_lag_offsets", .gauge, by: "topic",
            help:
                "Stable offsets that this broker's leaders have yet to merge, or to copy for a rescaling."
        ),
    ]
}
