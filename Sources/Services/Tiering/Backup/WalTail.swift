import Bytes
import ClusterMetadata
import KafkaProtocol
import LogEngine
import LogTier

/// The records of a diskless partition behind its tier, as the write-ahead logs of a lost cluster have them.
///
/// The seals were lost with the metadata, so an epoch may have entries that were never acknowledged. The next epoch shows
/// that: its first entry begins where the seal was. Those of the last epoch stay, as they may in any failover.
struct WalTail: Sendable {
    /// An entry, and the object that has it.
    struct Link: Sendable {
        let wal: Uuid
        let number: Int64
        let size: Int
        /// Where the batches begin in the object.
        let position: Int
        let entry: WalIndex.Entry

        func batches(in object: [UInt8]) -> ArraySlice<UInt8> {
            object.dropFirst(position).prefix(entry.place.count)
        }
    }

    /// The entries that continue the tier without a gap, in order.
    private(set) var links: [Link] = []
    /// The acknowledged entries that a lost object keeps from continuing it.
    private(set) var behindGap: [Link] = []

    /// Whether an entry has records or a deletion that the tier lacks.
    static func needs(_ entry: WalIndex.Entry, behind pointer: TierPointer?) -> Bool {
        entry.leaderEpoch >= pointer?.lastEpoch ?? .none
            && (entry.offsets.upperBound > pointer?.endOffset ?? .zero
                || entry.logStart > pointer?.startOffset ?? .zero)
    }

    /// Chooses among the entries that the partition needs; those of each object must be in their order.
    ///
    /// An entry beyond one of the `seals` was never acknowledged, so a gap before it is no loss.
    init(_ found: [Link], behind pointer: TierPointer?, seals: [Uuid: Int64]) {
        let tierEnd: Offset = pointer?.endOffset ?? .zero
        for (_, all) in Dictionary(grouping: found, by: \.entry.leaderEpoch).sorted(by: {
            $0.key < $1.key
        }) {
            let epoch: [Link] = all.sorted { $0.number < $1.number }
            links.removeAll {
                $0.entry.offsets.upperBound > max(epoch[0].entry.offsets.lowerBound, tierEnd)
            }
            for link in epoch {
                if link.entry.offsets.lowerBound <= max(end, tierEnd) {
                    links.append(link)
                    behindGap = []
                } else if link.number < seals[link.wal] ?? .max {
                    behindGap.append(link)
                }
            }
        }
    }

    var start: Offset { links.map(\.entry.logStart).max() ?? .zero }
    var end: Offset { links.last?.entry.offsets.upperBound ?? .zero }

    /// What the first leader of the restored partition must replay.
    var spans: [WalSpan] {
        links.reduce(into: []) { spans, link in
            if spans.last?.epoch != link.entry.leaderEpoch {
                spans.append(
                    WalSpan(
                        of: link.wal, epoch: link.entry.leaderEpoch, first: link.number, end: nil))
            }
            spans[spans.count - 1].end = link.number + 1
        }
    }
}
