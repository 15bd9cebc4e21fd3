import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct CutRecordsTests {
    private let disk = SimulatedDisk(seed: 1)

    /// Keeps the last two of three batches, each of which has a segment of its own.
    private func keep(in cuts: CutRecords, at time: Int64) throws -> String? {
        let world = CopiedPartition(copies: 1) { $0.segmentBytes = 100 }
        world.elect(1)
        for value in ["first", "second", "third"] { try world.append(value, to: 1) }
        world.settle()
        let replica = world[1].replica
        let view = try #require(replica.state.withLock { $0.log?.view() })
        return cuts.keep(
            view, from: Offset(rawValue: 1), of: replica.partition, now: Timestamp(rawValue: time),
            unless: { false })
    }

    @Test func `cut records outlive a power loss, and go after a day`() throws {
        #expect(try keep(in: CutRecords(on: disk), at: 7) == "t-0.cut-7-stray")
        try disk.makeDirectory("t-0.AAAAAAAAAAAAAAAAAAAAAA-stray")
        try disk.syncDirectory("")
        disk.crash(.powerLoss)
        disk.restart()
        let cuts = CutRecords(on: disk)
        cuts.expire(now: Timestamp(rawValue: 6 + CutRecords.keptMs))
        let bytes = try #require(disk.files["t-0.cut-7-stray/00000000000000000001.log"])
        let text = String(decoding: bytes, as: UTF8.self)
        #expect(["first", "second", "third"].map { text.contains($0) } == [false, true, true])
        cuts.expire(now: Timestamp(rawValue: 7 + CutRecords.keptMs))
        #expect(try disk.list("").map(\.name) == ["t-0.AAAAAAAAAAAAAAAAAAAAAA-stray"])
    }

    @Test func `cut records give way when the disk lacks room`() throws {
        let cuts = CutRecords(on: disk)
        #expect(try keep(in: cuts, at: 7) != nil)
        disk.limit(to: disk.used)
        #expect(try keep(in: cuts, at: 8) == nil)
        cuts.expire(now: Timestamp(rawValue: 9))
        #expect(try disk.list("").isEmpty)
    }
}
