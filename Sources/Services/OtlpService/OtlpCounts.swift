import Telemetry

/// The service's own metrics.
final class OtlpCounts: Sendable {
    /// Requests to the collector.
    let accepted: Tally = Tally()
    let failed: Tally = Tally()
    let rejectedPoints: Tally = Tally()
    /// Pushes of clients.
    let forwarded: Tally = Tally()
    let refused: Tally = Tally()
    let dropped: Tally = Tally()

    static let metrics: [Metric] = [requests, points, pushes]

    private static let requests: Metric = Metric(
        "strom_otlp_requests_total", .counter, by: "result",
        help: "Requests to the OTLP collector: accepted or failed.")
    private static let points: Metric = Metric(
        "strom_otlp_rejected_points_total", .counter,
        help: "Data points that the collector left out of requests which it accepted.")
    private static let pushes: Metric = Metric(
        "strom_otlp_client_pushes_total", .counter, by: "result",
        help:
            "Pushes of clients' metrics: forwarded, refused as malformed, too large or too frequent, or dropped because the collector did not take them."
    )

    func write(to page: inout MetricsPage) {
        page.begin(Self.requests)
        page.sample("accepted", value: Int64(accepted.value))
        page.sample("failed", value: Int64(failed.value))
        page.begin(Self.points)
        page.sample(value: Int64(rejectedPoints.value))
        page.begin(Self.pushes)
        page.sample("forwarded", value: Int64(forwarded.value))
        page.sample("refused", value: Int64(refused.value))
        page.sample("dropped", value: Int64(dropped.value))
    }
}
