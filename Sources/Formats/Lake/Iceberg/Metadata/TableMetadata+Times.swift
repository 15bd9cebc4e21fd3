import Encoding
package import Syscalls

/// Recovery from a commit under a clock that was ahead.
///
/// A table has two times. Hudi's instants must never go back, and Iceberg's timestamps must not stay in
/// the future. They differ only after such a commit: Iceberg's are then moved back, and the last
/// instant is kept in the property `strom.instant`.
extension TableMetadata {
    private static let instantName: String = "strom.instant"
    /// The tolerated difference between the clocks of two committers.
    private static let skewMs: Int64 = 30_000

    /// No file or commit of the table has a later instant.
    package var instant: Timestamp {
        let stored = properties[Self.instantName].flatMap { Int64($0) }.flatMap(
            Int64.init(quantity:))
        return max(updated, Timestamp(rawValue: stored ?? 0))
    }

    /// Returns the commit time for a round with this instant, and moves times far in the future back.
    ///
    /// Nothing is moved if the clock is earlier than all of the table's times, because the clock may be
    /// the one that is wrong. The times in an external catalog are never moved.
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
