import Encoding
package import Syscalls

/// A table has two times: Hudi's instants must never go back, and Iceberg's must not stay in the future.
///
/// They differ only after a commit under a clock that was ahead.
extension TableMetadata {
    private static let instantName: String = "strom.instant"
    /// By so much the clocks of two committers may differ.
    private static let skewMs: Int64 = 30_000

    /// No file or commit of the table has a later instant.
    package var instant: Timestamp {
        let stored = properties[Self.instantName].flatMap { Int64($0) }.flatMap(
            Int64.init(quantity:))
        return max(updated, Timestamp(rawValue: stored ?? 0))
    }

    /// The time for the commit of a round with this instant; times that are far ahead of the clock move before it.
    ///
    /// They stay if the clock is behind all of them, because it may be the wrong one. An outside catalog keeps its times.
    package mutating func date(_ instant: Timestamp, by clock: Timestamp) -> Timestamp {
        properties[Self.instantName] = nil
        guard !mayHaveOtherWriters, instant.rawValue - clock.rawValue > Self.skewMs else {
            return max(instant, clock)
        }
        let logged: [Int64] = history.map { $0["timestamp-ms"]?.quantity ?? 0 }
        let times: [Int64] = (logged + snapshots.map(\.time.rawValue) + [updated.rawValue]).sorted()
        guard times[0] < clock.rawValue else { return instant }
        func moved(_ time: Int64) -> Timestamp {
            Timestamp(rawValue: min(time, clock.rawValue - Int64(times.count { $0 >= time })))
        }
        properties[Self.instantName] = String(instant.rawValue)
        guard updated >= clock else { return clock }
        updated = moved(updated.rawValue)
        for index in snapshots.indices {
            snapshots[index].time = moved(snapshots[index].time.rawValue)
        }
        for index in history.indices {
            history[index] = .object([
                ("timestamp-ms", .int(moved(logged[index]).rawValue)),
                ("metadata-file", history[index]["metadata-file"] ?? .null),
            ])
        }
        return clock
    }
}
