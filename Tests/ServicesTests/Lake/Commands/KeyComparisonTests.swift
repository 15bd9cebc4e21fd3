import KafkaMessages
import Testing

@testable import LakeService

struct KeyComparisonTests {
    @Test(arguments: [2, 100])
    func `each key counts once, however small the windows are`(mostKeys: Int) {
        // The offsets of each key's rows and records; a negative one is a tombstone.
        let cases: [(rows: [Int64], records: [Int64])] = [
            ([12], [11, 12]), ([], [13, -14]), ([5], []), ([15], [100]),
            ([16, 17], [17]), ([18], [18, 19]), ([20], [-21]), ([], [22]), ([23], []),
        ]
        var findings = AskLakeResponse.Findings()
        var start = Int64.min
        var surplus: [Int64] = []
        repeat {
            var keys = KeyComparison(from: start, mostKeys: mostKeys)
            for (index, each) in cases.enumerated() {
                let key = KeyHash(high: Int64(index - 4) << 60, low: 0)
                for offset in each.rows { keys.add(row: RowID(epoch: 0, offset: offset), of: key) }
                for offset in each.records {
                    let id = RowID(epoch: 0, offset: abs(offset))
                    keys.add(KeyedRecord(key: key, id: id, isTombstone: offset < 0), end: 100)
                }
            }
            surplus += keys.count(into: &findings, logStart: 10)
            start = keys.window.upperBound &+ 1
        } while start != .min
        #expect(findings.comparedRows == 2 && findings.repeatedRows == 1)
        #expect(findings.missingRows == 3 && findings.surplusRows == 1)
        #expect(surplus == [23])
    }
}
