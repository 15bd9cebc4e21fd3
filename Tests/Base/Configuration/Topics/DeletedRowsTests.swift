import Configuration
import Testing

struct DeletedRowsTests {
    private func runs(_ ranges: [Range<Int64>]) -> OffsetRuns {
        OffsetRuns([.init(partition: 0, epoch: 0, lossCount: 0, RangeSet(ranges))])
    }

    private var pending: DeletedRows {
        DeletedRows().adding(runs([0..<2])).preparing(
            .init(
                transactionalID: "strom-import-a", producerID: 7, firstRecords: runs([9..<10]),
                replaced: runs([2..<4])))
    }

    @Test(arguments: [true, false])
    func `pending rows are deleted only by a commit`(isCommitted: Bool) {
        let settled = pending.settling(isCommitted: isCommitted)
        #expect(settled.runs == runs([isCommitted ? 0..<4 : 0..<2]))
        #expect([settled.revision, settled.shownRevision] == [3, isCommitted ? 3 : 1])
        #expect(settled.replacers == (isCommitted ? [7] : []))
    }

    @Test func `ninety thousand runs fit into the overrides`() {
        let rows = pending.adding(runs((3..<90_000).map { 2 * $0..<2 * $0 + 1 }))
        let overrides = Dictionary(uniqueKeysWithValues: rows.overrides).compactMapValues { $0 }
        #expect(rows.fits)
        #expect(overrides.values.allSatisfy { $0.utf8.count <= Int16.max })
        #expect(TopicDefinition(overrides).state.deletedRows == rows)
    }

    @Test func `the run that ends at the start is not forgotten`() {
        var rows = DeletedRows().adding(runs([0..<2, 3..<5, 7..<8]))
        rows.forget { _ in 5 }
        #expect(rows.runs == runs([3..<5, 7..<8]))
    }
}
