import BrokerSimulation
import Testing

@testable import ServiceFixtures

struct TableIndexTests {
    /// The job's time ends after so many steps, and merges then give the last commit's rows other files.
    @Test(arguments: Array(stride(from: 4, to: 24, by: 2)))
    func `it misses no file of a commit among whose files it was interrupted`(steps: Int) throws {
        let lake = try LakeBroker([
            "strom.lake.mode": "upsert", "strom.lake.partition.by": "bucket(8, __key)",
            "strom.lake.maintenance": "false",
        ])
        for count in [120, 80, 40] {
            try lake.append(Array(repeating: [1], count: count), hasKeys: true)
            lake.pass()
        }
        try lake.alter("strom.lake.maintenance", "true")
        try lake.append(Array(repeating: [2], count: 120), hasKeys: true)
        lake.tick(1000, steps: steps)
        lake.tick(20_000)
        lake.pass(10)
        #expect(try lake.offsets() == Array(240..<360))
        #expect(try lake.stored().files.count == 8)
    }
}
