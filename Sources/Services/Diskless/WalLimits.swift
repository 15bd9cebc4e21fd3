/// The limits that keep a write-ahead log short; a simulation lowers them.
package struct WalLimits: Sendable {
    /// A segment is closed for the tier when it began so long ago, or so many objects ago.
    package var maxSegmentMs: Int64 = 15 * 60_000
    package var maxSegmentObjects: Int64 = 4000
    /// The largest segments are closed while the open ones of a broker have more, which a failover would replay.
    package var maxOpenBytes: Int = 1 << 30
    /// A partition whose successor would read more objects goes to the tier before it is handed over, however many there are.
    package var maxHandoverObjects: Int64 = 500
    /// A replay gives its records to the tier after so many bytes, even if the disk has room for more.
    package var maxReplayBytes: Int = .max
    /// The shortest time between two floors, each of which is a record of the metadata log.
    package var floorIntervalMs: Int64 = 60_000
    /// The store counts as failing for a node after so long without a success.
    package var outageMs: Int64 = 10_000
    /// The size of a probe, unless the store has failed: then it is as large as the largest objects.
    package var probeBytes: Int = 64 << 10

    /// A relay object between zones is deleted after this time.
    package var relayObjectMs: Int64 = 60_000

    /// At most so many objects are unconfirmed, so all before the last eight of a list were confirmed.
    static let maxUnconfirmed: Int = 8

    package init() {}

    /// Returns how long so many partitions need no look while nothing happens; the cost of idle ones then stays the same up to 5,000.
    static func restMs(ofPartitions count: Int) -> Int64 { min(2 * Int64(count), 10_000) }
}
