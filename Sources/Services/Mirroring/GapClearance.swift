import KafkaClient
import KafkaProtocol
import Syscalls

/// The knowledge that a copy lacked no tombstone and no marker at some time, which spares it the next ``GapCheck``.
///
/// The source purges neither within `delete.retention.ms` after it has removed the records before it. So a mirror that
/// keeps up never needs a check.
struct GapClearance {
    let since: Instant
    /// Each broker of the source compacts on its own.
    let leader: Int32
    /// How much of `delete.retention.ms` may have passed before `since`.
    var spentMs: Int64 = 0
    /// The tombstones that the copy needs, and that the source may purge at any time.
    var tombstones: Set<Offset> = []

    /// Whether it holds for batches that a broker has sent before `now`.
    func holds(at now: Instant, for broker: Int32, retentionMs: Int64) -> Bool {
        broker == leader && now.milliseconds(since: since) < retentionMs - spentMs
    }

    /// Forgets the tombstones that these batches bring, and returns false if they pass over one.
    mutating func take(_ batches: RawSpan, of name: PartitionName) throws(ClientError) -> Bool {
        guard !tombstones.isEmpty else { return true }
        let page: FetchedRecords = FetchedRecords(copying: batches, of: name.topic, name.index)
        let next: Offset = try page.forEachRecord { place, _ in
            tombstones.remove(place.offset)
            return true
        }
        return !tombstones.contains { $0 < next }
    }
}
