package import ClusterMetadata
package import KafkaProtocol
package import LogEngine

/// Where a table goes on in a log, which may be another one than it has read last.
///
/// Two logs with the same epoch at an offset agree up to there (KIP-101). So the newest epoch of the log that the table has
/// read decides, and the table has nothing of the later ones.
package struct TableResumption: Sendable {
    /// The table's position, moved to the first offset of this log that it lacks.
    package private(set) var position: LakeTable.Position
    /// The end of records behind that which the table must skip, because it has forgotten whether it has them.
    package private(set) var gapEnd: Offset?

    /// `epochs` and `start` are those of the log.
    package init(of table: LakeTable.Position, in epochs: [EpochHistory.Entry], from start: Offset)
    {
        position = table
        let earliest = min(table.nextOffset, start)
        guard table.lastEpoch != .none else {
            // The table has no row of this partition, whose log may have begun anew.
            position.move(to: earliest, behind: .none)
            return
        }
        let oldest = table.ends[0].epoch
        var unread: Offset?
        for entry in epochs.reversed() {
            if let end = table.end(of: entry.epoch) {
                position.move(to: max(min(end, unread ?? end), earliest), behind: entry.epoch)
                return
            }
            guard entry.epoch > oldest else {
                if let unread, unread > table.nextOffset { gapEnd = unread }
                break
            }
            unread = entry.startOffset
        }
        guard let unread, unread < table.nextOffset else { return }
        position.move(to: max(unread, earliest), behind: table.lastEpoch)
    }
}
