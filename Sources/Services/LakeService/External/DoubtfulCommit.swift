import Bytes
import Encoding
import Iceberg
import ObjectStorage
import ServiceToolkit
import Syscalls

/// A commit that an external catalog may have taken, or may still take.
///
/// Its files must stay, and a new round would store the same records again. So the committer sends the same request
/// again while the table is unchanged: it names the snapshot that it rests on, and counts at most once. The files are
/// deleted when the table shows that the commit has lost.
struct DoubtfulCommit: Sendable {
    let request: JSON
    let offer: SnapshotOffer
    /// The instant of its round.
    let instant: Timestamp
    /// When the table was last changed before it.
    let tableTime: Timestamp
    /// The keys of the objects that only this commit refers to.
    let keys: [String]
    /// The request itself may be the cause of the errors, so a new round follows within about an hour.
    var repetitionsLeft: Int = 120
    /// What the metrics get if it counts.
    var counts = LakeCounts()
}

extension ExternalTable {
    /// Sends the newest doubtful commit again if that can succeed, and returns whether the catalog has taken it.
    ///
    /// - Throws: if the answer is in doubt again.
    func repeatDoubtfulCommit(_ notes: Lock<TableNotes>) throws(LakeError) -> Bool {
        guard let last = notes.withLock({ $0.doubtful.first }), last.repetitionsLeft > 0,
            last.tableTime == metadata.updated, last.offer.fate(in: metadata) == .open
        else { return false }
        notes.withLock { $0.doubtful[0].repetitionsLeft -= 1 }
        do throws(LakeError) {
            try catalog.commit(name, last.request)
            return true
        } catch {
            if error.cause.mayHaveCommitted { throw error }
            return false
        }
    }
}

extension TableNotes {
    /// Keeps the counts of a round if its commit is in doubt, and returns those of the commits that have counted late.
    mutating func takeLateCounts(noting counts: LakeCounts, at instant: Timestamp) -> LakeCounts {
        if doubtful.first?.instant == instant { doubtful[0].counts = counts }
        return exchange(&lateCounts, with: LakeCounts())
    }
}

extension Lock<TableNotes> {
    /// Learns from a version that the catalog has, and deletes the objects of the commits that have lost.
    func observe(_ table: TableMetadata, in lake: Lake) {
        let left = withLock { $0.doubtful }.filter { commit in
            switch commit.offer.fate(in: table) {
            case .open: return true
            case .lost: return (try? lake.store.objects.deleteInAnyOrder(commit.keys)) == nil
            case .taken: withLock { $0.lateCounts.add(commit.counts) }
            case .forgotten: break
            }
            return false
        }
        let mark = lake.context.newID().low
        withLock {
            $0.doubtful = left
            // A catalog that has gone back to a backup reuses sequence numbers, which indexes and followers must notice.
            if table.lastSequenceNumber < $0.sequenceNumber { $0.mark = mark }
            $0.sequenceNumber = table.lastSequenceNumber
        }
    }
}
