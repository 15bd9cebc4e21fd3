import ClusterMetadata
import Syscalls
import Telemetry

/// How far the copies that this broker leads are behind their originals, whether or not a command feeds them.
///
/// It is kept in memory only, so the times begin anew with each leader.
struct CopyLags: Sendable {
    /// What a running job knows of a partition.
    struct Feed {
        /// The copy has all that the original had at this time.
        var completeAt: Instant?
        /// Nil while the original's end is not known.
        var offsets: Int64?
        var failure: String?
    }

    private struct Lag {
        let topic: String
        var completeAt: Instant
        /// When a job last fed it without an error.
        var fedAt: Instant
        var offsets: Int64 = 0
        var failure: String?
    }

    private var lags: [PartitionKey: Lag] = [:]

    /// Long enough for a restart of the command, and for an election in the other cluster.
    private static let maxUnfedMs: Int64 = 60_000

    static let metrics: [Metric] = [
        Metric(
            "strom_mirror_lag_seconds", .gauge, by: "topic",
            help:
                "Time since the copies that this broker leads last had all records of their originals. It also grows while no strom mirror runs."
        ),
        Metric(
            "strom_mirror_lag_offsets", .gauge, by: "topic",
            help: "Offsets that those copies lacked when their originals last answered."),
    ]

    /// Takes the copies that this broker leads now, with the names of their topics.
    mutating func update(
        _ copies: [PartitionKey: String], feeds: [PartitionKey: Feed], at now: Instant
    ) {
        lags = lags.filter { copies[$0.key] != nil }
        for (key, topic) in copies {
            var lag: Lag = lags[key] ?? Lag(topic: topic, completeAt: now, fedAt: now)
            lag.failure = feeds[key]?.failure
            if let feed = feeds[key] {
                lag.completeAt = feed.completeAt ?? lag.completeAt
                lag.offsets = feed.offsets ?? lag.offsets
                if feed.failure == nil { lag.fedAt = now }
            }
            lags[key] = lag
        }
    }

    /// The values of the ``metrics`` for each topic, by name.
    func figures(at now: Instant) -> [(topic: String, values: [Int64])] {
        Dictionary(grouping: lags.values, by: \.topic).sorted { $0.key < $1.key }.map {
            topic, lags in
            let oldest: Instant = lags.map(\.completeAt).min() ?? now
            let offsets: Int64 = lags.reduce(0) { $0 &+ $1.offsets }
            return (topic, [max(0, now.milliseconds(since: oldest)) / 1000, offsets])
        }
    }

    /// An alert for each topic with a partition that has not been fed for a while.
    func alerts(at now: Instant) -> [NodeAlert] {
        let stale: [Lag] = lags.values.filter {
            now.milliseconds(since: $0.fedAt) >= Self.maxUnfedMs
        }
        return Dictionary(grouping: stale, by: \.topic).sorted { $0.key < $1.key }.map {
            topic, lags in
            guard let failure = lags.compactMap(\.failure).min() else {
                return NodeAlert(
                    .staleCopy, subject: topic,
                    problem: "topic \(topic) is a copy that no mirror feeds",
                    advice:
                        "Run `strom mirror` again, or open the topic with `strom mirror finish`."
                )
            }
            return NodeAlert(
                .staleCopy, subject: topic, problem: "topic \(topic) cannot be copied: \(failure)",
                advice:
                    "If the other cluster is lost, `strom mirror finish --force` opens the copy.")
        }
    }
}
