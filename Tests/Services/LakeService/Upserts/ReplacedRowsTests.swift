import BrokerSimulation
import Iceberg
import StorageSimulation
import Testing

@testable import ServiceFixtures

struct ReplacedRowsTests {
    @Test
    func `an update reads no file of another partition value, although their offsets overlap`()
        throws
    {
        let lake = try LakeBroker([
            "strom.lake.mode": "upsert", "strom.lake.partition.by": "__value",
            "strom.lake.maintenance": "false",
        ])
        let values: [[UInt8]] = (0..<8).map { [$0] }
        try lake.append(values)
        try lake.append([[9]], hasKeys: true)
        try lake.append(values)
        lake.pass()
        let others = try lake.stored().files.filter { $0.rowCount == 2 }.map(\.name)
        // The next round reads them for the index, and after an hour the broker has none in its cache.
        try lake.append([[10]])
        lake.pass()
        lake.tick(3_600_000)
        lake.pass()
        let hidden = lake.store.objects.filter { key, _ in others.contains { key.hasSuffix($0) } }
        #expect(hidden.count == 8)
        for key in hidden.keys { lake.store.objects[key] = nil }
        try lake.append([[11]], hasKeys: true)
        lake.pass()
        lake.store.objects.merge(hidden) { $1 }
        #expect(try lake.offsets() == (0...18).filter { $0 != 8 })
    }
}
