import Telemetry

/// What the metrics tell of a node's work for diskless topics.
struct WalMetrics: Sendable {
    let requests: Tally = Tally()
    let objects: Tally = Tally()
    let bytes: Tally = Tally()
    let confirmationMs: Tally = Tally()
    let unconfirmedBytes: Tally = Tally()
    let floorAgeMs: Tally = Tally()
    let seals: Tally = Tally()
    let unsealed: Tally = Tally()
    let replaying: Tally = Tally()
    let replayMs: Tally = Tally()

    /// All metrics, in the order in which they are written.
    static var all: [Metric] { WalMetrics().rows.map(\.metric) }

    private var rows: [(metric: Metric, value: Tally)] {
        [
            (
                Metric(
                    "strom_wal_requests_total", .counter,
                    help:
                        "Uploads to the write-ahead log of diskless topics, and checks of its fence."
                ), requests
            ),
            (
                Metric(
                    "strom_wal_objects_total", .counter,
                    help: "Confirmed objects of the write-ahead log."), objects
            ),
            (
                Metric("strom_wal_bytes_total", .counter, help: "Size of the confirmed objects."),
                bytes
            ),
            (
                Metric(
                    "strom_wal_confirmation_seconds_total", .counter,
                    help: "Time from the packing of objects to their confirmation."), confirmationMs
            ),
            (
                Metric(
                    "strom_wal_unconfirmed_bytes", .gauge,
                    help: "Size of the appended batches that wait for the object store."),
                unconfirmedBytes
            ),
            (
                Metric(
                    "strom_wal_floor_age_seconds", .gauge,
                    help: "Age of the oldest object with records that the tier lacks."), floorAgeMs
            ),
            (
                Metric(
                    "strom_wal_seals_total", .counter,
                    help: "Write-ahead logs that this node has sealed as the controller."), seals
            ),
            (
                Metric(
                    "strom_wal_unsealed", .gauge,
                    help:
                        "Closed write-ahead logs that wait for their seal. The controller reports it."
                ), unsealed
            ),
            (
                Metric(
                    "strom_wal_replaying_partitions", .gauge,
                    help: "Diskless partitions that this broker will lead after their replay."),
                replaying
            ),
            (
                Metric(
                    "strom_wal_replay_seconds_total", .counter,
                    help: "Time that this broker has spent on replays."), replayMs
            ),
        ]
    }

    func write(to page: inout MetricsPage) {
        for (metric, tally) in rows {
            page.begin(metric)
            if metric.name.split(separator: "_").contains("seconds") {
                page.sample(number: Double(tally.value) / 1000)
            } else {
                page.sample(value: Int64(tally.value))
            }
        }
    }
}

extension Tally {
    /// Replaces the value; only one thread may change this tally.
    func set(_ new: Int) { add(new - value) }
}
