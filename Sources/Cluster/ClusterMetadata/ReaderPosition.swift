package import KafkaProtocol
package import LogEngine

/// How far a table, share group, index or cursor has come in a partition, and which log that was.
///
/// ``Continuity`` compares it with the present log.
package struct ReaderPosition: Sendable, Equatable {
    /// The offset up to which a reader knows an epoch.
    package struct End: Sendable, Equatable {
        package let epoch: LeaderEpoch
        package let offset: Offset
    }

    /// The reader is done with the records before it.
    package let nextOffset: Offset
    /// The epoch of the record before that offset, or the partition's epoch when the reader stood there.
    package let lastEpoch: LeaderEpoch
    /// By ascending epoch; empty if the reader knows only ``lastEpoch``.
    ///
    /// Epochs below the first are forgotten. Of any other that is missing, the reader has nothing.
    package let ends: [End]
    /// The partition's ``PartitionImage/lossCount`` at that time; 0 for state from before losses were counted.
    package let lossCount: Int32

    package init(
        _ nextOffset: Offset, in lastEpoch: LeaderEpoch, ends: [End] = [], lossCount: Int32
    ) {
        self.nextOffset = nextOffset
        self.lastEpoch = lastEpoch
        self.ends = ends
        self.lossCount = lossCount
    }

    /// The position of a reader that has noted the epochs of its log; `epoch` stands in if it has none.
    package init(_ offset: Offset, in log: EpochHistory, orIn epoch: LeaderEpoch, lossCount: Int32)
    {
        guard let latest = log.latest else {
            self.init(offset, in: epoch, lossCount: lossCount)
            return
        }
        // The newest epoch has gone on since it was noted.
        let reach = max(offset, Offset(rawValue: latest.startOffset.rawValue &+ 1))
        let offsets = log.entries.dropFirst().map(\.startOffset) + [reach]
        self.init(
            offset, in: log.entries.last { $0.startOffset < offset }?.epoch ?? .none,
            ends: zip(log.entries, offsets).map { End(epoch: $0.epoch, offset: $1) },
            lossCount: lossCount)
    }

    /// The lowest epoch that the reader remembers.
    var oldestEpoch: LeaderEpoch { ends.first?.epoch ?? lastEpoch }

    /// The highest one.
    package var newestEpoch: LeaderEpoch { max(ends.last?.epoch ?? .none, lastEpoch) }

    /// Returns the offset up to which the reader has the records of an epoch; nil if it does not know the epoch.
    package func end(of epoch: LeaderEpoch) -> Offset? {
        let kept = ends.last { $0.epoch == epoch }?.offset
        return epoch == lastEpoch ? max(kept ?? .zero, nextOffset) : kept
    }
}
