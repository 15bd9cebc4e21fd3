import LogEngine
import Spooling
import Testing

@testable import TableFiles

struct RepeatedHashesTests {
    @Test(arguments: [true, false])
    func `each repeated hash is found and no other, also after it has left the memory`(
        hasSpool: Bool
    ) throws {
        let hashes: [Int] = (1...140_000).map { $0 &* 0x2545_f491_4f6c_dd1d } + [0, -1]
        let repeated = [hashes[0], hashes[5000], hashes[139_000], 0, -1]
        var spilledBytes = 0
        let spool = Spool(
            on: PosixDisk(root: "/tmp"), name: "strom-\(UInt64.random(in: 0...(.max))).tmp"
        ) { spilledBytes += $0 }
        var finder = RepeatedHashes(
            count: hashes.count + repeated.count, spool: hasSpool ? spool : nil)
        for hash in hashes + repeated { try finder.add(hash) }
        #expect(try finder.repeats() == Set(repeated))
        #expect((spilledBytes > 1 << 20) == hasSpool)
    }
}
