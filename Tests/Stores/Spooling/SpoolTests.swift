import Spooling
import StorageSimulation
import Testing

@Suite struct SpoolTests {
    @Test func `files that share a spool give any range of their bytes, and leave no name`() throws
    {
        let disk = SimulatedDisk(seed: 1)
        let spool = Spool(on: disk, name: "spool.tmp")
        var files = [SpooledFile(), SpooledFile()]
        var bytes = [[UInt8](), []]
        for turn in 0..<6 {
            let piece = (0...turn).map { UInt8(10 * turn + $0) }
            files[turn % 2].append(unsafe piece.span.bytes)
            bytes[turn % 2] += piece
            if turn < 5 { try spool.take(from: &files[turn % 2]) }
        }
        for (file, bytes) in zip(files, bytes) {
            let ranges = (0...file.count).flatMap { end in (0...end).map { $0..<end } }
            #expect(try ranges.map { try file.bytes(in: $0) } == ranges.map { Array(bytes[$0]) })
        }
        #expect(try disk.list("").isEmpty)
    }
}
