import Encoding

/// The id above which all contexts continue after `_schemas` may have lost records.
///
/// Records in other topics may still carry the lost ids, so assigning one again would give them a wrong
/// schema. New ids therefore skip ahead by `step` for each loss.
///
/// The cluster counts the losses outside the topic. The floor's record stores the count for which it
/// was raised. If a later loss takes that record too, the counts differ by more, and so the floor rises
/// further. A backup that is restored twice has the same count both times, so the time adds to the skip.
struct IDFloor: Sendable {
    /// The number of losses that the cluster has counted.
    var losses: Int32 = 0
    /// The time of the decision, in milliseconds since 1970.
    var timeMs: Int64 = 0
    private var recorded: (id: Int32, losses: Int32) = (0, 0)

    /// The distance to skip for one loss, which is more ids than a loss is expected to take.
    private static let step: Int64 = 1_000_000

    /// Whether the floor has yet to be raised for a loss.
    ///
    /// The recorded count can also be higher, if the topic is a copy from another cluster.
    var mustRise: Bool { losses != recorded.losses }

    /// Takes the value of its record.
    mutating func read(_ value: JSON, id: Int32) {
        recorded = (max(recorded.id, id), value["losses"]?.int32 ?? 0)
    }

    /// Returns the floor for the next id, given the highest known id of each context.
    ///
    /// A raise skips at most half of the remaining ids.
    func id(above known: [Subject: Int32]) -> Int32 {
        guard mustRise else { return recorded.id }
        let highest = known.values.reduce(recorded.id, max)
        // A negative count is that of a failover, and cannot be compared with one that began at 0.
        let isComparable: Bool = (losses < 0) == (recorded.losses < 0)
        let steps = isComparable ? max(Int64(losses) - Int64(recorded.losses), 1) : 1
        // Fibonacci hashing spreads even times that are close together over eight million ids.
        let extra: Int64 = (timeMs &* 5_184_445) & (1 << 23 - 1)
        return highest + Int32(min(steps * Self.step + extra, Int64(Int32.max - highest) / 2))
    }
}
