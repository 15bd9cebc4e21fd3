import KafkaMessages
import Spooling
import StorageSimulation
import Testing

@testable import LakeService

struct KeyFactsTests {
    @Test(arguments: [2, 100])
    func `each key counts once, however few fit the memory`(maxKeys: Int) throws {
        // The offsets of each key's rows and records; a negative one is a tombstone.
        let cases: [(rows: [Int64], records: [Int64])] = [
            ([12], [11, 12]), ([], [13, -14]), ([5], []), ([15], [100]),
            ([16, 17], [17]), ([18], [18, 19]), ([20], [-21]), ([], [22]), ([23], []),
        ]
        var findings = AskLakeResponse.Findings()
        var surplus: [Int64] = []
        let disk = SimulatedDisk(seed: 1)
        let keys = KeyComparison<KeyFacts>(
            maxKeys: maxKeys, Spool(on: disk, name: "keys.tmp"))
        // The spill buckets of the first byte are still too large, and each key comes in several turns.
        for turn in 0..<2 {
            for (index, each) in cases.enumerated() {
                let key = KeyHash(high: Int64(index - 4) << 40, low: 0)
                for offset in each.rows.dropFirst(turn).prefix(1) {
                    try keys.note(
                        KeyFacts(row: RowID(epoch: 3, offset: offset), rowCount: 1), of: key)
                }
                for offset in each.records.dropFirst(turn).prefix(1) {
                    let id = RowID(epoch: 3, offset: abs(offset))
                    try keys.add(KeyedRecord(key: key, id: id, isTombstone: offset < 0), end: 100)
                }
            }
        }
        while !keys.isDone { surplus += try keys.nextKeys().count(into: &findings, logStart: 10) }
        #expect(findings.comparedRows == 2)
        #expect(findings.repeatedRows == 1)
        #expect(findings.missingRows == 3)
        #expect(findings.surplusRows == 1)
        #expect(surplus == [23])
    }

    @Test(arguments: [1, 100])
    func `a key is split if another partition has a row or a newer tombstone`(maxKeys: Int) throws {
        // The time of each key's last record in two partitions; a negative one is a tombstone.
        let times: [[Int64]] = [[1, 2], [2, 1], [1, 1], [1, -2], [2, -1], [-1, 2], [-1, -2]]
        let disk = SimulatedDisk(seed: 1)
        let keys = KeyComparison<SplitKeyState>(maxKeys: maxKeys, Spool(on: disk, name: "k"))
        for partition in 0..<2 {
            for (key, time) in zip(Int64(0)..., times.map { $0[partition] }) {
                let facts = KeyFacts(
                    row: time < 0 ? nil : RowID(epoch: 0, offset: key), timeMs: abs(time))
                try keys.note(
                    SplitKeyState(facts, in: Int32(partition)), of: KeyHash(high: key, low: 0))
            }
        }
        var moves: [Int64: [Int64]] = [:]
        while !keys.isDone {
            for places in try keys.nextKeys().values where places.isSplit {
                moves[places.row.id.offset] = [places.row.partition, places.newest.partition]
            }
        }
        #expect(moves == [0: [0, 1], 1: [1, 0], 2: [0, 1], 3: [0, 1]])
    }

    @Test func `the keys leave most of the disk to the logs`() {
        let disk = SimulatedDisk(seed: 1)
        disk.limit(to: 100_000)
        let keys = KeyComparison<KeyFacts>(maxKeys: 9, Spool(on: disk, name: "keys.tmp"))
        // They would take 64,000 bytes.
        #expect(throws: SpoolError.self) {
            for number in Int64(0)..<1000 {
                try keys.note(
                    KeyFacts(row: RowID(epoch: 0, offset: number), rowCount: 1),
                    of: KeyHash(high: number, low: 0))
            }
        }
    }
}
