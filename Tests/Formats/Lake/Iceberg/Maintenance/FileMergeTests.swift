import Testing

@testable import Iceberg

struct FileMergeTests {
    @Test func `files merge among those of their size`() throws {
        let mebibytes: Int64 = 1 << 20
        let cases: [(sizes: [Int64], isQuiet: Bool, merges: [[Int64]])] = [
            ([1, 1, 1, 1, 1, 1, 1], false, []),
            ([60, 1, 2, 1, 1, 3, 1, 1, 1, 1], false, [[1, 2, 1, 1, 3, 1, 1, 1]]),
            ([100, 100, 100, 100, 100], false, [[100, 100], [100, 100]]),
            ([8, 1, 1], true, [[8, 1, 1]]), ([100, 1], true, []), ([1], true, []),
        ]
        var table = try SampleTable()
        for (sizes, isQuiet, expected) in cases {
            let files = sizes.map { table.file(rows: 100 * $0, bytes: mebibytes * $0) }
            let merges = FileMerge.merges(of: files, isQuiet: isQuiet)
            #expect(merges.map { $0.files.map { $0.byteCount / mebibytes } } == expected)
        }
    }

    /// Three brokers write a file a minute from noon to noon; to save time, a commit takes those of an hour.
    @Test func `a day's trickle into 100 partitions leaves fewer than 50 files`() throws {
        var table = try SampleTable()
        table.now += 12 * SampleTable.hour
        var (rowCount, most, random): (Int64, Int64, UInt32) = (0, 0, 1)
        for _ in 0..<24 {
            let files: [DataFile] = (0..<180).map { _ in
                random = random &* 1_664_525 &+ 1_013_904_223
                return table.file(rows: 1 + Int64(random >> 16) % 66)
            }
            rowCount += files.rowCount
            try table.commit(
                TableChange(added: files, offsets: [Int64](repeating: rowCount, count: 100)))
            try table.mergeAll()
            try table.expire(keepingMs: 0)
            most = max(most, table.metadata.currentSnapshot?.fileCount ?? .max)
            table.now += SampleTable.hour
        }
        #expect(most < 50)
        #expect(try table.files().rowCount == rowCount)
    }

    @Test func `the files of a day that has ended become one`() throws {
        var table = try SampleTable()
        for rows: Int64 in [1000, 100, 10] { try table.append(rows: rows) }
        table.now += 24 * SampleTable.hour
        try table.append()
        try table.mergeAll()
        #expect(try table.files().count == 4)
        table.metadata.lastSequenceNumber += FileMerge.quietCommitCount
        try table.mergeAll()
        #expect(try table.files().map(\.rowCount).sorted() == [10, 1110])
    }
}
