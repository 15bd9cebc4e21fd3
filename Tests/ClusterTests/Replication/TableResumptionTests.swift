import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Simulation
import Testing

@Suite struct TableResumptionTests {
    /// Three replicas, of which any may be elected, and a table; a log is the epoch of each record.
    private struct Model {
        var logs: [[Int32]] = [[], [], []]
        var table = [LakeTable.Position()]
        var rows: Set<[Int]> = []
        var (epoch, gaps) = (Int32(-1), 0)

        /// Elects a leader, which gets records; then the table reads some of its log.
        mutating func lead(_ leader: Int, writing count: Int, reading most: Int = .max) throws {
            epoch += 1
            logs[leader] += Array(repeating: epoch, count: count)
            let log = logs[leader]
            var history = EpochHistory()
            for (offset, epoch) in (log + [epoch]).enumerated() {
                history.assign(LeaderEpoch(rawValue: epoch), at: Offset(rawValue: Int64(offset)))
            }
            let resumption = TableResumption(of: table[0], in: history.entries, from: .zero)
            var position = resumption.position
            if let end = resumption.gapEnd {
                position.move(to: end, behind: position.lastEpoch)
                gaps += 1
            }
            if position.nextOffset > table[0].nextOffset { table = [position] }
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

    @Test func `each record gets one row through any elections, copies and cuts`() throws {
        for seed: UInt64 in 1...200 {
            var (random, model) = (SeededGenerator(seed: seed), Model())
            for _ in 0..<60 {
                let (leader, other) = (random.pick([0, 1, 2]), random.pick([0, 1, 2]))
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
        #expect(model.gaps == 0 && model.table[0].ends.count == 64)
    }

    @Test(arguments: [63, 64])
    func `a log that was away for 64 epochs has a gap and no second rows`(away: Int) throws {
        var model = Model()
        try model.lead(0, writing: 100, reading: 80)
        for _ in 0..<away { try model.lead(1, writing: 1) }
        try model.lead(0, writing: 1)
        #expect(model.gaps == away - 63 && model.rows.count == away + (away == 63 ? 101 : 81))
    }

    @Test func `many partitions share the room for epochs`() {
        let position = LakeTable.Position(
            nextOffset: Offset(rawValue: 3), lastEpoch: LeaderEpoch(rawValue: 2),
            epochEnds: "0:1 1:2 2:3")
        var positions = [LakeTable.Position()] + Array(repeating: position, count: 2000)
        positions.forgetOldEpochs()
        #expect(positions.epochEnds.hasPrefix(",1:2 2:3,1:2 2:3,"))
    }

    @Test(arguments: ["0:1 x", "1:2 0:1", "0:-1", "0:1:2", "9999999999:1"])
    func `damaged ends count as forgotten`(text: String) {
        #expect(LakeTable.Position(epochEnds: text) == LakeTable.Position())
    }
}
