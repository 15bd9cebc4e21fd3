package import KafkaProtocol
package import LogEngine
package import Syscalls

/// The old records of a partition, which this broker's disk no longer has.
///
/// No call waits, because event loops make them. A read of records that are not on this broker yet goes like this:
///
/// 1. The call starts a load on another thread, or joins one (`SharedLoads`), and throws ``ReplicaError/awaitsTier``.
/// 2. ``Replica/read(at:_:)`` returns ``ReadResult/awaitsTier``. The fetch (`Fetch.Pending`) then watches the replica like
///    any fetch that waits, but until `remote.fetch.max.wait.ms` has passed.
/// 3. When the load ends, well or not, the reader is told. The replica wakes its watchers, and the fetch reads again.
///
/// A load that has failed throws ``ReplicaError/tier(reason:)``. In each call `pointer` says what the store holds.
package protocol RemoteLog: AnyObject, Sendable {
    /// Finds whole batches, beginning with the one that holds `offset`; nil if no batch may be given.
    func read(
        from offset: Offset, upTo end: Offset, maxBytes: Int, wholeFirstBatch: Bool,
        in pointer: TierPointer, for reader: TierReader
    ) throws(ReplicaError) -> RemoteBatches?

    /// Finds the first record in `offsets` whose timestamp is not smaller.
    func offset(
        atOrAfter timestamp: Timestamp, among offsets: Range<Offset>, in pointer: TierPointer,
        for reader: TierReader, expandingTo limit: Int, taking memory: Decompression.Memory
    ) throws(ReplicaError) -> TimedOffset?

    /// Finds the first record in `offsets` with the largest timestamp, unless `known` is a better answer.
    func offsetOfMaxTimestamp(
        among offsets: Range<Offset>, orElse known: TimedOffset?, in pointer: TierPointer,
        for reader: TierReader, expandingTo limit: Int, taking memory: Decompression.Memory
    ) throws(ReplicaError) -> TimedOffset?

    /// The leader epochs of some segments, of which one holds `offset`.
    func epochs(
        around offset: Offset, in pointer: TierPointer, for reader: TierReader
    ) throws(ReplicaError) -> EpochHistory

    /// What is known of the producers at the end, where a new follower begins; nil if all records have expired.
    func producers(
        atEndOf pointer: TierPointer, for reader: TierReader
    ) throws(ReplicaError) -> ProducerStates?
}
