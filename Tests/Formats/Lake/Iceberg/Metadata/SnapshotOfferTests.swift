import Syscalls
import Testing

@testable import Iceberg

struct SnapshotOfferTests {
    private var sample: SampleTable

    init() throws { sample = try SampleTable() }

    /// Stages a snapshot, and shows only that one, as Nessie does.
    private mutating func offer(after old: TableMetadata) throws -> (SnapshotOffer, TableMetadata) {
        var next = try sample.folder.stage(
            TableChange(offsets: [old.lastSequenceNumber + 1]), to: old, at: Timestamp(rawValue: 0),
            id: sample.newId())
        let offer = SnapshotOffer(&next, after: old)
        next.snapshots = next.snapshots.suffix(1)
        return (try #require(offer), next)
    }

    @Test mutating func `an offer has lost only when another snapshot has its place`() throws {
        let (_, base) = try offer(after: sample.metadata)
        let (loser, _) = try offer(after: base)
        #expect(loser.fate(in: base) == .open)
        #expect(loser.fate(in: sample.metadata) == .open)
        #expect(try loser.fate(in: offer(after: base).1) == .lost)
    }

    @Test mutating func `an offer that was taken never counts as lost`() throws {
        let (first, base) = try offer(after: sample.metadata)
        let (second, start) = try offer(after: base)
        var table = start
        for count in 3...12 {
            table = try offer(after: table).1
            #expect(first.fate(in: table) == (count <= 8 ? .taken : .forgotten))
            #expect(second.fate(in: table) == (count <= 9 ? .taken : .forgotten))
        }
    }
}
