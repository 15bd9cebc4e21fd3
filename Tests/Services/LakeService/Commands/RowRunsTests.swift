import Testing

@testable import LakeService

@Suite struct RowRunsTests {
    @Test(arguments: [4, 7, 1000])
    func `windows of any size count each row and each repeat once`(maxRuns: Int) {
        var rows: [(partition: Int32, offset: Int64)] = [(1, 8), (0, 20)]
        for offset: Int64 in 0..<30 where offset % 3 != 1 {
            rows += [(1, offset), (0, 29 - offset)]
        }
        var start = RowRuns.RowPosition.first
        var count = Int64(0)
        var repeated = Int64(0)
        var windows = 0
        while start != .last {
            var runs = RowRuns(from: start, maxRuns: maxRuns)
            for row in rows { runs.add(row: row.offset, of: row.partition, in: 0) }
            #expect(runs.runs.count < maxRuns)
            repeated += runs.join()
            count += runs.count(in: 0, at: 0..<30)
            count += runs.count(of: RowRun(partition: 1, epoch: 0, start: 0, end: 30))
            start = runs.window.upperBound
            windows = windows + 1
        }
        #expect(count == 40)
        #expect(repeated == 2)
        #expect((windows > 1) == (maxRuns < 1000))
    }
}
