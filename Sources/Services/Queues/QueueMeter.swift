import Telemetry

/// Counts what becomes of the records of share groups.
final class QueueMeter: Sendable {
    let exhausted: Tally = Tally()
    let deadLetters: Tally = Tally()
    private let deliveries: Tally = Tally()
    private let redeliveries: Tally = Tally()
    private let verdicts: [Tally] = RecordVerdict.Kind.allCases.map { _ in Tally() }

    static let metrics: [Metric] = [
        Metric(
            "strom_share_sessions", .gauge, help: "Share consumers that fetch from this broker."),
        Metric(
            "strom_share_partitions", .gauge,
            help: "Partitions that this broker delivers to share groups, once for each group."),
        Metric(
            "strom_share_deliveries_total", .counter,
            help: "Records that share consumers have acquired."),
        Metric(
            "strom_share_redeliveries_total", .counter,
            help: "Records that share consumers have acquired again."),
        Metric(
            "strom_share_exhausted_records_total", .counter,
            help: "Records whose last allowed delivery has failed."),
        Metric(
            "strom_share_dead_letters_total", .counter,
            help: "Records written to dead-letter topics."),
        acknowledgements,
    ]

    private static let acknowledgements: Metric = Metric(
        "strom_share_acknowledgements_total", .counter, by: "type",
        help:
            "Offsets that share consumers have acknowledged: gap, accept, release, reject or renew."
    )

    func count(_ acknowledged: [RecordVerdict]) {
        for verdict in acknowledged {
            verdicts[Int(verdict.kind.rawValue)].add(verdict.offsets.count)
        }
    }

    func count(_ ranges: [AcquiredRange]) {
        for range in ranges {
            deliveries.add(range.offsets.count)
            if range.deliveryCount > 1 { redeliveries.add(range.offsets.count) }
        }
    }

    func write(sessions: Int, partitions: Int, to page: inout MetricsPage) {
        let values = [
            sessions, partitions, deliveries.value, redeliveries.value, exhausted.value,
            deadLetters.value,
        ]
        for (metric, value) in zip(Self.metrics, values) {
            page.begin(metric)
            page.sample(value: Int64(value))
        }
        page.begin(Self.acknowledgements)
        for (kind, tally) in zip(RecordVerdict.Kind.allCases, verdicts) {
            page.sample("\(kind)", value: Int64(tally.value))
        }
    }
}
