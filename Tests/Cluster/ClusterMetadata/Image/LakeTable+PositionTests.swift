import ClusterMetadata
import KafkaProtocol
import LogEngine
import SimulationCore
import Testing

@Suite struct TablePositionTests {
    /// Three replicas, of which any may be elected, and a table; a log is the epoch of each record.
    private struct Model {
        var logs: [[Int32]] = [[], [], []]
        var lastLog: [Int32] = []
        var table = [LakeTable.Position()]
        var rows: Set<[Int]> = []
        var epoch = Int32(-1)
        var gaps = 0
        /// Whether the cluster counts each election as a loss.
        var countsLosses: Bool = false

        /// Elects a leader, which gets records; then the table reads some of its log.
        mutating func lead(_ leader: Int, writing count: Int, reading most: Int = .max) throws {
            epoch += 1
            logs[leader] += Array(repeating: epoch, count: count)
            let log = logs[leader]
            var history = EpochHistory()
            for (offset, epoch) in (log + [epoch]).enumerated() {
                history.assign(LeaderEpoch(rawValue: epoch), at: Offset(rawValue: Int64(offset)))
            }
            let lineage = LogLineage(
                history.entries, from: .zero, to: Offset(rawValue: Int64(log.count)),
                lossCount: countsLosses ? epoch : 0,
                lossEpoch: countsLosses ? LeaderEpoch(rawValue: epoch) : .none)
            var position = table[0]
            position.lostFrom = nil
            if let end = position.resume(by: Continuity(of: position.inLog, in: lineage)) {
                position.move(to: end, behind: position.lastEpoch)
                gaps += 1
            }
            if countsLosses {
                // The records that the table has read last must be there, or it must know.
                let read = Int(table[0].nextOffset.rawValue)
                let isThere: Bool = log.starts(with: lastLog.prefix(read))
                try #require(isThere || position.lostFrom != nil)
                lastLog = log
            }
            if countsLosses || position.nextOffset > table[0].nextOffset { table = [position] }
            let next = Int(position.nextOffset.rawValue)
            let lacking = log.indices.first { !rows.contains([Int(log[$0]), $0]) } ?? log.count
            try #require(next == lacking || gaps > 0)
            for offset in (next..<log.count).prefix(most) {
                let isNew = rows.insert([Int(log[offset]), offset]).inserted
                try #require(isNew)
                position.read(
                    to: Offset(rawValue: Int64(offset + 1)), of: LeaderEpoch(rawValue: log[offset]))
                table = [position]
            }
            table.forgetOldEpochs()
            table = .init(
                nextOffsets: [table[0].nextOffset.rawValue],
                lastEpochs: [table[0].lastEpoch.rawValue],
                epochEnds: table.epochEnds)
        }
    }

    @Test(arguments: [false, true])
    func `each record gets one row through any elections, copies and cuts`(countsLosses: Bool)
        throws
    {
        for seed: UInt64 in 1...200 {
            var random = SeededGenerator(seed: seed)
            var model = Model()
            model.countsLosses = countsLosses
            for _ in 0..<60 {
                let leader = random.pick([0, 1, 2])
                let other = random.pick([0, 1, 2])
                try model.lead(
                    leader, writing: random.pick([0, 1, 4]), reading: random.pick([0, 1, 3, 99]))
                if random.happens(0.3) {
                    model.logs[other] = model.logs[leader].dropLast(random.pick([0, 1, 5]))
                }
            }
            #expect(model.gaps == 0, "seed \(seed)")
        }
    }

    @Test func `two logs can take turns for ever in bounded space`() throws {
        var model = Model()
        for turn in 0..<200 { try model.lead(turn % 2, writing: 2, reading: turn % 3 * 3) }
        #expect(model.gaps == 0)
        #expect(model.table[0].ends.count == 64)
    }

    @Test(arguments: [63, 64])
    func `a log that was away for 64 epochs has a gap and no second rows`(away: Int) throws {
        var model = Model()
        try model.lead(0, writing: 100, reading: 80)
        for _ in 0..<away { try model.lead(1, writing: 1) }
        try model.lead(0, writing: 1)
        #expect(model.gaps == away - 63)
        #expect(model.rows.count == away + (away == 63 ? 101 : 81))
    }

    @Test func `many partitions share the room for epochs`() {
        let position = LakeTable.Position(
            nextOffset: Offset(rawValue: 3), lastEpoch: LeaderEpoch(rawValue: 2),
            epochEnds: "0:1 1:2 2:3")
        var positions = [LakeTable.Position()] + Array(repeating: position, count: 2000)
        positions.forgetOldEpochs()
        #expect(positions.epochEnds.hasPrefix(",1:2 2:3,1:2 2:3,"))
    }

    @Test func `a table forgets the epochs that a restored backup gives again`() {
        var position = LakeTable.Position(
            nextOffset: Offset(rawValue: 9), lastEpoch: LeaderEpoch(rawValue: 3),
            epochEnds: "0:5 2:7 3:9")
        var epochs = EpochHistory()
        epochs.assign(LeaderEpoch(rawValue: 0), at: .zero)
        epochs.assign(LeaderEpoch(rawValue: 2), at: Offset(rawValue: 5))
        let log = LogLineage(
            epochs.entries, from: .zero, to: Offset(rawValue: 20), lossCount: 1,
            lossEpoch: LeaderEpoch(rawValue: 2))
        position.resume(by: Continuity(of: position.inLog, in: log))
        #expect(position.nextOffset.rawValue == 5)
        #expect(position.epochEnds == "0:5 losses:1 lost:5")
        let stored = LakeTable.Position(
            nextOffset: position.nextOffset, lastEpoch: position.lastEpoch,
            epochEnds: position.epochEnds)
        #expect(stored == position)
    }

    @Test(arguments: ["0:1 x", "1:2 0:1", "0:-1", "0:1:2", "9999999999:1"])
    func `damaged ends count as forgotten`(text: String) {
        #expect(LakeTable.Position(epochEnds: text) == LakeTable.Position())
    }
}
